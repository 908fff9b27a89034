package io.flomd.spring;

import io.flomd.spring.ThreadLocks.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Reports the commit and the completion of one Spring transaction to {@link ThreadLocks}. */
final class TransactionWatch implements TransactionSynchronization {
    /** The current thread's transactions that {@link #onBegin} has registered, outermost first. */
    private static final ThreadLocal<@Nullable List<TransactionWatch>> OPEN = new ThreadLocal<>();

    private final Transaction transaction = new Transaction();
    private final boolean isReadOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    /** Connections and other resources that the transaction has bound to the thread; empty if they are unknown. */
    private List<Object> resources = List.of();

    private TransactionWatch() {}

    /**
     * Starts to track the transaction that has just begun, and records its bound resources. If a different transaction
     * manager starts a nested transaction, Spring suspends the outer transaction's synchronizations but leaves its
     * resources bound. The resources therefore show whether the thread can still write in the outer transaction.
     */
    static void onBegin() {
        TransactionWatch begun = current(true);
        if (begun == null) {
            return;
        }
        List<TransactionWatch> open = OPEN.get();
        if (open == null) {
            open = new ArrayList<>(2);
            OPEN.set(open);
        }
        List<Object> own = new ArrayList<>(boundResources());
        open.forEach(outer -> own.removeAll(outer.resources));
        if (!open.contains(begun)) {
            begun.resources = own;
            open.add(begun);
        }
    }

    /** Returns the transactions in which the current thread can write. */
    static List<Transaction> active() {
        List<Transaction> active = new ArrayList<>(1);
        TransactionWatch current = current(true);
        if (current != null) {
            active.add(current.transaction);
        }
        List<TransactionWatch> open = OPEN.get();
        if (open != null) {
            for (TransactionWatch other : open) {
                if (other != current && other.resources.stream().anyMatch(boundResources()::contains)) {
                    active.add(other.transaction);
                }
            }
        }
        return active;
    }

    /**
     * Returns the check that the current transaction must pass to commit, or nothing if it depends on no lock. The
     * check throws a {@link io.flomd.client.LockLostException} if a lock is lost.
     */
    static Optional<Runnable> commitCheck() {
        boolean isInCall = ThreadLocks.innermostCall() != null;
        TransactionWatch current = current(isInCall);
        if (!isInCall && (current == null || !current.transaction.usesLocks())) {
            return Optional.empty();
        }
        return Optional.of(current == null ? ThreadLocks::requireHeldByCalls : current.transaction::requireHeld);
    }

    /** Tells the action whether the current transaction has committed, before its locks are released. */
    static void beforeRelease(Consumer<Boolean> action) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public int getOrder() {
                return LOWEST_PRECEDENCE - 1;
            }

            @Override
            public void afterCompletion(int status) {
                action.accept(status == STATUS_COMMITTED);
            }
        });
    }

    private static Collection<Object> boundResources() {
        return TransactionSynchronizationManager.getResourceMap().values();
    }

    private static @Nullable TransactionWatch current(boolean mayRegister) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return null;
        }
        for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof TransactionWatch watch) {
                return watch;
            }
        }
        if (!mayRegister) {
            return null;
        }
        TransactionWatch watch = new TransactionWatch();
        TransactionSynchronizationManager.registerSynchronization(watch);
        return watch;
    }

    /**
     * Checks the locks before the commit. {@link LockedTransactions} does the same, but only for transaction managers
     * that are beans.
     */
    @Override
    public void beforeCommit(boolean readOnly) {
        transaction.requireHeld();
    }

    @Override
    public void afterCompletion(int status) {
        List<TransactionWatch> open = OPEN.get();
        if (open != null && open.remove(this) && open.isEmpty()) {
            OPEN.remove();
        }
        if (status == STATUS_COMMITTED && !isReadOnly) {
            transaction.onCommitted();
        }
        transaction.end();
    }
}
