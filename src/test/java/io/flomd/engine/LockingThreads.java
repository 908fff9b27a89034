package io.flomd.engine;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockEffect.SessionEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Simulates threads in several processes that acquire and release locks at random, in simulated time. The threads of a
 * process share connections, as they do in {@code FlomClient}, so one connection may hold a lock for one thread while
 * it waits for another.
 */
final class LockingThreads implements DeadlockDetector.Listener {
    private static final List<ResourceName> NAMES = List.of("a", "b", "c", "/t", "/t/a", "/t/a/x", "/t/b").stream()
            .map(ResourceName::of)
            .toList();
    private static final long LOOK_MICROS = 10_000;
    private static final int MAX_LOCKS = 4;
    private static final int MAX_PAUSE_MICROS = 30_000;

    private final Random random;
    private final boolean isInOrder;
    private final BiFunction<Integer, Integer, @Nullable String> tasks;
    private final StandaloneEngine engine;
    private final DeadlockDetector watch = new DeadlockDetector(DeadlockDetector.Action.END);
    private final DeadlockCandidates cases;
    private final List<OneThread> threads = new ArrayList<>();
    private final List<List<Connection>> pools = new ArrayList<>();
    private final Deque<Runnable> news = new ArrayDeque<>();
    private long nowMicros;

    final List<Deadlock> ended = new ArrayList<>();
    final List<Deadlock> reported = new ArrayList<>();
    /** How many requests were refused because of a deadlock. */
    int refusals;

    /** Number of times that a thread acquired all its locks and released them. */
    int rounds;

    /** How many requests had to wait. */
    int enqueued;

    /**
     * @param isInOrder whether all threads acquire their locks in the same order, so that no deadlock can occur
     * @param tasks the task name of each thread of each process, or null for a thread that does not send one
     */
    LockingThreads(
            Random random,
            int processes,
            int threadsEach,
            boolean isInOrder,
            BiFunction<Integer, Integer, @Nullable String> tasks) {
        this.random = random;
        this.isInOrder = isInOrder;
        this.tasks = tasks;
        LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
        EngineClock clock = new SlewingClock(() -> nowMicros, () -> nowMicros * 1_000);
        this.engine = new StandaloneEngine(table, clock, new NoTimer(), 0, watch, (where, failure) -> {
            throw new IllegalStateException(where, failure);
        });
        this.cases = new DeadlockCandidates(
                watch, engine, DeadlockDetector.Action.END, this, DeadlockCandidates.MAX_POSSIBLE);
        for (int process = 0; process < processes; process++) {
            pools.add(new ArrayList<>());
            for (int i = 0; i < threadsEach; i++) {
                threads.add(new OneThread(process, i));
            }
        }
    }

    /** Runs the simulation for the given time. */
    void run(Duration time) {
        for (long end = nowMicros + time.toNanos() / 1_000; nowMicros < end; nowMicros += LOOK_MICROS / 10) {
            for (OneThread thread : threads) {
                if (!thread.waits && thread.wakeMicros <= nowMicros) {
                    thread.goOn();
                }
                hear();
            }
            if (nowMicros % LOOK_MICROS == 0) {
                cases.check(nowMicros * 1_000);
                hear();
            }
        }
        cases.check(nowMicros * 1_000);
    }

    private void hear() {
        for (Runnable next = news.poll(); next != null; next = news.poll()) {
            next.run();
        }
    }

    @Override
    public void onEnded(Deadlock deadlock) {
        ended.add(deadlock);
    }

    @Override
    public void onReported(Deadlock deadlock) {
        reported.add(deadlock);
    }

    @Override
    public void onTooManySteps() {
        throw new IllegalStateException("there is not so much to look at");
    }

    /** A connection, which can hold several locks but has only one pending request. */
    private final class Connection {
        private final LockSession session;
        private final List<ResourceName> names = new ArrayList<>();
        private @Nullable OneThread asker;

