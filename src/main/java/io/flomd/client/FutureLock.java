package io.flomd.client;

import io.flomd.client.LockAcquirer.Grant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Acquires locks asynchronously. Releases a lock that is granted after its future has ended. */
@SuppressWarnings("FutureReturnValueIgnored") // the dependent stages do all the work
final class FutureLock {
    /** Acquires the locks of a request that the server does not know. May block. */
    interface Fallback {
        HeldLock acquire(LockNotAcquiredException refusal) throws InterruptedException;
    }

    private FutureLock() {}

    static CompletableFuture<HeldLock> of(
            LeaseAcquisition acquisition, Function<Grant, HeldLock> hold, Fallback fallback) {
        CompletableFuture<HeldLock> lock = new CompletableFuture<>();
        acquisition.decision().thenAcceptAsync(decision -> {
            Grant grant;
            try {
                grant = decision.get();
            } catch (RuntimeException | Error e) {
                if (e instanceof LockNotAcquiredException refusal && refusal.scope() == Refusals.Scope.UNSUPPORTED) {
                    completeOnThread(lock, () -> fallback.acquire(refusal));
                } else {
                    lock.completeExceptionally(e);
                }
                return;
            }
            complete(lock, () -> hold.apply(grant));
        });
        return withdrawing(lock, acquisition::cancel);
    }

    static CompletableFuture<HeldLock> onThread(Callable<HeldLock> acquire) {
        return completeOnThread(new CompletableFuture<>(), acquire);
    }

    private static CompletableFuture<HeldLock> completeOnThread(
            CompletableFuture<HeldLock> lock, Callable<HeldLock> acquire) {
        Thread thread = DaemonThread.create("flom-async", () -> complete(lock, acquire));
        thread.start();
        return withdrawing(lock, thread::interrupt);
    }

    private static CompletableFuture<HeldLock> withdrawing(CompletableFuture<HeldLock> lock, Runnable withdraw) {
        lock.whenComplete((held, failure) -> {
            if (failure != null) {
                withdraw.run();
            }
        });
        return lock;
    }

    private static void complete(CompletableFuture<HeldLock> lock, Callable<HeldLock> acquire) {
        HeldLock held;
        try {
            held = acquire.call();
        } catch (Throwable e) {
            lock.completeExceptionally(e);
            return;
        }
        if (!lock.complete(held)) {
            held.release();
        }
    }
}
