package io.flomd.spring;

import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.springframework.context.SmartLifecycle;

/**
 * Delays the application's shutdown until its locked methods and jobs have ended, within Spring's timeout. Some
 * executors do not wait for their tasks, for example those with virtual threads. A job counts from the moment when it
 * asks for its lock. Thread-safe.
 */
final class RunningJobs implements SmartLifecycle {
    /** Spring first stops schedulers, listeners and web servers, which have higher phases. */
    private static final int PHASE = 1;

    private enum Stage {
        WAITING,
        RUNNING,
        /** The job got its lock when the application was stopping, so it has not had the whole timeout. */
        RUNNING_LATE
    }

    /** A job of the thread that has created it. */
    static final class Job {
        private final Thread thread = Thread.currentThread();
        private final CompletableFuture<Void> end = new CompletableFuture<>();
        private Stage stage = Stage.WAITING;
    }

    /** Weak, because a program may let a ShedLock lock expire without unlocking it. */
    private final Set<Job> jobs = Collections.newSetFromMap(new WeakHashMap<>());

    private final Supplier<Duration> timeout;
    private boolean isRunning;
    private boolean isStopping;
    private boolean isClosing;

    /** @param timeout how long {@link #awaitLateJobs} waits */
    RunningJobs(Supplier<Duration> timeout) {
        this.timeout = timeout;
    }

    /**
     * Adds a job of the current thread that asks for its lock.
     *
     * @throws CancellationException if the clients are about to close
     */
    synchronized Job begin() {
        requireOpen();
        Job job = new Job();
        jobs.add(job);
        return job;
    }

    /**
     * Starts the job, which ends when its lock is released or lost.
     *
     * @throws CancellationException if the clients are about to close
     */
    void onGranted(Job job, ObservedLock lock) {
        synchronized (this) {
            requireOpen();
            job.stage = isStopping ? Stage.RUNNING_LATE : Stage.RUNNING;
        }
        lock.held().onLost(loss -> lock.end.complete(null));
        CompletableFuture<Void> unused = lock.end.thenRun(() -> end(job));
    }

    void end(Job job) {
        synchronized (this) {
            jobs.remove(job);
        }
        job.end.complete(null);
    }

    /** A job that runs may take further locks, because it could not finish otherwise. */
    private void requireOpen() {
        Thread thread = Thread.currentThread();
        if (isClosing && jobs.stream().noneMatch(job -> job.thread == thread && job.stage != Stage.WAITING)) {
            throw new CancellationException("the job does not start, because the application shuts down");
        }
    }

    @Override
    public synchronized void start() {
        isRunning = true;
        isStopping = false;
    }

    @Override
    public synchronized void stop() {
        isRunning = false;
        isStopping = true;
    }

    @Override
    public void stop(Runnable callback) {
        stop();
        CompletableFuture<Void> unused = endOf(job -> true).thenRun(callback);
    }

    /** Refuses new jobs, and waits for those that have started during the shutdown. Blocks. */
    void awaitLateJobs() {
        CompletableFuture<Void> end;
        synchronized (this) {
            isClosing = true;
            end = endOf(job -> job.stage == Stage.RUNNING_LATE);
        }
        try {
            if (!end.isDone()) {
                end.get(timeout.get().toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The remaining jobs lose their locks, which ObservedClient logs.
            return;
        }
    }

    /** Leaves out the current thread, whose job may have closed the application. */
    private synchronized CompletableFuture<Void> endOf(Predicate<Job> filter) {
        return CompletableFuture.allOf(jobs.stream()
                .filter(job -> job.thread != Thread.currentThread() && filter.test(job))
                .map(job -> job.end)
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public synchronized boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
