package io.flomd.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Several locks that are granted, released and lost together.
 *
 * @param locks in the order in which they were acquired
 */
record SeveralLocks(List<HeldLock> locks) implements LockHandle {
    /** Maximum number of attempts that end in a deadlock, because the client may have caused it by other locks. */
    static final int MAX_DEADLOCKS = 10;

    /**
     * Acquires the locks one after the other. Releases all if one is refused, and begins again if that ends a deadlock
     * or one was lost meanwhile.
     */
    static SeveralLocks acquire(List<LockRequest> parts, FlomClient client, Call call) throws InterruptedException {
        int deadlocks = 0;
        while (true) {
            SeveralLocks granted = new SeveralLocks(new ArrayList<>());
            boolean isComplete = false;
            try {
                for (LockRequest part : parts) {
                    granted.locks.add(client.acquireOne(part, call));
                }
                isComplete = granted.locks.stream().allMatch(lock -> lock.loss() == null);
                if (isComplete) {
                    return granted;
                }
            } catch (DeadlockException e) {
                deadlocks++;
                if (granted.locks.isEmpty() || deadlocks == MAX_DEADLOCKS) {
                    throw e;
                }
            } finally {
                if (!isComplete) {
                    granted.drop();
                }
            }
        }
    }

    private HeldLock last() {
        return locks.get(locks.size() - 1);
    }

    @Override
    public String server() {
        return last().server();
    }

    @Override
    public boolean isConfirmedSince(long momentNanos) {
        return locks.stream().allMatch(HeldLock::isHeld);
    }

    @Override
    public @Nullable LockLoss noticedLoss() {
        for (HeldLock lock : locks) {
            LockLoss loss = lock.loss();
            if (loss != null) {
                return lossWith(lock, loss);
            }
        }
        return null;
    }

    private static LockLoss lossWith(HeldLock part, LockLoss loss) {
        return new LockLoss(loss.kind(), "with resource '" + part.resource() + "': " + loss.detail());
    }

    @Override
    public void release(boolean rollback) {
        List<Runnable> calls = new ArrayList<>();
        locks.forEach(lock -> calls.add(rollback ? lock::releaseAfterFailure : lock::release));
        RunAll.run(calls);
    }

    /** Extends the only lock that ends by itself, and all others with it. */
    @Override
    public boolean extend(Duration time, Duration limit) {
        return last().extend(time, limit);
    }

    @Override
    public void keepFor(Duration time) {
        locks.forEach(lock -> lock.keepFor(time));
    }

    @Override
    public void watch(HeldLock whole) {
        for (HeldLock lock : locks) {
            lock.onLost(loss -> whole.onLoss(lossWith(lock, loss)));
        }
    }

    /** Releases the locks that are left. */
    @Override
    public void drop() {
        for (HeldLock lock : locks) {
            try {
                lock.release();
            } catch (FlomException lostAnyway) {
                // The server frees the lock when it notices the end of the connection. The others must follow.
            }
        }
    }
}
