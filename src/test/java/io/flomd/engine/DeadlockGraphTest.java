package io.flomd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.WaitForGraph.Key;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** After each command, checks the results of the deadlock detection against a complete wait-for graph. */
class DeadlockGraphTest {
    private static final int RUNS = 400;
    private static final int COMMANDS = 60;
    private static final long LOOK_MICROS = 10_000;
    private static final long SOON_MICROS = 100_000;
    private static final Duration REPORTED = Duration.ofSeconds(10);
    private static final List<String> NAMES = List.of("x", "y", "n[1]", "/t", "/t/a", "/t/a/b", "/t/a/c", "/t/b");
    /**
     * The task names that clients use. "a:1" is nested in "a", and a task is blocked while one of its nested tasks
     * waits.
     */
    private static final List<@Nullable String> TASKS =
            Arrays.asList("a", "a:1", "a:2", "b", "b:1", "c", "d", null, null);

    /** Use {@code -Dseeds=100000} for a longer run. */
    @Test
    void resolvesOrReportsEveryDeadlockWithoutFalsePositives() {
        AtomicInteger ended = new AtomicInteger();
        AtomicInteger reported = new AtomicInteger();
        Seeds.checkEach(RUNS, random -> {
            Run run = new Run(random);
            run.run();
            ended.addAndGet(run.ended);
            reported.addAndGet(run.reported.size());
        });
        if (System.getProperty("seed") == null) {
            assertThat(ended.get()).isPositive();
            assertThat(reported.get()).isPositive();
        }
    }

    /** One random run, in which clients acquire and release locks, cancel requests and lose connections. */
    private static final class Run implements DeadlockDetector.Listener {
        private final Random random;
        private final WaitForGraph graph;
        private final DeadlockDetector watch = new DeadlockDetector(DeadlockDetector.Action.END);
        private final LockEngine engine;
        private final DeadlockCandidates candidates;
        private final List<Client> clients = new ArrayList<>();
        /** Connections that the client considers lost but the server still considers open. */
        private final List<AutoCloseable> lost = new ArrayList<>();

        private final Set<Key> reported = new HashSet<>();
        private int ended;
        private long nowMicros = 1_000_000;
        /** Time of the next deadlock check. */
        private long lookMicros = nowMicros;

        private boolean hasNews;
        private long leases;

        Run(Random random) {
            this.random = random;
            int overtakes = List.of(-1, 0, 1, 3).get(random.nextInt(4));
            graph = new WaitForGraph(overtakes);
            LockTable table = new LockTable(
                    LockLimits.INITIAL.with(TableLimit.OVERTAKES, overtakes).with(TableLimit.LEASES, 100),
                    TableZone.UTC,
                    1);
            EngineObserver observer = (command, effects) -> {
                hasNews = true;
                lookMicros = Math.min(lookMicros, nowMicros + LOOK_MICROS);
                if (command instanceof LockCommand.EndDeadlock end && !effects.isEmpty()) {
                    assertThat(graph.isInCycle(new Key(end.session(), end.request()), true))
                            .as(() -> effects + " " + graph)
                            .isTrue();
                }
                graph.onApplied(command, effects);
                watch.onApplied(command, effects);
            };
            EngineClock clock = new SlewingClock(() -> nowMicros, () -> nowMicros * 1_000);
            engine = new StandaloneEngine(table, clock, new NoTimer(), 0, observer, (where, failure) -> {
                throw new IllegalStateException(where, failure);
            });
            candidates = new DeadlockCandidates(
                    watch, engine, DeadlockDetector.Action.END, this, DeadlockCandidates.MAX_POSSIBLE);
            TASKS.forEach(task -> clients.add(new Client(task)));
        }

