package io.flomd.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks that deadlocks are resolved quickly and that no other request is refused. */
class DeadlockDetectorTest {
    private static final int RUNS = 100;
    private static final Duration RUN = Duration.ofSeconds(2);

    private final Occurrences seen = new Occurrences();

    /** Use {@code -Dseeds=10000} for a longer run. */
    @Test
    void findsNoDeadlockWhenLockOrderIsConsistent() {
        Seeds.checkEach(RUNS, random -> {
            boolean areTasksTold = random.nextInt(4) > 0;
            LockingThreads threads = new LockingThreads(
                    random, 2, 8, true, (process, thread) -> areTasksTold ? process + "." + thread : null);
            threads.run(RUN);
            assertThat(threads.ended).isEmpty();
            assertThat(threads.reported).isEmpty();
            assertThat(threads.rounds).isPositive();
            seen.noteIf(threads.enqueued > 0, "a wait");
        });
        seen.require("a wait");
    }

    @Test
    void resolvesDeadlocksBetweenThreads() {
        AtomicInteger ended = new AtomicInteger();
        Seeds.checkEach(RUNS, random -> {
            LockingThreads threads =
                    new LockingThreads(random, 2, 4, false, (process, thread) -> process + "." + thread);
            threads.run(RUN);
            assertThat(threads.refusals).isEqualTo(threads.ended.size());
            assertThat(threads.reported).isEmpty();
            ended.addAndGet(threads.ended.size());
        });
        if (!Seeds.isSingle()) {
            assertThat(ended.get()).isGreaterThan(RUNS);
        }
    }

    /**
     * If the clients send no task names, the detector cannot be sure that a cycle is a real deadlock, so it only
     * reports the cycle.
     */
    @Test
    void reportsDeadlockWithoutResolvingItWhenClientsDoNotIdentifyTheirThreads() {
        LockingThreads threads = new LockingThreads(new Random(1), 8, 1, false, (process, thread) -> null);
        threads.run(Duration.ofSeconds(30));
        assertThat(threads.ended).isEmpty();
        assertThat(threads.reported).isNotEmpty().doesNotHaveDuplicates();
    }

    /** Runs the detector on its own thread, with more waiting requests than its event queue can hold. */
    @Test
    void detectorStillFindsDeadlockAfterItsEventQueueOverflows() {
        DeadlockDetector watch = new DeadlockDetector(DeadlockDetector.Action.END, 10);
        List<Deadlock> ended = new CopyOnWriteArrayList<>();
        List<LockEffect> refusals = new CopyOnWriteArrayList<>();
        try (StandaloneEngine engine = new StandaloneEngine(
                new LockTable(LockLimits.INITIAL, TableZone.UTC, 1),
                EngineClock.WALL,
                new DeadlineTimer(EngineClock.WALL),
                0,
                watch,
                (where, failure) -> {})) {
            EffectSink sink = effect -> {
                if (effect instanceof LockEffect.Refused refused && refused.refusal() == Refusal.DEADLOCK) {
                    refusals.add(effect);
                }
            };
            ask(engine, sink, "one", "x", "crowd");
            for (int i = 0; i < 10; i++) {
                ask(engine, sink, "waiter " + i, "crowd");
            }
            ask(engine, sink, "two", "y", "x");
            LockSession one = ask(engine, sink, "one");
            one.acquire(request("one", "y"));
            watch.start(engine, new Ended(ended));
            await().until(() -> !ended.isEmpty());
            assertThat(refusals)
                    .singleElement()
                    .satisfies(refused -> assertThat(refused.session()).isEqualTo(one.id()));
            assertThat(ended)
                    .singleElement()
                    .satisfies(deadlock -> assertThat(deadlock.waits()).hasSize(2));
        } finally {
            watch.close();
        }
    }

    /**
     * A node that starts serving clients has not seen the requests that were already waiting. It must search for
     * deadlocks at once, because there may be no later request to trigger a search.
     */
    @Test
    void resolvesDeadlockThatFormedBeforeNodeStartedServing() throws InterruptedException {
        DeadlockDetector watch = new DeadlockDetector(DeadlockDetector.Action.END);
        CountDownLatch searched = new CountDownLatch(1);
        List<LockEffect> refusals = new CopyOnWriteArrayList<>();
        try (StandaloneEngine engine = new StandaloneEngine(
                new LockTable(LockLimits.INITIAL, TableZone.UTC, 1),
                EngineClock.WALL,
                new DeadlineTimer(EngineClock.WALL),
                0,
                (command, effects) -> {},
                (where, failure) -> {})) {
            watch.start(
                    new EngineDecorator(engine) {
                        @Override
                        public boolean resolvesDeadlocks() {
                            searched.countDown();
                            return true;
                        }
                    },
                    new Ended(new ArrayList<>()));
            searched.await();
            EffectSink sink = effect -> {
                if (effect instanceof LockEffect.Refused) {
                    refusals.add(effect);
                }
            };
            ask(engine, sink, "one", "x");
            ask(engine, sink, "two", "y", "x");
            ask(engine, sink, "one", "y");
            watch.onNode(1);
            await().until(() -> !refusals.isEmpty());
        } finally {
            watch.close();
        }
    }

    private record Ended(List<Deadlock> deadlocks) implements DeadlockDetector.Listener {
        @Override
        public void onEnded(Deadlock deadlock) {
            deadlocks.add(deadlock);
        }

        @Override
        public void onReported(Deadlock deadlock) {}

        @Override
        public void onTooManySteps() {}
    }

    private static LockSession ask(LockEngine engine, EffectSink sink, String task, String... names) {
        LockSession session = Objects.requireNonNull(engine.open(new SessionInfo("test", task, null, 0), sink));
        for (String name : names) {
            session.acquire(request(task, name));
        }
        return session;
    }

    private static AcquireRequest request(String task, String name) {
        return new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0).ofTask(task);
    }
}
