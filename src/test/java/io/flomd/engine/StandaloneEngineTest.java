package io.flomd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockEffect.SessionEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests behavior that is specific to the standalone engine: it delivers effects before a call returns, and it stops
 * completely after a failure.
 */
class StandaloneEngineTest {
    private static final int NODE = 7;
    private static final ResourceName R = ResourceName.of("r");
    private static final SessionInfo INFO = new SessionInfo("test", "nowhere", null, 0);

    private final List<LockCommand> commands = new CopyOnWriteArrayList<>();
    private final List<String> delivered = new CopyOnWriteArrayList<>();
    private final List<Throwable> broken = new CopyOnWriteArrayList<>();
    private StandaloneEngine engine = engine(EngineClock.WALL);

    @AfterEach
    void closeEngine() {
        engine.close();
    }

    @Test
    void deliversGrantsSynchronouslyAndInOrder() {
        LockSession holder = open("holder");
        LockSession reader = open("reader");
        LockSession other = open("other");
        holder.acquire(request(R, LockMode.EX));
        assertThat(delivered).containsExactly("holder granted r");
        reader.acquire(request(R, LockMode.PR));
        other.acquire(request(R, LockMode.PR));
        assertThat(delivered).endsWith("reader enqueued r", "other enqueued r");
        holder.release(R, false);
        assertThat(delivered).endsWith("reader granted r", "other granted r");
    }

    @Test
    void defersCommandsSubmittedFromCallback() {
        AtomicReference<LockSession> self = new AtomicReference<>();
        LockSession holder = open("holder");
        holder.acquire(request(R, LockMode.EX));
        LockSession eager = engine.open(INFO, effect -> {
            delivered.add("eager begins");
            if (effect instanceof LockEffect.Granted) {
                self.get().release(R, false);
                self.get().acquire(request(ResourceName.of("s"), LockMode.EX));
            }
            delivered.add("eager ends");
        });
        self.set(eager);
        LockSession last = open("last");
        eager.acquire(new AcquireRequest(R, LockMode.PR, 0, true, true, 0));
        last.acquire(request(R, LockMode.PR));
        delivered.clear();
        holder.release(R, false);
        // Both waiters receive their grants before the engine applies the commands that "eager" submits from its
        // callback. Only then is "eager" granted the lock "s".
        assertThat(delivered).startsWith("eager begins", "eager ends", "last granted r", "eager begins", "eager ends");
        assertThat(commands)
                .filteredOn(LockCommand.Release.class::isInstance)
                .extracting(command -> ((LockCommand.Release) command).session())
                .startsWith(holder.id(), eager.id());
    }

    @Test
    void engineStopsPermanentlyWhenSessionCallbackThrows() {
        RuntimeException exception = new IllegalStateException("planted");
        brokenBy(exception, effect -> {
            throw exception;
        });
        Error error = new OutOfMemoryError("planted");
        brokenBy(error, effect -> {
            throw error;
        });
    }

    private void brokenBy(Throwable planted, EffectSink failing) {
        engine.close();
        engine = engine(EngineClock.WALL);
        broken.clear();
        LockSession first = engine.open(INFO, failing);
        LockSession healthy = open("healthy");
        first.acquire(request(R, LockMode.EX));
        assertThat(broken).containsExactly(planted);
        commands.clear();
        healthy.acquire(request(R, LockMode.EX));
        assertThat(commands).isEmpty();
        assertThat(delivered).isEmpty();
        assertThat(engine.open(INFO, effect -> {})).isNull();
        assertThat(broken).hasSize(1);
    }

