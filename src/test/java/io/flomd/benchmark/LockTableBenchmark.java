package io.flomd.benchmark;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the lock table on one thread, with varying numbers of other resources, waiters or paths. One operation
 * acquires and releases one lock.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(1)
public class LockTableBenchmark {
    private static final SessionId US = new SessionId(0, 1);
    private static final SessionId THEM = new SessionId(0, 2);
    private static final ResourceName SIMPLE = ResourceName.of("simple");
    private static final ResourceName POOL = ResourceName.of("pool[1000]");
    private static final ResourceName LEAF = ResourceName.of("/tree/mine/leaf");

    /** A lock table with two sessions. Each subclass fills it with its own background state. */
    @State(Scope.Thread)
    public abstract static class Table {
        /** The number of other resources, waiters or paths in the table. */
        @Param({"1", "100", "10000", "100000"})
        public int others;

        private LockTable table;
        private SessionCommands commands = new SessionCommands();
        private long lastCounter;
        private long now;
        /** Sessions that take turns. */
        private SessionId[] ring = new SessionId[0];

        private int turn;

        @Setup(Level.Trial)
        public void begin() {
            table = new LockTable(
                    TestLimits.of(2_000_000, 1_000_000, 1_000_000, maxOvertakes(), 100_000), TableZone.UTC, 1);
            commands = new SessionCommands();
            lastCounter = 0;
            now = 1_000_000;
            open(US);
            open(THEM);
            fill();
        }

        abstract void fill();

        int maxOvertakes() {
            return (int) LockLimits.INITIAL.get(TableLimit.OVERTAKES);
        }

        void open(SessionId session) {
            table.apply(SessionCommands.open(session, now));
        }

        void close(SessionId session) {
            table.apply(commands.close(session, now));
        }

        List<LockEffect> acquire(SessionId session, ResourceName name, int quantity) {
            AcquireRequest request = new AcquireRequest(name, LockMode.EX, quantity, true, true, 0);
            return table.apply(commands.acquire(session, ++now, request));
        }

        List<LockEffect> release(SessionId session, ResourceName name) {
            return table.apply(commands.release(session, ++now, name, false));
        }

        /** Returns the next session in round-robin order. */
        SessionId next() {
            turn = (turn + 1) % ring.length;
            return ring[turn];
        }

        /** Replaces the current session in the rotation with a new one, and returns the new one. */
        SessionId replacement() {
            ring[turn] = new SessionId(1, ++lastCounter);
            return ring[turn];
        }

        void enqueue(ResourceName name, int sessions, int quantity) {
            ring = new SessionId[sessions];
            for (turn = 0; turn < sessions; turn++) {
                SessionId session = replacement();
                open(session);
                acquire(session, name, quantity);
            }
            turn = sessions - 1;
        }
    }

    /** Many resources that another session holds. */
    public static class ManyResources extends Table {
        @Override
        void fill() {
            for (int i = 0; i < others; i++) {
                acquire(THEM, ResourceName.of("other" + i), 1);
            }
        }
    }

    /** A simple resource with one holder and many waiters, each in its own session. */
    public static class LongQueue extends Table {
        @Override
        void fill() {
            acquire(THEM, SIMPLE, 1);
            enqueue(SIMPLE, others, 1);
        }
    }

    /** A simple resource with many sessions that take turns holding it. */
    public static class HandOffQueue extends Table {
        @Override
        void fill() {
            enqueue(SIMPLE, others + 1, 1);
        }
    }

    /** A numeric resource with one free unit, and waiters that each need two. */
    public static class WaitingForUnits extends Table {
        @Override
        void fill() {
            acquire(THEM, POOL, 999);
            enqueue(POOL, others, 2);
        }

        @Override
        int maxOvertakes() {
            return -1;
        }
    }

    /** A tree with many paths that another session holds. */
    public static class ManyPaths extends Table {
        @Override
        void fill() {
            for (int i = 0; i < others; i++) {
                acquire(THEM, ResourceName.of("/tree/a" + i % 100 + "/b" + i), 1);
            }
        }
    }

    @Benchmark
    public List<LockEffect> uncontended(ManyResources table) {
        table.acquire(US, SIMPLE, 1);
        return table.release(US, SIMPLE);
    }

    /** The holder releases the lock, the first waiter is granted it, and the former holder rejoins the queue. */
    @Benchmark
    public List<LockEffect> handOff(HandOffQueue table) {
        SessionId holder = table.next();
        table.release(holder, SIMPLE);
        return table.acquire(holder, SIMPLE, 1);
    }

    /** A waiter disconnects, and a new one joins the end of the queue. */
    @Benchmark
    public List<LockEffect> disconnectOfWaiter(LongQueue table) {
        table.close(table.next());
        SessionId waiter = table.replacement();
        table.open(waiter);
        return table.acquire(waiter, SIMPLE, 1);
    }

    @Benchmark
    public List<LockEffect> numericFirstFit(WaitingForUnits table) {
        table.acquire(US, POOL, 1);
        return table.release(US, POOL);
    }

    @Benchmark
    public List<LockEffect> hierarchical(ManyPaths table) {
        table.acquire(US, LEAF, 1);
        return table.release(US, LEAF);
    }
}