        Connection(int process) {
            session = Objects.requireNonNull(engine.open(
                    new SessionInfo("test", "process " + process, null, 0), effect -> news.add(() -> hear(effect))));
            pools.get(process).add(this);
        }

        private void hear(SessionEffect effect) {
            OneThread thread = asker;
            if (thread == null) {
                throw new IllegalStateException("nobody has asked for " + effect);
            } else if (effect instanceof LockEffect.Enqueued) {
                enqueued++;
                thread.waits = true;
                return;
            }
            asker = null;
            thread.waits = false;
            if (effect instanceof LockEffect.Granted) {
                thread.got(this);
            } else if (effect instanceof LockEffect.Refused refused && refused.refusal() == Refusal.DEADLOCK) {
                names.remove(refused.resource());
                refusals++;
                thread.giveUp();
            } else if (effect instanceof LockEffect.Refused refused && refused.refusal() == Refusal.WAITS_FOR_ITSELF) {
                names.remove(refused.resource());
                thread.ask(refused.resource(), new Connection(thread.process));
            } else {
                throw new IllegalStateException("unexpected " + effect);
            }
        }

        boolean fits(ResourceName name) {
            return asker == null
                    && names.stream().noneMatch(other -> other.isSameOrBelow(name) || name.isSameOrBelow(other));
        }
    }

    private final class OneThread {
        private final int process;
        private final @Nullable String task;
        private final Deque<ResourceName> wanted = new ArrayDeque<>();
        private final Deque<Connection> held = new ArrayDeque<>();
        private final Deque<ResourceName> heldNames = new ArrayDeque<>();
        private long wakeMicros;
        private boolean waits;

        OneThread(int process, int number) {
            this.process = process;
            this.task = tasks.apply(process, number);
            choose();
        }

        private void choose() {
            List<ResourceName> chosen = new ArrayList<>();
            for (int i = 1 + random.nextInt(MAX_LOCKS); i > 0; i--) {
                ResourceName name = NAMES.get(random.nextInt(NAMES.size()));
                if (chosen.stream().noneMatch(other -> excludes(other, name))) {
                    chosen.add(name);
                }
            }
            if (isInOrder) {
                chosen.sort(null);
            }
            wanted.addAll(chosen);
            pause();
        }

        /**
         * Whether a thread must avoid requesting both names because it could block itself. For two paths of the same
         * tree, even a fixed locking order does not prevent this: the second request may be queued behind a waiter that
         * needs the first lock and must not be overtaken.
         */
        private boolean excludes(ResourceName one, ResourceName other) {
            return isInOrder
                    ? one.resource().equals(other.resource())
                    : one.isSameOrBelow(other) || other.isSameOrBelow(one);
        }

        private void pause() {
            wakeMicros = nowMicros + random.nextInt(MAX_PAUSE_MICROS);
        }

        void goOn() {
            ResourceName name = wanted.poll();
            if (name == null) {
                rounds++;
                giveUp();
                return;
            }
            heldNames.push(name);
            ask(
                    name,
                    pools.get(process).stream()
                            .filter(one -> one.fits(name))
                            .findFirst()
                            .orElseGet(() -> new Connection(process)));
        }

        void ask(ResourceName name, Connection connection) {
            connection.asker = this;
            connection.names.add(name);
            LockMode mode = random.nextBoolean() ? LockMode.EX : LockMode.PR;
            connection.session.acquire(new AcquireRequest(name, mode, 0, true, true, 0).ofTask(task));
        }

        void got(Connection connection) {
            held.push(connection);
            pause();
        }

        /** Releases everything and starts again. */
        void giveUp() {
            while (heldNames.size() > held.size()) {
                heldNames.pop();
            }
            while (!held.isEmpty()) {
                Connection connection = held.pop();
                ResourceName name = heldNames.pop();
                connection.names.remove(name);
                connection.session.release(name, false);
            }
            wanted.clear();
            choose();
        }
    }
}
