package io.flomd.journal;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import org.jspecify.annotations.Nullable;

/**
 * A wait or a hold that has ended. Times are in microseconds since the epoch.
 *
 * @param name requested name
 * @param client null if it is no longer known
 * @param token fencing token, which links a wait to the hold that followed it; 0 if the request did not wait or was not
 *     granted
 * @param refusal null unless the request was refused
 * @param details the operator's reason for a revocation, or details of a refusal; null if there are none
 */
public record Span(
        Kind kind,
        End end,
        ResourceName name,
        LockMode mode,
        SessionId session,
        @Nullable SessionInfo client,
        Origin origin,
        long fromMicros,
        long untilMicros,
        long token,
        @Nullable Refusal refusal,
        @Nullable String details) {

    public enum Kind {
        WAIT,
        HOLD,
        /**
         * A lock that was kept after its client released it. The span starts at the grant, so it includes the client's
         * hold.
         */
        KEPT,
        /** A lost lock that stayed in place while its holder stopped. The span also starts at the grant. */
        STOPPING
    }

    public enum End {
        GRANTED,
        REFUSED,
        /** The client stopped waiting, or the server restarted the client's request for several locks. */
        WITHDRAWN,
        RELEASED,
        /** The lock belonged to a compound request that never got all its locks, so the client never used it. */
        UNUSED,
        KEPT,
        REVOKED,
        /** The lock reached its maximum hold time. */
        EXPIRED,
        NOT_RENEWED,
        /** The process that held the lease ended without a release. */
        CRASHED,
        DISCONNECTED,
        NODE_LOST
    }

    /**
     * Describes the request that a span belongs to.
     *
     * @param locks number of locks of the request
     * @param isChild whether the lock was acquired under a parent lock
     */
    public record Origin(AcquireOptions options, int locks, boolean isChild) {
        public static final Origin PLAIN = new Origin(AcquireOptions.NONE, 1, false);
    }
}
