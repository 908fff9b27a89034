package io.flomd.engine;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Disconnect;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An engine that answers with a delay, as a cluster does. Commands are applied and effects are delivered on other
 * threads, after random delays derived from a seed. Order is preserved only within a session.
 */
public final class LateEngine extends EngineDecorator {
    private static final int THREADS = 3;
    private static final int USUAL_DELAY_MICROS = 1_000;
    private static final int RARE_DELAY_MICROS = 15_000;
    private static final int MAX_AT_ONCE = 40;

    private final Random random;
    private final Later later;
    private final Runnable onClose;
    /** Number of commands and effects that are in flight. */
    private final AtomicInteger waiting = new AtomicInteger();

    /** Schedules a task to run after a delay. */
    @FunctionalInterface
    public interface Later {
        void after(long delayMicros, Runnable action);
    }

    /** Creates an engine that delays in real time, on its own threads. */
    public LateEngine(LockEngine engine, long seed) {
        this(engine, new Random(seed), threads());
    }

    /** Creates an engine that delays in simulated time. */
    public LateEngine(LockEngine engine, Random random, Later later) {
        this(engine, random, later, () -> {});
    }

    private LateEngine(LockEngine engine, Random random, ScheduledThreadPoolExecutor threads) {
        this(
                engine,
                random,
                (delayMicros, action) -> {
                    if (!threads.isShutdown()) {
                        threads.schedule(action, delayMicros, TimeUnit.MICROSECONDS);
                    }
                },
                threads::shutdownNow);
    }

    private LateEngine(LockEngine engine, Random random, Later later, Runnable onClose) {
        super(engine);
        this.random = random;
        this.later = later;
        this.onClose = onClose;
    }

    private static ScheduledThreadPoolExecutor threads() {
        ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(THREADS, task -> {
            Thread thread = new Thread(task, "late-engine");
            thread.setDaemon(true);
            return thread;
        });
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return threads;
    }

    @Override
    public @Nullable LockSession open(SessionInfo info, EffectSink sink) {
        Lane effects = new Lane();
        LockSession session = super.open(info, effect -> effects.add(() -> sink.accept(effect)));
        return session == null ? null : new LateSession(session);
    }

    @Override
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        awaitLanes(settled);
        return settled;
    }

    private void awaitLanes(CompletableFuture<Void> settled) {
        if (waiting.get() == 0) {
            settled.complete(null);
        } else {
            later.after(USUAL_DELAY_MICROS, () -> awaitLanes(settled));
        }
    }

    @Override
    public void close() {
        super.close();
        onClose.run();
    }

    /** Runs delayed tasks in the order in which they were added. */
    private final class Lane {
        private final Deque<Runnable> actions = new ArrayDeque<>();
        private boolean planned;

        synchronized void add(Runnable action) {
            waiting.incrementAndGet();
            actions.add(action);
            plan();
        }

        private synchronized void plan() {
            if (!planned && !actions.isEmpty()) {
                planned = true;
                int most = random.nextInt(30) == 0 ? RARE_DELAY_MICROS : USUAL_DELAY_MICROS;
                later.after(random.nextInt(most), this::run);
            }
        }

        private void run() {
            int count = 1 + random.nextInt(MAX_AT_ONCE);
            for (Runnable next = take(); next != null; next = --count > 0 ? take() : null) {
                next.run();
                // Decrement only after the task has run. Any work that the task scheduled is already counted by then,
                // so the counter cannot reach zero too early.
                waiting.decrementAndGet();
            }
            synchronized (this) {
                planned = false;
            }
            plan();
        }

        private synchronized @Nullable Runnable take() {
            return actions.poll();
        }
    }

    private final class LateSession extends SessionDecorator {
        private final Lane commands = new Lane();
        private long lastNumber;

        LateSession(LockSession session) {
            super(session);
        }

        @Override
        public void identify(@Nullable String peerId, @Nullable String process) {
            lastNumber++;
            commands.add(() -> super.identify(peerId, process));
        }

        @Override
        public long nextNumber() {
            return lastNumber + 1;
        }

        @Override
        public long acquire(AcquireRequest request) {
            commands.add(() -> super.acquire(request));
            return ++lastNumber;
        }

        @Override
        public void release(ResourceName resource, boolean rollback) {
            lastNumber++;
            commands.add(() -> super.release(resource, rollback));
        }

        @Override
        public void drain() {
            lastNumber++;
            commands.add(super::drain);
        }

        @Override
        public void close(Disconnect how) {
            commands.add(() -> super.close(how));
        }
    }
}
