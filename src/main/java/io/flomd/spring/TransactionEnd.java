package io.flomd.spring;

import io.flomd.client.LockLostException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Releases the lock of a {@link Locked} method at the end of the caller's transaction, so that the next holder sees its
 * changes. Rolls the transaction back if the lock is lost.
 */
final class TransactionEnd implements TransactionSynchronization {
    private final ObservedLock lock;

    private TransactionEnd(ObservedLock lock) {
        this.lock = lock;
    }

    /** Releases the lock with the current transaction. Returns false if there is none or the lock is lost. */
    static boolean releasesLater(ObservedLock lock) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || lock.held().loss() != null) {
            return false;
        }
        LockedScope.keep(lock);
        TransactionSynchronizationManager.registerSynchronization(new TransactionEnd(lock));
        return true;
    }

    /**
     * Checks the lock also for a transaction manager that is no bean, which {@link LockedTransactions} does not know.
     *
     * @throws LockLostException if the lock was lost, to prevent the commit
     */
    @Override
    public void beforeCommit(boolean readOnly) {
        lock.requireHeld();
    }

    @Override
    public void afterCompletion(int status) {
        LockedScope.drop(lock);
        try {
            lock.release();
        } catch (LockLostException e) {
            // ObservedClient has logged the loss, and beforeCommit() prevents a commit without the lock.
            return;
        }
    }
}
