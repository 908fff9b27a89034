package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a thread holds the locks of {@link Locked} methods, and which of its transactions may commit. These
 * are all the rules:
 *
 * <ol>
 *   <li>A <i>call</i> uses the locks that cover its names. {@link LockSelection} finds or acquires them.
 *   <li>A <i>transaction</i> uses the locks of each call whose method has run in it. A transaction that is suspended
 *       while the method runs does not use them.
 *   <li>A lock is released when the last call and the last transaction that use it have completed. A lost lock is
 *       released as soon as the last call that uses it has completed, because the transactions that use it can no
 *       longer commit.
 *   <li>A transaction commits only while its own locks and those of all running calls are held.
 * </ol>
 *
 * <p>Each thread has its own instance, so the class is not thread-safe. It must not use spring-tx, which is optional.
 */
final class ThreadLocks {
    private static final ThreadLocal<@Nullable ThreadLocks> OF_THREAD = new ThreadLocal<>();

    /** Locks that a call or a transaction uses, oldest first. */
    final List<SharedLock> locks = new ArrayList<>(2);

    final KeepTimes keepTimes = new KeepTimes();
    /** Running calls, innermost last. */
    private final List<Call> calls = new ArrayList<>(2);

    private ThreadLocks() {}

    /** A held lock, with the call and the number of transactions that use it. */
    static final class SharedLock {
        final ObservedLock observed;
        /** Whether the lock has a maximum hold time. */
        final boolean hasHoldTime;
        /** The outermost running call that uses the lock, or null if only transactions use it. */
        @Nullable
        Call call;

        private final ThreadLocks thread;
        private int transactions;

        SharedLock(ThreadLocks thread, ObservedLock observed, boolean hasHoldTime) {
            this.thread = thread;
            this.observed = observed;
            this.hasHoldTime = hasHoldTime;
        }

        HeldLock held() {
            return observed.held();
        }
    }

    /** A running call of a {@link Locked} method. */
    final class Call implements AutoCloseable {
        final int depth = calls.size();
        private final List<SharedLock> used;
        /** The locks that this call is responsible for releasing, because no outer call uses them. */
        private final List<SharedLock> owned = new ArrayList<>(2);
        /** Transactions of the caller that were suspended while the method ran. */
        private final List<Transaction> suspended = new ArrayList<>(0);

        private final List<Transaction> callerTransactions;

        private final FlomClient client;
        private final LockRequest request;
        private final long beginNanos = System.nanoTime();

        private Call(
                FlomClient client, LockRequest request, List<SharedLock> used, List<Transaction> callerTransactions) {
            this.client = client;
            this.request = request;
            this.used = used;
            this.callerTransactions = callerTransactions;
        }

        List<SharedLock> used() {
            return used;
        }

        /** Makes this call responsible for the lock, which is then held at least until the call returns. */
        void own(SharedLock lock) {
            lock.call = this;
            owned.add(lock);
        }

        /**
         * Attaches the call's locks to the transactions that are active when the method starts, after Spring has
         * applied the propagation.
         */
        void onMethodStart(List<Transaction> active) {
            suspended.clear();
            callerTransactions.stream().filter(one -> !active.contains(one)).forEach(suspended::add);
            active.forEach(transaction -> transaction.use(used));
        }

        /**
         * Attaches the call's locks to the transactions that are active when the method returns, because the method may
         * have begun a transaction and left it open.
         */
        void onReturn(List<Transaction> active) {
            for (Transaction transaction : active) {
                if (!suspended.contains(transaction)) {
                    transaction.use(used);
                }
            }
        }

