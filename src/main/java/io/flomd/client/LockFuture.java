package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Future of a lock, which withdraws the request or releases the lock if no code of the application can receive it.
 * Thread-safe.
 *
 * <p>A plain {@link CompletableFuture} skips the function of a stage that was cancelled or has timed out, although that
 * function would have released the lock. So this class counts its direct stages, and notices when all of them have
 * ended without a call of their functions.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the dependent stages do all the work
final class LockFuture extends CompletableFuture<HeldLock> {
    /** Whether the request has a result, or was withdrawn. */
    private final AtomicBoolean isDecided = new AtomicBoolean();

    private volatile Runnable withdrawal = () -> {};

    private volatile boolean isWithdrawn;
    private volatile @Nullable HeldLock granted;

    /** Number of stages and callers that have received the lock, or still can. */
    @GuardedBy("this")
    private long receivers;

    @GuardedBy("this")
    private boolean isAbandoned;

    /** Sets how the request is withdrawn; does so at once if it was withdrawn before. */
    void withdrawBy(Runnable action) {
        withdrawal = action;
        if (isWithdrawn) {
            action.run();
        }
    }

    /** Completes this future with the lock, or releases the lock if the future has ended. */
    void grant(HeldLock lock) {
        granted = lock;
        if (!isDecided.compareAndSet(false, true) || !super.complete(lock)) {
            releaseUnused(lock);
        }
    }

    void refuse(Throwable failure) {
        if (isDecided.compareAndSet(false, true)) {
            super.completeExceptionally(failure);
        }
    }

    /** Releases a lock under which no work has run. */
    static void releaseUnused(HeldLock lock) {
        try {
            lock.rollback();
        } catch (FlomException lostAnyway) {
            // The server frees the lock when it notices the end of the connection.
        }
    }

    /** Withdraws the request before any stage runs, because a stage may block. */
    private void withdraw() {
        if (isDecided.compareAndSet(false, true)) {
            isWithdrawn = true;
            withdrawal.run();
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        withdraw();
        return super.cancel(mayInterruptIfRunning);
    }

    @Override
    public boolean complete(HeldLock other) {
        withdraw();
        return super.complete(other);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        withdraw();
        return super.completeExceptionally(failure);
    }

    /** A stage whose function receives the lock. */
    private final class Receiver {
        /** Whether the function was called, or the stage has ended without that. */
        private final AtomicBoolean isSettled = new AtomicBoolean();

        /** @throws CancellationException if the stage has ended meanwhile, or the lock was released for lack of one */
        HeldLock receive(HeldLock lock) {
            if (!isSettled.compareAndSet(false, true)) {
                throw new CancellationException();
            }
            return handOut(lock);
        }

        <T> CompletableFuture<T> watch(CompletableFuture<T> stage) {
            stage.whenComplete((result, failure) -> {
                if (isSettled.compareAndSet(false, true)) {
                    onReceiverEnded();
                }
            });
            return stage;
        }
    }

    private synchronized HeldLock handOut(HeldLock lock) {
        if (isAbandoned && lock != null) {
            throw new CancellationException("the lock was released, because all stages that awaited it had ended");
        }
        receivers++;
        return lock;
    }

    private void onReceiverEnded() {
        synchronized (this) {
            if (--receivers > 0 || isAbandoned) {
                return;
            }
            isAbandoned = true;
        }
        HeldLock unused = cancel(false) ? null : granted;
        if (unused != null) {
            releaseUnused(unused);
        }
    }

    /** Counts every stage. A stage without a {@link Receiver}, such as a copy, may pass the lock on at any time. */
    @Override
    public synchronized <U> CompletableFuture<U> newIncompleteFuture() {
        receivers++;
        return new CompletableFuture<>();
    }

    /** Counts a stage of another future, which calls this to combine the two. */
    @Override
    public synchronized CompletableFuture<HeldLock> toCompletableFuture() {
        receivers++;
        return this;
    }

    @Override
    public HeldLock get() throws InterruptedException, ExecutionException {
        return handOut(super.get());
    }

    @Override
    public HeldLock get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        return handOut(super.get(timeout, unit));
    }