        void run() {
            for (int i = 0; i < COMMANDS; i++) {
                pass(random.nextInt(30_000));
                if (!lost.isEmpty() && random.nextInt(8) == 0) {
                    close(lost.remove(random.nextInt(lost.size())));
                } else {
                    clients.get(random.nextInt(clients.size())).act();
                }
            }
            pass(REPORTED.toNanos() / 1_000);
            assertThat(graph.hasCycle(false, nowMicros - REPORTED.toNanos() / 1_000, reported))
                    .as(() -> reported + " " + graph)
                    .isFalse();
        }

        private void pass(long micros) {
            long end = nowMicros + micros;
            while (lookMicros <= end) {
                nowMicros = lookMicros;
                hasNews = false;
                long restMicros = candidates.check(nowMicros * 1_000) / 1_000;
                lookMicros = nowMicros + (hasNews ? LOOK_MICROS : Math.max(LOOK_MICROS, restMicros));
            }
            nowMicros = end;
            assertThat(graph.hasCycle(true, nowMicros - SOON_MICROS, List.of()))
                    .as(graph::toString)
                    .isFalse();
        }

        private static void close(AutoCloseable connection) {
            try {
                connection.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void onEnded(Deadlock deadlock) {
            ended++;
        }

        @Override
        public void onReported(Deadlock deadlock) {
            Deadlock.Wait latest = deadlock.waits().get(0);
            Key key = new Key(latest.session(), latest.request());
            assertThat(graph.isInCycle(key, false)).isTrue();
            assertThat(reported.add(key)).isTrue();
        }

        @Override
        public void onTooManySteps() {
            throw new IllegalStateException("there is not so much to look at");
        }

        /** Simulates a thread or a flom command, which makes one request at a time. */
        private final class Client {
            private final @Nullable String task;
            private final List<Lock> locks = new ArrayList<>();
            private @Nullable LockSession connection;

            Client(@Nullable String task) {
                this.task = task;
            }

            void act() {
                locks.removeIf(lock -> !graph.isHeld(lock.key) && !graph.isWaiting(lock.key));
                boolean isWaiting = locks.stream().anyMatch(lock -> graph.isWaiting(lock.key));
                if (isWaiting && random.nextInt(6) == 0) {
                    giveUp(locks.get(locks.size() - 1));
                } else if (!isWaiting && !locks.isEmpty() && random.nextInt(3) == 0) {
                    locks.remove(random.nextInt(locks.size())).release.run();
                } else if (!isWaiting && graph.mayAsk(task)) {
                    ask();
                }
            }

            /** Stops waiting, either by cancelling the request or by abandoning the connection. */
            private void giveUp(Lock waiting) {
                locks.remove(waiting);
                if (random.nextBoolean()) {
                    waiting.release.run();
                } else {
                    lost.add(waiting.release::run);
                    connection = null;
                }
            }

            private void ask() {
                ResourceName name = ResourceName.of(NAMES.get(random.nextInt(NAMES.size())));
                AcquireRequest request = new AcquireRequest(
                                name, LockMode.ofCode(1 + random.nextInt(5)), 1, random.nextInt(5) > 0, true, 0)
                        .ofTask(task);
                SessionInfo info = new SessionInfo("test", String.valueOf(task), null, 0);
                if (random.nextInt(3) == 0) {
                    LeaseKey key = new LeaseKey(++leases << 5, 0);
                    LeaseHandle line = Objects.requireNonNull(engine.leaseHandle(key, effect -> {}));
                    line.open(info, Duration.ofHours(1));
                    line.acquire(1, request, LockTimes.NONE);
                    locks.add(new Lock(new Key(key.session(), 1), line::end));
                    return;
                }
                LockSession session = connection;
                if (session == null || random.nextBoolean()) {
                    session = Objects.requireNonNull(engine.open(info, effect -> {}));
                    connection = session;
                }
                LockSession asked = session;
                locks.add(new Lock(new Key(asked.id(), asked.acquire(request)), () -> asked.release(name, false)));
            }
        }

        private record Lock(Key key, Runnable release) {}
    }
}
