package io.flomd.client;

import io.flomd.client.connection.LockAcquirer;
import io.flomd.client.connection.LockHandle;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.OutageLimit;
import io.flomd.client.failover.Refusals;
import io.flomd.client.lease.LeaseDriver;
import io.flomd.client.lease.LeaseLockHandle;
import io.flomd.client.lease.LeaseSession;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Chooses how a request is acquired, and registers the granted lock with the client. A request goes through
 * {@link LockAcquirer}, or through the {@link LeaseSession} if the client has a lease. A compound request falls back to
 * {@link SeveralLocks} if the server cannot grant it in one step. Thread-safe.
 */
final class RequestRouter {
    private final FlomClient client;
    private final ClientObserver observer;
    private final LockAcquirer acquirer;
    private final HeldLocks held;
    private final OutageLimit limit;

    RequestRouter(FlomClient client, ClientObserver observer, LockAcquirer acquirer, HeldLocks held) {
        this.client = client;
        this.observer = observer;
        this.acquirer = acquirer;
        this.held = held;
        this.limit = client.calls.outageLimit;
    }

    CompletableFuture<HeldLock> acquireAsync(LockRequest request) {
        requireLeaseIfNeeded(request);
        if (request.isOwnedByThread()) {
            throw new IllegalArgumentException("resource '" + request.resource()
                    + "': a lock that is acquired asynchronously cannot be owned by a thread");
        }
        Call call = Call.begin(client.settings(), true);
        LeaseDriver lease = client.leases.current();
        if (lease == null || SeveralLocks.isOversized(request)) {
            return AsyncLocks.onThread(() -> acquire(request, call));
        }
        Call admitted;
        try {
            admitted = limit.enter(request, call);
        } catch (FlomException outage) {
            return CompletableFuture.failedFuture(outage);
        }
        CompletableFuture<HeldLock> lock;
        try {
            LeaseLockHandle acquisition = new LeaseLockHandle(lease, request, admitted, null);
            lock = AsyncLocks.of(acquisition, grant -> hold(request, false, grant));
            CompletableFuture<Void> _ = acquisition.decision.thenRun(
                    () -> limit.leave(request, call, acquisition.failure(), System.nanoTime()));
        } catch (RuntimeException | Error e) {
            limit.leave(request, call, e, System.nanoTime());
            throw e;
        }
        return lock;
    }

    HeldLock acquire(LockRequest request, Call call) throws InterruptedException {
        return acquire(request, call, false);
    }

    private HeldLock acquire(LockRequest request, Call call, boolean isForJob) throws InterruptedException {
        requireLeaseIfNeeded(request);
        requireNoDeadlockInThread(request);
        boolean isOversized = SeveralLocks.isOversized(request);
        if (isOversized && !isForJob) {
            return acquireOneByOne(request, call, null);
        }
        try {
            return isOversized ? acquireSeveral(request, call) : acquireOne(request, call);
        } catch (LockNotAcquiredException e) {
            if (e.scope() != Refusals.Scope.UNSUPPORTED) {
                throw e;
            }
            return acquireOneByOne(request, call, e);
        }
    }

    /** Implements {@link JobLocks#acquire}. */
    HeldLock acquireForJob(LockRequest request, Call call) throws InterruptedException {
        return acquire(request, call, true);
    }

    private void requireNoDeadlockInThread(LockRequest request) {
        for (LockRequest part : request.parts()) {
            boolean mayDeadlock = part.isOwnedByThread() && part.mayWait() && !part.hasParent();
            HeldLock blocker = mayDeadlock ? held.blockerInThread(part) : null;
            if (blocker != null && blocker.isHeld()) {
                throw new DeadlockException(part.resource(), blocker);
            }
        }
    }

    /**
     * Acquires the locks of a compound request with one plain request each, if that is safe.
     *
     * @param unsupported the refusal of a server that does not support compound requests, or null if the request is too
     *     large
     */
    private HeldLock acquireOneByOne(LockRequest request, Call call, @Nullable LockNotAcquiredException unsupported)
            throws InterruptedException {
        if (unsupported != null && request.hasOnlyOptionalParents()) {
            // The server does not support parent locks, but they are optional here, so try without them. If the lock is
            // free, it does not conflict with the parents and does not need them.
            try {
                return acquire(request.withoutParents().notWaiting(), call);
            } catch (LockNotAcquiredException e) {
                if (e.reason() != LockNotAcquiredException.Reason.BUSY) {
                    throw e;
                }
            }
        }
        SeveralLocks.requireSafe(request.withoutBeside(), unsupported);
        LockRequest plain = request.withoutBeside();
        requireNoDeadlockInThread(plain);
        if (!plain.isCompound()) {
            return acquireOne(plain, call);
        }
        return acquireSeveral(plain, call);
    }

    private HeldLock acquireSeveral(LockRequest request, Call call) throws InterruptedException {
        SeveralLocks several = SeveralLocks.acquire(request, this, call.forSeveralLocks());
        return hold(new HeldLock(client, several, request), several);
    }

    HeldLock acquireOne(LockRequest request, Call call) throws InterruptedException {
        Call admitted = limit.enter(request, call);
        FlomException failure = null;
        try {
            return acquireAdmitted(request, admitted);
        } catch (FlomException e) {
            failure = e;
            String advice = limit.advice(request, call, e);
            throw advice == null ? e : e.copy(advice);
        } finally {
            limit.leave(request, call, failure, System.nanoTime());
        }
    }

    private HeldLock acquireAdmitted(LockRequest request, Call call) throws InterruptedException {
        LeaseDriver lease = client.leases.current();
        try {
            return hold(
                    request,
                    call.isForSeveralLocks(),
                    lease == null
                            ? acquirer.acquire(request, call)
                            : new LeaseLockHandle(lease, request, call, null).await(observer));
        } catch (LockNotAcquiredException e) {
            boolean isOwn = e.reason() == LockNotAcquiredException.Reason.TIMEOUT
                    && request.parts().stream().anyMatch(part -> !part.hasParent() && held.overlap(part.resource()));
            throw isOwn ? e.heldByThisClient() : e;
        }
    }

    HeldLock hold(LockRequest request, boolean isProvisional, LockAcquirer.Grant grant) {
        HeldLock lock;
        try {
            lock = new HeldLock(client, grant.handle(), request, grant.answer());
        } catch (FlomException e) {
            grant.handle().drop();
            throw e;
        }
        lock.isProvisional = isProvisional;
        return hold(lock, grant.handle());
    }

    private HeldLock hold(HeldLock lock, LockHandle handle) {
        if (!held.add(lock)) {
            handle.drop();
            throw Refusals.clientClosed();
        }
        handle.watch(lock);
        return lock;
    }

    private void requireLeaseIfNeeded(LockRequest request) {
        if (request.needsLease() && client.leases.current() == null) {
            throw new IllegalArgumentException("resource '" + request.resource()
                    + "': a hold time or keep time requires a client with a lease (ClientSettings.Builder.lease)");
        }
    }
}
