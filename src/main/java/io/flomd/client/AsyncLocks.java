package io.flomd.client;

import io.flomd.client.connection.LockAcquirer.Grant;
import io.flomd.client.lease.LeaseLockHandle;
import io.flomd.client.transport.AsyncThreads;
import io.flomd.client.transport.DaemonThread;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements the asynchronous methods of {@link FlomClient}: acquiring a lock, and running work under it. */
@SuppressWarnings("FutureReturnValueIgnored") // results are reported through the returned futures
final class AsyncLocks {
    private AsyncLocks() {}

    static CompletableFuture<HeldLock> of(LeaseLockHandle acquisition, Function<Grant, HeldLock> hold) {
        LockFuture lock = new LockFuture();
        lock.withdrawBy(acquisition::drop);
        acquisition.decision.thenAcceptAsync(
                decision -> {
                    Grant grant;
                    try {
                        grant = decision.get();
                    } catch (RuntimeException | Error e) {
                        lock.refuse(e);
                        return;
                    }
                    complete(lock, () -> hold.apply(grant));
                },
                AsyncThreads::run);
        return lock;
    }

    static CompletableFuture<HeldLock> onThread(Callable<HeldLock> acquire) {
        LockFuture lock = new LockFuture();
        completeOnThread(lock, acquire);
        return lock;
    }

    /**
     * Acquires the lock on a new thread. Cancelling the future interrupts that thread, so the thread must not be shared
     * with other work.
     */
    private static void completeOnThread(LockFuture lock, Callable<HeldLock> acquire) {
        Thread thread = DaemonThread.create("flom-async", () -> complete(lock, acquire));
        thread.start();
        lock.withdrawBy(thread::interrupt);
    }

    private static void complete(LockFuture lock, Callable<HeldLock> acquire) {
        HeldLock held;
        try {
            held = acquire.call();
        } catch (Throwable e) {
            lock.refuse(e);
            return;
        }
        lock.grant(held);
    }

    /**
     * Starts the work when the lock is granted, and releases the lock when the stage that the work returns completes.
     */
    static <T> CompletableFuture<T> run(
            CompletableFuture<HeldLock> lock, LockedWork<? extends CompletionStage<T>> work, Executor executor) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Void> started = lock.thenAcceptAsync(held -> start(held, work, result), executor);
        started.whenComplete((nothing, failure) -> {
            if (failure != null) {
                result.completeExceptionally(unwrapped(failure));
            }
        });
        // Cancelling "started" withdraws the lock request, because it is the only stage that depends on the LockFuture.
        result.whenComplete((value, failure) -> started.cancel(false));
        return result;
    }

    private static <T> void start(
            HeldLock lock, LockedWork<? extends CompletionStage<T>> work, CompletableFuture<T> result) {
        if (result.isDone()) {
            LockFuture.releaseUnused(lock);
            return;
        }
        CompletionStage<T> stage;
        try {
            // The lock may have been lost while the executor was busy.
            lock.requireHeld();
            stage = Objects.requireNonNull(work.run(lock), "the callback returned null instead of a CompletionStage");
        } catch (Throwable e) {
            stage = CompletableFuture.failedFuture(e);
        }
        stage.whenComplete((value, failure) -> {
            Throwable outcome = release(lock, failure == null ? null : unwrapped(failure));
            if (outcome == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(outcome);
            }
        });
    }

    /**
     * Releases the lock, or rolls it back if the work failed. Returns the exception of the work if there is one, and
     * otherwise the exception of the release. Returns null if both succeeded.
     */
    private static @Nullable Throwable release(HeldLock lock, @Nullable Throwable failure) {
        try {
            if (failure == null) {
                lock.release();
            } else {
                lock.rollback();
            }
        } catch (RuntimeException | Error e) {
            if (failure == null) {
                return e;
            }
            failure.addSuppressed(e);
        }
        return failure;
    }

    private static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
