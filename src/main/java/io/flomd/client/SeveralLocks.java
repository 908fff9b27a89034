package io.flomd.client;

import io.flomd.client.connection.LockHandle;
import io.flomd.client.connection.Losses;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.Refusals;
import io.flomd.client.lease.LeaseLockHandle;
import io.flomd.client.transport.AsyncThreads;
import io.flomd.client.transport.RunAll;
import io.flomd.client.transport.SleepDetector;
import io.flomd.client.transport.Times;
import io.flomd.resource.LockMode;
import io.flomd.resource.RequestNames;
import io.flomd.resource.ResourceName;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.OptionAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Several locks that the client acquires one at a time, always in the same order. This is the fallback for the original
 * FLoM daemon, which has no compound requests, and for requests that are too large for one message.
 *
 * <p>Without a lease, each lock has its own connection, because revoking a lock closes its connection.
 *
 * <p>The hold time and the keep time of a {@linkplain JobLocks#acquire job's request} start when all locks are granted.
 * Only the last lock has the hold time, and the client releases the others when that time and its margin have passed.
 *
 * @param locks the locks in the order of acquisition
 */
record SeveralLocks(List<HeldLock> locks) implements LockHandle {
    /**
     * How many attempts may fail with a deadlock before it is reported. The number is limited because retrying does not
     * help if other locks that the caller holds cause the deadlock.
     */
    static final int MAX_DEADLOCKS = 10;

    /**
     * The maximum number of locks in one compound request. It must equal the server's limit. The value is repeated here
     * because the server's constant is not part of the client library.
     */
    static final int MAX_PARTS = RequestNames.MAX_LOCKS;
    /**
     * Servers accept messages of 4,096 bytes by default. This limit leaves room for the process, lease and trace
     * attributes.
     */
    private static final int MAX_REQUEST_BYTES = 3_000;

    /** Whether the request has too many locks, or names that are too long, to be sent as one compound request. */
    static boolean isOversized(LockRequest request) {
        int parts = request.parts().size();
        if (parts == 1 || parts > MAX_PARTS) {
            return parts > MAX_PARTS;
        }
        OptionAttributes options = request.options(0);
        FlomMessage message = new FlomMessage.LockRequest(
                null, request.resource().bytesAsText(), 0, false, 1, false, 0, false, null, null, null, null, options);
        return MessageWriter.encode(message).length > MAX_REQUEST_BYTES;
    }

    /**
     * Checks that acquiring the locks one at a time preserves the meaning of the request's options, and throws if not.
     *
     * @param unsupported the refusal of a server that does not support compound requests, which is rethrown with an
     *     explanation; null if the request is too large, in which case an {@link IllegalArgumentException} is thrown
     */
    static void requireSafe(LockRequest request, @Nullable LockNotAcquiredException unsupported) {
        String unsafe = request.isCompound() ? unsafeOption(request) : null;
        if (unsafe != null && unsupported != null) {
            throw unsupported.adding("; " + Refusals.UPGRADE
                    + ", because locks cannot safely be taken one by one for a request " + unsafe);
        } else if (unsafe != null) {
            throw new IllegalArgumentException("resource '" + request.resource() + "': a request " + unsafe
                    + " can have at most " + MAX_PARTS + " locks and a size of " + MAX_REQUEST_BYTES + " bytes");
        }
    }

    private static @Nullable String unsafeOption(LockRequest request) {
        if (request.hasParent()) {
            return "under another lock";
        } else if (request.holdMillis() > 0) {
            return "for several locks with a maximum hold time";
        } else if (request.keepMillis() > 0) {
            return "for several locks that are kept";
        }
        return request.group() == null ? null : "for several locks in a group";
    }

    /**
     * Acquires the locks in order, and releases them all if one is refused. Starts over after a deadlock, or if one
     * lock was lost while the others were being acquired.
     */
    static SeveralLocks acquire(LockRequest request, RequestRouter router, Call call) throws InterruptedException {
        List<LockRequest> parts = request.withoutKeepTime().parts();
        int deadlocks = 0;
        while (true) {
            SeveralLocks granted = new SeveralLocks(new ArrayList<>());
            boolean isComplete = false;
            try {
                for (LockRequest part : parts) {
                    granted.locks.add(router.acquireOne(part, call));
                }
                if (granted.locks.stream()
                        .map(HeldLock::loss)
                        .allMatch(loss -> loss == null || Losses.isEndOfHoldTime(loss))) {
                    if (request.keepMillis() > 0) {
                        granted.keepFor(Duration.ofMillis(request.keepMillis()));
                        // A lock that is lost meanwhile is reported by watch().
                        granted.locks.forEach(lock -> lock.handle.awaitRecorded());
                    }
                    isComplete = true;
                    granted.locks.forEach(lock -> lock.isProvisional = false);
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
    public boolean isTrusted(SleepDetector sleep) {
        return locks.stream().allMatch(HeldLock::isHeld);
    }

    @Override
    public @Nullable Long stopByNanos() {
        return locks.stream()
                .map(lock -> lock.handle.stopByNanos())
                .filter(Objects::nonNull)
                .reduce(Times::earlier)
                .orElse(null);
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
        return new LockLoss(loss.kind(), Losses.ofPart(part.resource(), loss.detail()));
    }

    @Override
    public void release(boolean rollback) {
        List<Runnable> calls = new ArrayList<>();
        locks.forEach(lock -> calls.add(rollback ? lock::releaseAfterFailure : lock::release));
        RunAll.run(calls);
    }

    @Override
    public boolean extend(Duration time, Duration limit) {
        return last().extend(time, limit);
    }

    @Override
    public void keepFor(Duration time) {
        locks.forEach(lock -> lock.keepFor(time));
    }

    @Override
    public void downgrade(Set<ResourceName> names, LockMode mode, Duration limit) {
        locks.stream().filter(lock -> names.contains(lock.resource())).forEach(lock -> lock.downgrade(mode));
    }

    @Override
    public void watch(HeldLock whole) {
        for (HeldLock lock : locks) {
            lock.onLost(loss -> {
                whole.onLoss(lossWith(lock, loss));
                if (Losses.isEndOfHoldTime(loss) && lock.handle instanceof LeaseLockHandle own) {
                    CompletableFuture.delayedExecutor(own.holdMarginMillis(), TimeUnit.MILLISECONDS, AsyncThreads::run)
                            .execute(this::drop);
                }
            });
        }
    }

    /** Releases all locks that are still held, ignoring failures. */
    @Override
    public void drop() {
        for (HeldLock lock : locks) {
            try {
                lock.release();
            } catch (FlomException lostAnyway) {
                // The server releases this lock when it notices the disconnect. Continue with the others.
            }
        }
    }
}
