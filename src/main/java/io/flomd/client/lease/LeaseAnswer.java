package io.flomd.client.lease;

import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;

/** The meaning of a server's answer to a lock request of a lease. */
enum LeaseAnswer {
    HELD,
    WAITING,
    /** The server rejected a maximum or keep time in the message, and changed nothing. */
    BAD_VALUE,
    /**
     * The server already has a request with this number, but with different locks or modes. The server changed nothing.
     */
    OTHER_REQUEST,
    /** The server is shutting down, and another server may accept the request. */
    RETIRED,
    /**
     * A granted request has lost a lock, or its parent lock. The server keeps that lock for the stop time, and any
     * other locks of the request for good, unless the client releases them.
     */
    PART_LOST,
    /** Like {@link #PART_LOST}, but the return code shows that the request had not been granted yet. */
    PART_REFUSED,
    /** The request was released or is forgotten. If it was waiting, the server has taken this process for dead. */
    RELEASED,
    /** The request was refused, or has expired. Unknown states are treated the same way. */
    ENDED;

    static LeaseAnswer of(LockAnswer answer, LeaseReplyAttributes attributes) {
        return switch (attributes.state()) {
            case "held" -> HELD;
            case "waiting" -> WAITING;
            case "released", "forgotten" -> RELEASED;
            case "other-request" -> OTHER_REQUEST;
            case LeaseReplyAttributes.BAD_VALUE -> BAD_VALUE;
            case LeaseReplyAttributes.RETIRED -> RETIRED;
            case LeaseReplyAttributes.REVOKED, LeaseReplyAttributes.PARENT_ENDED ->
                answer.rc() == ReturnCode.LOCK_BUSY.code() ? PART_REFUSED : PART_LOST;
            default -> ENDED;
        };
    }
}
