package io.flomd.table.model;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An output of the {@link io.flomd.table.LockTable}, for clients and observers. */
public sealed interface LockEffect {
    @Nullable
    ResourceName resource();

    default @Nullable SessionId session() {
        return null;
    }

    /**
     * Returns this effect if it must be delivered to a session, otherwise null. Use this instead of {@code instanceof
     * SessionEffect}, which scales badly: up to JDK 22, threads contend for one type-check cache entry per class.
     */
    default @Nullable SessionEffect addressed() {
        return null;
    }

    /** An effect that is sent to one session. */
    sealed interface SessionEffect extends LockEffect {
        @Override
        SessionId session();

        void deliverTo(SessionHandler handler);

        @Override
        default @Nullable SessionEffect addressed() {
            return this;
        }
    }

    /**
     * The session has received the lock.
     *
     * @param request number of the {@link LockCommand.Acquire}
     * @param mode mode of the lock; EX for types without modes
     * @param quantity units of a numeric resource, else 0
     * @param element element of a set, value of a sequence or time of a timestamp, else null
     * @param token fencing token, greater than those of all earlier grants
     * @param immediate whether this is the direct reply to the command; false if the request has waited
     * @param waitedMicros time from the request to the grant
     */
    record Granted(
            SessionId session,
            long request,
            ResourceName resource,
            LockMode mode,
            int quantity,
            @Nullable String element,
            long token,
            boolean immediate,
            long waitedMicros)
            implements SessionEffect {
        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onGranted(this);
        }
    }

    /**
     * A {@linkplain Compound compound} request has all its locks, or a connection has downgraded its locks.
     *
     * @param locks the locks in the order of the request's parts
     * @param immediate whether this is the direct reply to the command; false if the request has waited
     */
    record AllGranted(SessionId session, long request, List<LeasedLock> locks, boolean immediate)
            implements SessionEffect {
        @Override
        public ResourceName resource() {
            return locks.get(0).name();
        }

        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onAllGranted(this);
        }
    }

    /**
     * A compound request has lost a lock or its parent. The other locks of the request stay held until the client
     * releases the request.
     *
     * @param loss {@link LeaseStatus#REVOKED} or {@link LeaseStatus#PARENT_ENDED}
     * @param reason human-readable details
     */
    record Lost(SessionId session, long request, ResourceName resource, LeaseStatus loss, String reason)
            implements SessionEffect {
        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onLost(this);
        }
    }

    /** An effect on one lock of a compound request. Observers receive it, but the client does not. */
    record OfPart(LockEffect effect) implements LockEffect {
        @Override
        public @Nullable ResourceName resource() {
            return effect.resource();
        }
    }

    /** A held lock has a weaker mode now. Only observers receive this effect. */
    record Downgraded(SessionId session, long request, ResourceName resource, LockMode from, LockMode mode)
            implements LockEffect {}

    /**
     * The request is queued.
     *
     * @param immediate false if the request has waited for the creation of the resource
     * @param holder client that blocks the request ({@code Resource#blockingHolder}) or has replaced it, or null
     */
    record Enqueued(
            SessionId session,
            long request,
            ResourceName resource,
            LockMode mode,
            boolean immediate,
            @Nullable SessionInfo holder)
            implements SessionEffect {
        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onEnqueued(this);
        }
    }

    /** The request waits until another client creates the resource. */
    record AwaitsCreation(SessionId session, long request, ResourceName resource, LockMode mode)
            implements SessionEffect {
        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onAwaitsCreation(this);
        }
    }

    /**
     * The request was refused.
     *
     * @param immediate false if the request has waited
     * @param holder client that blocks the request ({@code Resource#blockingHolder}) or has replaced it, or null
     * @param reason human-readable details, or null
     */
    record Refused(
            SessionId session,
            long request,
            ResourceName resource,
            LockMode mode,
            Refusal refusal,
            boolean immediate,
            @Nullable SessionInfo holder,
            @Nullable String reason)
            implements SessionEffect {
        /** Creates a refusal without holder and details. */
        public Refused(
                SessionId session,
                long request,
                ResourceName resource,
                LockMode mode,
                Refusal refusal,
                boolean immediate) {
            this(session, request, resource, mode, refusal, immediate, null, null);
        }

        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onRefused(this);
        }
    }

    /**
     * An operator revoked the lock. A {@link Released} or {@link Kept} effect follows. If the request was still
     * waiting, the table emits {@link Refused} instead of this effect.
     */
    record Revoked(SessionId session, long request, ResourceName resource, LockMode mode, String reason)
            implements SessionEffect {
        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onRevoked(this);
        }
    }

    /**
     * The session has ended. Its locks have already been released, and this is always the last effect for the session.
     *
     * @param resource the resource named in the protocol violation that closed the session, or null
     * @param reason the operator's reason, or null
     */
    record SessionEnded(
            SessionId session,
            SessionEnd end,
            @Nullable ResourceName resource,
            @Nullable String reason) implements SessionEffect {
        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onSessionEnded(this);
        }
    }

    /**
     * The only reply to a {@link LeaseCommand}: the state of a lease or of one of its requests.
     *
     * @param request number of the request; 0 for the lease
     * @param lock lock that the request holds or waits for, or null
     * @param leftMicros time until the lease expires, the wait times out, the lock ends or a kept lock is free; 0 if
     *     there is no such deadline
     * @param parts all locks of a compound request, starting with {@code lock}; empty for a plain request
     */
    record LeaseReply(
            SessionId session,
            long request,
            LeaseStatus status,
            @Nullable LeasedLock lock,
            @Nullable Refusal refusal,
            long leftMicros,
            List<LeasedLock> parts)
            implements SessionEffect {

        /** Creates a reply about a lease or a plain request. */
        public LeaseReply(
                SessionId session,
                long request,
                LeaseStatus status,
                @Nullable LeasedLock lock,
                @Nullable Refusal refusal,
                long leftMicros) {
            this(session, request, status, lock, refusal, leftMicros, List.of());
        }

        /** Returns all locks that the request holds or waits for. */
        public List<LeasedLock> locks() {
            return lock == null || !parts.isEmpty() ? parts : List.of(lock);
        }

        @Override
        public @Nullable ResourceName resource() {
            return lock == null ? null : lock.name();
        }

        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onLeaseReply(this);
        }
    }

    /** A lock of a lease has reached its maximum hold time. {@link Released} follows. */
    record Expired(SessionId session, long request, ResourceName resource, LockMode mode) implements SessionEffect {
        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onExpired(this);
        }
    }

    /**
     * The session no longer has the lock, but the lock stays in place until its keep time has passed, its children have
     * finished or its holder has stopped. It has moved to an internal session.
     *
     * @param keeper the new session
     * @param heldMicros time for which the lease held the lock
     * @param leftMicros time until the lock is free; 0 if it is kept until its child locks are released
     * @param isStopping whether the lock has ended without its release, and is kept for its holder's stop time
     */
    record Kept(
            SessionId session,
            long request,
            ResourceName resource,
            LockMode mode,
            SessionId keeper,
            long heldMicros,
            long leftMicros,
            boolean isStopping)
            implements SessionEffect {
        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onKept(this);
        }
    }

    /** The session keeps its locks for the grace time, although its server stops. */
    record Promised(SessionId session, long promise, long graceMicros) implements SessionEffect {
        @Override
        public @Nullable ResourceName resource() {
            return null;
        }

        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onPromised(this);
        }
    }

    /** The answer to {@link LockCommand.Resume}. The refusal is null if the session was resumed. */
    record Resumed(SessionId session, @Nullable String refusal) implements SessionEffect {
        @Override
        public @Nullable ResourceName resource() {
            return null;
        }

        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onResumed(this);
        }
    }

    /**
     * A lock was released, or its session ended. Only observers receive this effect.
     *
     * @param isProvisional whether the lock belonged to a compound request that never got all its locks, so that no
     *     client knew of it
     */
    record Released(
            SessionId session,
            long request,
            ResourceName resource,
            LockMode mode,
            int quantity,
            long heldMicros,
            boolean isProvisional)
            implements LockEffect {}

    /**
     * A waiting request was cancelled, or its session ended. Observers receive this effect. Leases receive it too,
     * because another connection of the lease may be waiting for the outcome.
     */
    record WaitEnded(SessionId session, long request, ResourceName resource, LockMode mode, long waitedMicros)
            implements SessionEffect {
        @Override
        public @Nullable SessionEffect addressed() {
            return session.isLease() ? this : null;
        }

        @Override
        public void deliverTo(SessionHandler handler) {
            handler.onWaitEnded(this);
        }
    }

    /** A resource was created. A hierarchical one is named by its first level, for example {@code /a}. */
    record ResourceCreated(ResourceName resource) implements LockEffect {}

    /** An unused resource was removed after its lifespan. */
    record ResourceRemoved(ResourceName resource) implements LockEffect {}

    interface SessionHandler {
        void onGranted(Granted effect);

        void onAllGranted(AllGranted effect);

        void onLost(Lost effect);

        void onEnqueued(Enqueued effect);

        void onAwaitsCreation(AwaitsCreation effect);

        void onRefused(Refused effect);

        void onRevoked(Revoked effect);

        void onSessionEnded(SessionEnded effect);

        void onLeaseReply(LeaseReply effect);

        void onExpired(Expired effect);

        void onKept(Kept effect);

        void onPromised(Promised effect);

        /** Only the session of a connection is resumed. */
        default void onResumed(Resumed effect) {}

        /**
         * Does nothing by default, because the client that cancelled the request learns the outcome from its own reply.
         */
        default void onWaitEnded(WaitEnded effect) {}
    }
}