    @Override
    public HeldLock join() {
        return handOut(super.join());
    }

    @Override
    public HeldLock getNow(HeldLock valueIfAbsent) {
        return isDone() ? join() : valueIfAbsent;
    }

    /** Uses the client's timer. The JDK would also add a stage that counts as a receiver. */
    @Override
    public CompletableFuture<HeldLock> orTimeout(long timeout, TimeUnit unit) {
        return after(unit.toNanos(timeout), () -> completeExceptionally(new TimeoutException()));
    }

    @Override
    public CompletableFuture<HeldLock> completeOnTimeout(HeldLock other, long timeout, TimeUnit unit) {
        return after(unit.toNanos(timeout), () -> complete(other));
    }

    private CompletableFuture<HeldLock> after(long nanos, Runnable end) {
        Future<?> timer = AsyncThreads.runAfter(nanos, end);
        super.whenComplete((lock, failure) -> timer.cancel(false));
        synchronized (this) {
            receivers--;
        }
        return this;
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super HeldLock, ? extends U> next) {
        Receiver receiver = new Receiver();
        return receiver.watch(super.thenApply(lock -> next.apply(receiver.receive(lock))));
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super HeldLock, ? extends U> next) {
        return thenApplyAsync(next, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super HeldLock, ? extends U> next, Executor executor) {
        Receiver receiver = new Receiver();
        return receiver.watch(super.thenApplyAsync(lock -> next.apply(receiver.receive(lock)), executor));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super HeldLock> next) {
        Receiver receiver = new Receiver();
        return receiver.watch(super.thenAccept(lock -> next.accept(receiver.receive(lock))));
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super HeldLock> next) {
        return thenAcceptAsync(next, defaultExecutor());
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super HeldLock> next, Executor executor) {
        Receiver receiver = new Receiver();
        return receiver.watch(super.thenAcceptAsync(lock -> next.accept(receiver.receive(lock)), executor));
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super HeldLock, ? extends CompletionStage<U>> next) {
        Receiver receiver = new Receiver();
        return receiver.watch(super.thenCompose(lock -> next.apply(receiver.receive(lock))));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(Function<? super HeldLock, ? extends CompletionStage<U>> next) {
        return thenComposeAsync(next, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super HeldLock, ? extends CompletionStage<U>> next, Executor executor) {
        Receiver receiver = new Receiver();
        return receiver.watch(super.thenComposeAsync(lock -> next.apply(receiver.receive(lock)), executor));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super HeldLock, Throwable, ? extends U> next) {
        Receiver receiver = new Receiver();
        return receiver.watch(super.handle((lock, failure) -> next.apply(receiver.receive(lock), failure)));
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super HeldLock, Throwable, ? extends U> next) {
        return handleAsync(next, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super HeldLock, Throwable, ? extends U> next, Executor executor) {
        Receiver receiver = new Receiver();
        return receiver.watch(
                super.handleAsync((lock, failure) -> next.apply(receiver.receive(lock), failure), executor));
    }

    @Override
    public CompletableFuture<HeldLock> whenComplete(BiConsumer<? super HeldLock, ? super Throwable> next) {
        Receiver receiver = new Receiver();
        return receiver.watch(super.whenComplete((lock, failure) -> next.accept(receiver.receive(lock), failure)));
    }

    @Override
    public CompletableFuture<HeldLock> whenCompleteAsync(BiConsumer<? super HeldLock, ? super Throwable> next) {
        return whenCompleteAsync(next, defaultExecutor());
    }

    @Override
    public CompletableFuture<HeldLock> whenCompleteAsync(
            BiConsumer<? super HeldLock, ? super Throwable> next, Executor executor) {
        Receiver receiver = new Receiver();
        return receiver.watch(
                super.whenCompleteAsync((lock, failure) -> next.accept(receiver.receive(lock), failure), executor));
    }
}