        /**
         * Completes the call and releases the locks that nothing else uses.
         *
         * @throws LockLostException if a lock that this call owns was lost. Outer calls report the loss of their own
         *     locks
         */
        @Override
        public void close() {
            calls.remove(this);
            keepTimes.add(client, request, beginNanos);
            RuntimeException failure = null;
            for (SharedLock lock : owned) {
                lock.call = null;
                lock.observed.stopInterrupting();
                try {
                    releaseIfUnused(lock);
                } catch (RuntimeException e) {
                    failure = first(failure, e);
                }
            }
            removeIfEmpty();
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** The locks that a transaction uses. */
    static final class Transaction {
        private final Set<SharedLock> used = new LinkedHashSet<>();

        private void use(List<SharedLock> locks) {
            for (SharedLock lock : locks) {
                if (used.add(lock)) {
                    lock.transactions++;
                }
            }
        }

        /**
         * Checks the locks before a commit.
         *
         * @throws LockLostException if one is lost, so that the transaction must not commit
         */
        void requireHeld() {
            used.forEach(lock -> lock.observed.requireHeld());
            requireHeldByCalls();
        }

        /** Completes the transaction and releases the locks that no call or other transaction uses. */
        void end() {
            RuntimeException failure = null;
            for (SharedLock lock : used) {
                lock.transactions--;
                try {
                    lock.thread.releaseIfUnused(lock);
                } catch (RuntimeException e) {
                    // Ignore a loss here: ObservedClient has logged it, and requireHeld() has already checked the
                    // commit.
                    failure = e instanceof LockLostException ? failure : first(failure, e);
                }
                lock.thread.removeIfEmpty();
            }
            used.clear();
            if (failure != null) {
                throw failure;
            }
        }
    }

    /**
     * Returns the current thread's instance. If the thread has none, returns a new instance, which is bound to the
     * thread only when {@link #begin} is called.
     */
    static ThreadLocks ofThread() {
        ThreadLocks known = OF_THREAD.get();
        return known == null ? new ThreadLocks() : known;
    }

    /**
     * Checks the locks of all running calls of the current thread.
     *
     * @throws LockLostException if one of them is lost
     */
    static void requireHeldByCalls() {
        ThreadLocks thread = OF_THREAD.get();
        if (thread != null) {
            thread.calls.forEach(call -> call.used.forEach(lock -> lock.observed.requireHeld()));
        }
    }

    /** Returns the innermost running call of the current thread, or null if there is none. */
    static @Nullable Call innermostCall() {
        ThreadLocks thread = OF_THREAD.get();
        return thread == null || thread.calls.isEmpty() ? null : thread.calls.get(thread.calls.size() - 1);
    }

    /**
     * Registers a call whose locks have been obtained.
     *
     * @param callerTransactions the transactions that are active in the caller
     */
    Call begin(
            FlomClient client,
            LockRequest request,
            List<SharedLock> used,
            Locked.OnLost onLost,
            List<Transaction> callerTransactions) {
        Call call = new Call(client, request, used, callerTransactions);
        calls.add(call);
        OF_THREAD.set(this);
        for (SharedLock lock : used) {
            if (lock.call == null) {
                call.own(lock);
                if (onLost == Locked.OnLost.INTERRUPT) {
                    lock.observed.interruptHolderOnLoss();
                }
            }
        }
        return call;
    }

    /** Whether a running call has already requested a name and mode that cover this single-lock request. */
    boolean isWithinCall(FlomClient client, LockRequest part) {
        return calls.stream()
                .filter(call -> call.client == client)
                .flatMap(call -> call.request.parts().stream())
                .anyMatch(outer -> part.resource().isSameOrBelow(outer.resource())
                        && outer.mode().covers(part.mode()));
    }

    private void releaseIfUnused(SharedLock lock) {
        if (lock.call != null) {
            return;
        } else if (lock.transactions == 0) {
            locks.remove(lock);
        }
        if (lock.transactions == 0 || lock.held().loss() != null) {
            lock.observed.release();
        }
    }

    private void removeIfEmpty() {
        if (calls.isEmpty() && locks.isEmpty() && OF_THREAD.get() == this) {
            OF_THREAD.remove();
        }
    }

    private static RuntimeException first(@Nullable RuntimeException known, RuntimeException next) {
        if (known == null) {
            return next;
        }
        known.addSuppressed(next);
        return known;
    }
}
