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
 * Decides how long a thread holds the locks of {@link Locked} methods, and which transactions may commit. All rules for
 * that are here:
 *
 * <ol>
 *   <li>A <i>call</i> uses the locks that cover its names. {@link LockSelection} finds or acquires them.
 *   <li>A <i>transaction</i> uses the locks of each call whose method has run in it. A transaction that is suspended
 *       while the method runs does not use them.
 *   <li>A lock is released when its last call and its last transaction have ended. A lost lock is released with its
 *       last call, because none of its transactions can commit.
 *   <li>A transaction commits only while its own locks and those of all running calls are held.
 * </ol>
 *
 * <p>Not thread-safe: each thread has its own instance. Uses no class of spring-tx, which is optional.
 */
final class ThreadLocks {
    private static final ThreadLocal<@Nullable ThreadLocks> OF_THREAD = new ThreadLocal<>();

    /** Locks that a call or a transaction uses, oldest first. */
    final List<SharedLock> locks = new ArrayList<>(2);

    final KeepTimes keepTimes = new KeepTimes();
    /** Running calls, innermost last. */
    private final List<Call> calls = new ArrayList<>(2);

    private ThreadLocks() {}

    /** A lock with its users. */
    static final class SharedLock {
        final ObservedLock observed;
        /** Whether the lock has a maximum hold time. */
        final boolean isLimited;
        /** The outermost running call that uses the lock; null if only transactions do. */
        @Nullable
        Call call;

        private final ThreadLocks thread;
        private int transactions;

        SharedLock(ThreadLocks thread, ObservedLock observed, boolean isLimited) {
            this.thread = thread;
            this.observed = observed;
            this.isLimited = isLimited;
        }

        HeldLock held() {
            return observed.held();
        }
    }

    /** A running call of a {@link Locked} method. */
    final class Call implements AutoCloseable {
        final int depth = calls.size();
        private final List<SharedLock> used;
        /** Locks that no outer call uses. */
        private final List<SharedLock> owned = new ArrayList<>(2);
        /** Transactions of the caller that were suspended while the method ran. */
        private final List<Transaction> suspended = new ArrayList<>(0);

        private final List<Transaction> ofCaller;

        private final FlomClient client;
        private final LockRequest request;
        private final long beginNanos = System.nanoTime();

        private Call(FlomClient client, LockRequest request, List<SharedLock> used, List<Transaction> ofCaller) {
            this.client = client;
            this.request = request;
            this.used = used;
            this.ofCaller = ofCaller;
        }

        List<SharedLock> used() {
            return used;
        }

        /** Holds the lock at least until this call ends. */
        void own(SharedLock lock) {
            lock.call = this;
            owned.add(lock);
        }

        /** Records the transactions in which the method itself begins, after Spring has applied its propagation. */
        void onMethodStart(List<Transaction> active) {
            suspended.clear();
            ofCaller.stream().filter(one -> !active.contains(one)).forEach(suspended::add);
            active.forEach(transaction -> transaction.use(used));
        }

        /** Records the transactions that go on after the method, which may have begun one without ending it. */
        void onReturn(List<Transaction> active) {
            for (Transaction transaction : active) {
                if (!suspended.contains(transaction)) {
                    transaction.use(used);
                }
            }
        }

        /** @throws LockLostException if a lock was lost that no outer call uses, and so would report */
        @Override
        public void close() {
            calls.remove(this);
            keepTimes.add(client, request, beginNanos);
            RuntimeException failure = null;
            for (SharedLock lock : owned) {
                lock.call = null;
                lock.observed.endInterrupts();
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

        /** @throws LockLostException if the transaction must not commit */
        void requireHeld() {
            used.forEach(lock -> lock.observed.requireHeld());
            requireHeldByCalls();
        }

        /** Releases the locks that have no other user. */
        void end() {
            RuntimeException failure = null;
            for (SharedLock lock : used) {
                lock.transactions--;
                try {
                    lock.thread.releaseIfUnused(lock);
                } catch (RuntimeException e) {
                    // ObservedClient has logged a loss, and requireHeld() prevents a commit without the lock.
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

    /** Returns the locks of the current thread, or a new instance that becomes them with its first call. */
    static ThreadLocks ofThread() {
        ThreadLocks known = OF_THREAD.get();
        return known == null ? new ThreadLocks() : known;
    }

    /** @throws LockLostException if a running call of the current thread has lost a lock */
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
     * Begins a call.
     *
     * @param ofCaller transactions in which the caller works
     */
    Call begin(
            FlomClient client,
            LockRequest request,
            List<SharedLock> used,
            Locked.OnLost onLost,
            List<Transaction> ofCaller) {
        Call call = new Call(client, request, used, ofCaller);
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

    /** Whether a running call has asked for all that this request for one lock asks for. */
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