    @Test
    void engineStopsWhenTimerCallbackThrows() {
        AtomicReference<Runnable> callBack = new AtomicReference<>();
        AtomicBoolean clockWorks = new AtomicBoolean(true);
        IllegalStateException planted = new IllegalStateException("planted");
        engine.close();
        engine = new StandaloneEngine(
                new LockTable(LockLimits.INITIAL, TableZone.UTC, 1),
                () -> {
                    if (!clockWorks.get()) {
                        throw planted;
                    }
                    return 1_000_000;
                },
                new HeldTimer(callBack),
                NODE,
                (command, effects) -> {},
                (where, cause) -> broken.add(cause));
        clockWorks.set(false);
        callBack.get().run();
        assertThat(broken).containsExactly(planted);
        assertThat(engine.open(INFO, effect -> {})).isNull();
    }

    @Test
    void dropsFailingObserverAndKeepsServingClients() {
        AtomicInteger told = new AtomicInteger();
        engine.close();
        engine = new StandaloneEngine(
                new LockTable(LockLimits.INITIAL, TableZone.UTC, 1),
                EngineClock.WALL,
                new DeadlineTimer(EngineClock.WALL),
                NODE,
                (command, effects) -> {
                    told.incrementAndGet();
                    throw new IllegalStateException("planted");
                },
                (where, cause) -> broken.add(cause));
        LockSession session = open("a");
        session.acquire(request(R, LockMode.EX));
        assertThat(told).hasValue(1);
        assertThat(delivered).containsExactly("a granted r");
        assertThat(broken).isEmpty();
    }

    @Test
    void ignoresCommandsAfterEngineIsClosed() {
        AtomicLong nowMicros = new AtomicLong(1_000_000);
        engine.close();
        commands.clear();
        engine = engine(nowMicros::get);
        LockSession holder = open("holder");
        LockSession waiter = open("waiter");
        holder.acquire(request(R, LockMode.EX));
        waiter.acquire(request(R, LockMode.EX));
        int before = commands.size();
        delivered.clear();
        engine.close();
        holder.release(R, false);
        waiter.close();
        assertThat(commands).hasSize(before);
        assertThat(delivered).isEmpty();
        assertThat(engine.open(INFO, effect -> {})).isNull();
    }

    @Test
    void assignsSequentialNumbersToSessionsAndCommands() {
        LockSession first = open("first");
        LockSession second = open("second");
        assertThat(first.id()).isEqualTo(new SessionId(NODE, 1));
        assertThat(second.id()).isEqualTo(new SessionId(NODE, 2));
        assertThat(first.acquire(request(R, LockMode.NL))).isEqualTo(1);
        first.release(R, false);
        second.acquire(request(R, LockMode.NL));
        first.close();
        assertThat(open("third").id()).isEqualTo(new SessionId(NODE, 3));
        assertThat(commands)
                .filteredOn(LockCommand.Acquire.class::isInstance)
                .extracting(command -> ((LockCommand.Acquire) command).number())
                .containsExactly(1L, 1L);
        assertThat(commands)
                .filteredOn(LockCommand.Release.class::isInstance)
                .extracting(command -> ((LockCommand.Release) command).number())
                .containsExactly(2L);
    }

    private StandaloneEngine engine(EngineClock clock) {
        return new StandaloneEngine(
                new LockTable(LockLimits.INITIAL, TableZone.UTC, 1),
                clock,
                new DeadlineTimer(clock),
                NODE,
                (command, effects) -> commands.add(command),
                (where, cause) -> broken.add(cause));
    }

    /** A timer that stores its callback, so that the test can call it. */
    private static final class HeldTimer extends NoTimer {
        private final AtomicReference<Runnable> callBack;

        HeldTimer(AtomicReference<Runnable> callBack) {
            this.callBack = callBack;
        }

        @Override
        public void start(Runnable onDue) {
            callBack.set(onDue);
        }
    }

    private LockSession open(String name) {
        return engine.open(INFO, effect -> record(name, effect));
    }

    private void record(String name, SessionEffect effect) {
        delivered.add(
                name + " " + effect.getClass().getSimpleName().toLowerCase(Locale.ROOT) + " " + effect.resource());
    }

    private static AcquireRequest request(ResourceName name, LockMode mode) {
        return new AcquireRequest(name, mode, 1, true, true, 0);
    }
}
