package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.HoldRecord.Use;
import io.flomd.client.JobCall;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.LossInterrupt;
import io.flomd.client.ThreadHold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long the {@link Locked} methods and the transactions of a thread use the locks in its
 * {@link io.flomd.client.HoldRecord}, and which transactions may commit. These are all the rules:
 *
 * <ol>
 *   <li>A <i>call</i> uses the locks that cover its names. {@link LockSelection} finds or acquires them.
 *   <li>A <i>transaction</i> uses the locks of each call whose method has run in it. A transaction that is suspended
 *       while the method runs does not use them.
 *   <li>A transaction commits only while its own locks and those of all running calls are held.
 *   <li>The outermost call that uses a lock reports its loss.
 * </ol>
 *
 * <p>Each thread has its own instance, so the class is not thread-safe. It must not use spring-tx, which is optional.
 */
final class ThreadLocks {
    private static final ThreadLocal<@Nullable ThreadLocks> OF_THREAD = new ThreadLocal<>();

    final KeepTimes keepTimes = new KeepTimes();

    /** Running calls, innermost last. */
    private final List<Call> calls = new ArrayList<>(2);

    /** Open transactions that use locks, innermost last. */
    private final List<Transaction> transactions = new ArrayList<>(1);

    /** Locks that a call has taken without a refresh. The set is weak, because an outer call may run indefinitely. */
    private final Set<ThreadHold> unrefreshed = Collections.newSetFromMap(new WeakHashMap<>(2));

    private ThreadLocks() {}

    /** A call of a {@link Locked} method. */
    final class Call implements AutoCloseable {
        final int depth = calls.size();
        final long beginNanos = System.nanoTime();

        /** Whether a lock is new to the thread's calls and transactions, so that what they have read may be stale. */
        private final boolean hasNewLock;

        private final FlomClient client;
        private final LockRequest request;
        private final List<ThreadHold> used;
        private final Locked.OnLost onLost;
        private final List<Transaction> callerTransactions;

        /** The locks that no outer call uses. */
        private final List<ThreadHold> owned;

        /** Locks that carry the keep times of nested calls. */
        private final Set<ThreadHold> adopted = new LinkedHashSet<>();

        /** The transactions that were active when the method started, after Spring had applied the propagation. */
        private List<Transaction> methodTransactions;

        private boolean isInterrupting;
        private boolean hasCommitted;
        private long token;

        private Call(
                FlomClient client,
                LockRequest request,
                List<ThreadHold> used,
                Locked.OnLost onLost,
                List<Transaction> callerTransactions) {
            this.client = client;
            this.request = request;
            this.used = used;
            this.onLost = onLost;
            this.callerTransactions = callerTransactions;
            this.methodTransactions = callerTransactions;
            this.owned =
                    used.stream().filter(lock -> outermostCall(lock) == null).toList();
            this.hasNewLock = owned.stream()
                    .anyMatch(lock -> callerTransactions.stream()
                            .noneMatch(one -> one.uses.contains(new Use<>(lock, request.mode()))));
            used.forEach(lock -> lock.enter(request.mode()));
            this.token = ThreadHold.recordOf(client).token(used);
        }

        /** Whether what the thread has read may be older than one of this call's locks. */
        boolean needsRefresh() {
            return hasNewLock || used.stream().anyMatch(unrefreshed::contains);
        }

        /** Leaves the refresh to each later call that reuses one of this call's locks. */
        void onRefreshSkipped() {
            unrefreshed.addAll(owned);
        }

        boolean isHeld() {
            return used.stream().allMatch(lock -> lock.held().isHeld());
        }

        boolean hasOutlastedHold() {
            return used.stream()
                    .anyMatch(lock -> JobCall.isHoldExpired(lock.held().loss()));
        }

        /** Returns the fencing token. It does not grow after a loss, because it could overtake the next holder's. */
        OptionalLong token() {
            if (used.stream().allMatch(lock -> lock.held().loss() == null)) {
                token = ThreadHold.recordOf(client).token(used);
            }
            return token == 0 ? OptionalLong.empty() : OptionalLong.of(token);
        }

        /** Whether a transaction that may have written has committed during the call. */
        boolean hasCommitted() {
            return hasCommitted;
        }

        /** Whether the whole method ran in a transaction that has committed, and so had its locks throughout. */
        boolean hasCommittedWholly() {
            return methodTransactions.stream().anyMatch(transaction -> transaction.isCommitted);
        }

        boolean runsInCallerTransaction() {
            return !hasCommittedWholly() && methodTransactions.stream().anyMatch(callerTransactions::contains);
        }

        /** Holds a further lock until this call returns. */
        void adopt(ThreadHold lock) {
            lock.enter(lock.request().mode());
            adopted.add(lock);
        }

        /** Begins to interrupt the thread after a loss, if the method asks for that. */
        void start() {
            setInterrupting(true);
        }

        void requireHeld() {
            used.forEach(ThreadHold::requireHeld);
        }

        void onMethodStart(List<Transaction> active) {
            methodTransactions = active;
            active.forEach(this::attachTo);
            requireHeld();
            setInterrupting(true);
        }

