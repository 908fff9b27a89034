package io.flomd.benchmark;

import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineObserver;
import io.flomd.engine.SlewingClock;
import io.flomd.engine.StandaloneEngine;
import io.flomd.observability.LockTableMeters;
import io.flomd.observability.Meters;
import io.flomd.server.PlayedConnection;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MessageWriter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures everything that a server does except socket I/O. One operation acquires and releases one lock, from parsing
 * the request to encoding the response.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class ConversationBenchmark {
    private static final String PEER_ID = "5f0c1e2d3b4a59687766554433221100";
    private static final int CLIENTS = 64;
    private static final int BATCH_SIZE = 16;

    /** Whether metrics are recorded. */
    @Param({"true", "false"})
    public boolean metered;

    private final PlayedConnection[] clients = new PlayedConnection[CLIENTS];
    private final byte[][] locks = new byte[CLIENTS][];
    private final byte[][] unlocks = new byte[CLIENTS][];
    private final byte[][] manyLocks = new byte[CLIENTS][];
    private final byte[][] manyUnlocks = new byte[CLIENTS][];
    private StandaloneEngine engine;
    private int next;
    private long bytesSent;

    /** Opens the connections, each of which uses its own resource names. */
    @Setup
    public void connect() {
        Meters meters = new Meters(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        EngineObserver observer = metered ? new LockTableMeters(meters) : (command, effects) -> {};
        EngineClock clock = new SlewingClock(EngineClock.WALL, System::nanoTime);
        LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
        engine = new StandaloneEngine(table, clock, new DeadlineTimer(clock), 0, observer, (what, failure) -> {
            throw new AssertionError(what, failure);
        });
        for (int i = 0; i < CLIENTS; i++) {
            SessionInfo info = new SessionInfo("tcp", "127.0.0.1:1", null, 0);
            clients[i] = Objects.requireNonNull(PlayedConnection.accept(engine, info, 64, new DiscardingTransport()));
            locks[i] = lock("load" + i);
            unlocks[i] = unlock("load" + i);
            String prefix = "many" + i + "x";
            manyLocks[i] = concatenate(number -> lock(prefix + number));
            manyUnlocks[i] = concatenate(number -> unlock(prefix + number));
        }
    }

    private static byte[] lock(String name) {
        return MessageWriter.encode(new FlomMessage.LockRequest(PEER_ID, name, 5, true, 0, true, 0, false));
    }

    private static byte[] unlock(String name) {
        return MessageWriter.encode(new FlomMessage.Unlock(name, false));
    }

    private static byte[] concatenate(IntFunction<byte[]> message) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < BATCH_SIZE; i++) {
            all.writeBytes(message.apply(i));
        }
        return all.toByteArray();
    }

    @TearDown
    public void close() {
        engine.close();
    }

    @Benchmark
    public long lockAndUnlock() {
        next = (next + 1) % CLIENTS;
        clients[next].onBytes(locks[next]);
        clients[next].onBytes(unlocks[next]);
        return bytesSent;
    }

    /** Like {@link #lockAndUnlock}, but for clients that pipeline many requests. */
    @Benchmark
    @OperationsPerInvocation(BATCH_SIZE)
    public long lockManyAndUnlock() {
        next = (next + 1) % CLIENTS;
        clients[next].onBytes(manyLocks[next]);
        clients[next].onBytes(manyUnlocks[next]);
        return bytesSent;
    }

    /** A transport that counts the bytes of the responses and discards them. */
    private final class DiscardingTransport implements PlayedConnection.Transport {
        @Override
        public void send(byte[] bytes) {
            bytesSent += bytes.length;
        }

        @Override
        public void finish() {
            throw new AssertionError("the server ends a connection");
        }

        @Override
        public void after(long delayMicros, Runnable action) {
            // Timeouts are ignored, because no client in this benchmark is slow enough to reach one.
        }
    }
}
