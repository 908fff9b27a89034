package io.flomd.journal;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.AcquireOptions;
import io.flomd.table.Refusal;
import io.flomd.table.SessionId;
import io.flomd.table.SessionInfo;
import org.jspecify.annotations.Nullable;

/**
 * A wait or a hold that has ended. Times are in microseconds since the epoch.
 *
 * @param name requested name
 * @param client null if it is no longer known
 * @param token fencing token of the lock; 0 if the request did not wait for it, or did not get it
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
        /** A lock without a client. The span begins with the grant, so it covers the client's hold. */
        KEPT
    }

    public enum End {
        GRANTED,
        REFUSED,
        /** The client stopped waiting, or its request for several locks began again. */
        WITHDRAWN,
        RELEASED,
        /** The lock was a part of a request that did not have all its locks, so the client never used it. */
        UNUSED,
        KEPT,
        REVOKED,
        /** The lock reached its hold time. */
        EXPIRED,
        NOT_RENEWED,
        NODE_LOST
    }

    /**
     * What the client has asked for.
     *
     * @param locks number of locks of the request
     * @param isChild whether the lock runs under another one
     */
    public record Origin(AcquireOptions options, int locks, boolean isChild) {
        public static final Origin PLAIN = new Origin(AcquireOptions.NONE, 1, false);
    }
}
