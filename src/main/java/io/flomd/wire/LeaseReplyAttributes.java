package io.flomd.wire;

import org.jspecify.annotations.Nullable;

/**
 * State of a lease or of one of its requests, in a server's answer.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param state one word
 * @param request number of the request; 0 for the lease
 * @param leftMillis remaining time of the lease or lock; 0 if it does not end by itself
 * @param reason reason for the state, as text for users; null if there is none
 * @param promise the number of the session's outstanding promise, or 0. With {@link #SESSION}, 1 asks for the client's
 *     boot
 * @param secret the secret with which a connection resumes its session, or null
 * @param isTemporary whether the answer comes from a server that {@code flom} has started, and that therefore knows
 *     nothing about the sessions of a permanent one
 */
public record LeaseReplyAttributes(
        String state,
        long request,
        long leftMillis,
        @Nullable String reason,
        long promise,
        @Nullable String secret,
        boolean isTemporary) {
    /** Refused because the server is shutting down. Also sent to connections without a lease. */
    public static final String RETIRED = "retired";
    /** Refused because the request was the latest one in a deadlock cycle. Also sent to connections without a lease. */
    public static final String DEADLOCK = "deadlock";
    /** Refused because a later request of the same group has replaced it. Also sent to connections without a lease. */
    public static final String REPLACED = "replaced";
    /**
     * Refused because of this connection's own locks or requests; another connection may get the lock. Only sent to
     * connections without a lease.
     */
    public static final String OTHER_CONNECTION = "other-connection";
    /**
     * Refused because the request refers to a held lock, such as its parent, and that lock does not exist or does not
     * allow the request.
     */
    public static final String NOT_COVERED = "not-covered";

    /** The parent lock of the request was released, has expired or was revoked. */
    public static final String PARENT_ENDED = "parent-ended";

    /** An operator has revoked a lock of the request. */
    public static final String REVOKED = "revoked";

    /** The lease is open, but it has lost locks that a client had acquired and left in the lease before exiting. */
    public static final String LOST = "lost";

    /** The reason that is reported when an operator has removed a waiting request from its queue. */
    public static final String REMOVED_BY_OPERATOR = "an operator took it out of line";

    /** Refused because a value is not allowed. The request had no effect. */
    public static final String BAD_VALUE = "bad-value";

    /** The beginning of the reason for a refusal at a limit of the lock table. */
    public static final String LIMIT_PREFIX = "the limit flom.locking.";

    /** The reason for a refusal by an access rule. */
    public static final String DENIED = "an access rule denies it (flom.access.rules)";

    /** The reason for refusing a lock that no client has received yet. */
    public static final String SET_ASIDE = "it is set aside for an earlier request for several locks";

    /** The reason in the answer about detached locks if one of them runs under another lock. */
    public static final String NESTED = "reservations cannot be nested";

    /** Announces, as {@code leftMillis}, for how long the server keeps the locks of a silent connection. */
    public static final String SESSION = "session";

    /** The server stops, and keeps the session's locks for {@code leftMillis}. */
    public static final String PROMISED = "promised";

    /** The connection continues the session of an earlier one. */
    public static final String RESUMED = "resumed";

    public LeaseReplyAttributes(String state, long request, long leftMillis, @Nullable String reason) {
        this(state, request, leftMillis, reason, 0, null, false);
    }

    /** Returns a copy with the kind of server and the outstanding promise. */
    public LeaseReplyAttributes from(boolean temporary, long outstanding) {
        return new LeaseReplyAttributes(state, request, leftMillis, reason, outstanding, secret, temporary);
    }
}