        /** Stops interrupting, because an interrupted commit would have an unknown outcome. */
        void onMethodEnd() {
            setInterrupting(false);
        }

        /** Attaches the locks to any transaction that the method has begun and left open. */
        void onReturn(List<Transaction> active) {
            for (Transaction transaction : active) {
                if (methodTransactions.contains(transaction) || !callerTransactions.contains(transaction)) {
                    attachTo(transaction);
                }
            }
        }

        private void attachTo(Transaction transaction) {
            if (transaction.lastCall == null) {
                transactions.add(transaction);
            }
            transaction.lastCall = this;
            for (ThreadHold lock : used) {
                if (transaction.uses.add(new Use<>(lock, request.mode()))) {
                    lock.enter(request.mode());
                }
            }
        }

        private void forget(Transaction transaction) {
            transactions.remove(transaction);
            removeIfEmpty();
        }

        private void setInterrupting(boolean isWanted) {
            if (onLost == Locked.OnLost.INTERRUPT && isWanted != isInterrupting) {
                isInterrupting = isWanted;
                owned.stream()
                        .map(ThreadHold::interrupt)
                        .forEach(isWanted ? LossInterrupt::start : LossInterrupt::stop);
            }
        }

        /**
         * Completes the call and releases the locks that nothing else uses.
         *
         * @throws LockLostException if a lock that no outer call uses was lost
         */
        @Override
        public void close() {
            calls.remove(this);
            keepTimes.add(client, request, beginNanos);
            setInterrupting(false);

            removeIfEmpty();
            List<Runnable> steps = new ArrayList<>();
            used.forEach(lock -> steps.add(() -> lock.leave(request.mode())));
            adopted.forEach(lock -> steps.add(() -> lock.leave(lock.request().mode())));
            owned.forEach(lock -> steps.add(lock::reportLoss));
            runAll(steps);
        }
    }

    /** The locks that a transaction uses. */
    static final class Transaction {
        private final Set<Use<ThreadHold>> uses = new LinkedHashSet<>();
        private @Nullable Call lastCall;
        private boolean isCommitted;

        boolean usesLocks() {
            return !uses.isEmpty();
        }

        /**
         * Checks the locks before a commit.
         *
         * @throws LockLostException if one is lost, so that the transaction must not commit
         */
        void requireHeld() {
            uses.forEach(use -> use.lock().requireHeld());
            requireHeldByCalls();
        }

        void onCommitted() {
            isCommitted = true;
            ofThread().calls.forEach(call -> call.hasCommitted = true);
        }

        /** Completes the transaction and releases the locks that nothing else uses. */
        void end() {
            if (lastCall != null) {
                lastCall.forget(this);
            }
            List<Runnable> steps = new ArrayList<>();
            uses.forEach(use -> steps.add(() -> leave(use)));
            uses.clear();
            runAll(steps);
        }

        private static void leave(Use<ThreadHold> use) {
            try {
                use.lock().leave(use.mode());
            } catch (LockLostException e) {
                // ObservedClient has logged the loss, and requireHeld() has checked the commit.
            }
        }
    }

    /** Returns the current thread's instance, or a new one that {@link #begin} binds to the thread. */
    static ThreadLocks ofThread() {
        ThreadLocks known = OF_THREAD.get();
        return known == null ? new ThreadLocks() : known;
    }

    /** Throws a {@link LockLostException} if a running call of the current thread has lost a lock. */
    static void requireHeldByCalls() {
        ofThread().calls.forEach(Call::requireHeld);
    }

    /** Returns the innermost running call of the current thread, or null if there is none. */
    static @Nullable Call innermostCall() {
        ThreadLocks thread = OF_THREAD.get();
        return thread == null || thread.calls.isEmpty() ? null : thread.calls.get(thread.calls.size() - 1);
    }

    /** Returns the last call whose locks an open transaction still uses, or null if there is none. */
    @Nullable
    Call lastCallInTransaction() {
        return transactions.isEmpty() ? null : transactions.get(transactions.size() - 1).lastCall;
    }

    /** Returns the outermost running call that uses the lock, or null if none does. */
    @Nullable
    Call outermostCall(ThreadHold lock) {
        return calls.stream()
                .filter(call -> call.used.contains(lock) || call.adopted.contains(lock))
                .findFirst()
                .orElse(null);
    }

    /**
     * Registers a call whose locks have been obtained. A loss interrupts nothing until its {@link Call#start}.
     *
     * @param callerTransactions the transactions that are active in the caller
     */
    Call begin(
            FlomClient client,
            LockRequest request,
            List<ThreadHold> used,
            Locked.OnLost onLost,
            List<Transaction> callerTransactions) {
        Call call = new Call(client, request, used, onLost, callerTransactions);
        calls.add(call);
        OF_THREAD.set(this);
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

    private void removeIfEmpty() {
        if (calls.isEmpty() && transactions.isEmpty() && OF_THREAD.get() == this) {
            OF_THREAD.remove();
        }
    }

    /** Runs all steps, and then throws the first exception. */
    private static void runAll(List<Runnable> steps) {
        RuntimeException failure = null;
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (RuntimeException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
