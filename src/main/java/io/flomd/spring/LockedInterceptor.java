package io.flomd.spring;

import io.flomd.client.LockRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Runs {@link Locked} methods while their thread holds the lock.
 *
 * <p>Each call takes four steps:
 *
 * <ol>
 *   <li>{@link LockedMethod} evaluates the annotation's names against the arguments, which gives the lock request.
 *   <li>{@link LockSelection} reuses locks that the thread already holds, and acquires the missing ones.
 *   <li>The method runs as a {@link ThreadLocks.Call}. If it returns a future, the interceptor waits for it.
 *   <li>The call is closed, which releases each lock that no outer call or open transaction still uses.
 * </ol>
 *
 * <p>A lock must outlive the transaction that writes under it, or the next holder would read stale data. This
 * interceptor therefore runs outside Spring's transaction interceptor. From there it cannot see which transaction the
 * method really runs in, because the method's propagation setting may suspend the caller's transaction.
 * {@link LockedStartAdvisor} runs inside the transaction interceptor and records the actual transaction.
 * {@link TransactionWatch} later reports the commit, and {@link ThreadLocks} has the rules for when to release.
 *
 * <p>spring-tx is optional, so its classes may be touched only if {@link #HAS_TRANSACTIONS} is true. The interceptor is
 * thread-safe, because all state of a call is confined to its thread.
 */
final class LockedInterceptor implements MethodInterceptor {
    static final String TRANSACTIONS = "org.springframework.transaction.support.TransactionSynchronization";
    private static final boolean HAS_TRANSACTIONS =
            ClassUtils.isPresent(TRANSACTIONS, LockedInterceptor.class.getClassLoader());

    private final LockedMethods methods;
    private final BeanFactory beans;
    private final Map<String, ObservedClient> clients = new ConcurrentHashMap<>();

    LockedInterceptor(LockedMethods methods, BeanFactory beans) {
        this.methods = methods;
        this.beans = beans;
    }

    /** Returns the client that the method's annotation names, or the default client. */
    ObservedClient client(LockedMethod method) {
        return clients.computeIfAbsent(
                method.client, name -> beans.getBean(ObservedClients.class).ofJobs("method", name));
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object target = call.getThis();
        LockedMethod locked = target == null ? null : methods.find(call.getMethod(), target.getClass());
        if (locked == null) {
            return call.proceed();
        }
        ObservedClient client = client(locked);
        LockRequest request = locked.request(target, call.getArguments());
        ThreadLocks thread = ThreadLocks.ofThread();
        List<ThreadLocks.Transaction> callerTransactions = activeTransactions();
        List<ThreadLocks.SharedLock> locks = select(new LockSelection(thread, client, locked, request), request);
        if (locks == null) {
            return locked.skipped();
        }
        try (ThreadLocks.Call running =
                thread.begin(client.client, request, locks, locked.onLost, callerTransactions)) {
            try {
                return awaitEnd(call.proceed());
            } finally {
                running.onReturn(activeTransactions());
            }
        }
    }

    private static List<ThreadLocks.Transaction> activeTransactions() {
        return HAS_TRANSACTIONS ? TransactionWatch.active() : List.of();
    }

    /**
     * Obtains the locks of the call. Returns null if the method must be skipped.
     *
     * @throws CancellationException if the thread is interrupted, because most methods do not declare
     *     {@link InterruptedException}
     */
    private static @Nullable List<ThreadLocks.SharedLock> select(LockSelection selection, LockRequest request) {
        try {
            return selection.select();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            CancellationException cancelled =
                    new CancellationException("interrupted while waiting for resource '" + request.resource() + "'");
            cancelled.initCause(e);
            throw cancelled;
        }
    }

    /**
     * Returns the method's result. If the result is a future, this method first waits for it to complete, because the
     * asynchronous work needs the lock until then. The wait ignores interrupts.
     */
    private static @Nullable Object awaitEnd(@Nullable Object result) {
        Object work = result instanceof CompletionStage<?> stage ? stage.toCompletableFuture() : result;
        boolean wasInterrupted = false;
        while (work instanceof Future<?> future && !future.isDone()) {
            try {
                future.get();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            } catch (ExecutionException | CancellationException e) {
                // The caller receives the failure through the returned future.
                break;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return result;
    }
}
