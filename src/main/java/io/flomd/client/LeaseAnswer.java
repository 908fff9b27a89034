package io.flomd.client;

import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;

/** What an answer of a server means for a request of a lease. */
enum LeaseAnswer {
    HELD,
    WAITING,
    /** The message had a time that is not allowed, and has changed nothing. */
    BAD_VALUE,
    /** The message had other locks or modes than its number, and has changed nothing. */
    OTHER_REQUEST,
    /** The server is shutting down, and another one may accept the request. */
    RETIRED,
    /** A granted compound request has lost a lock or its parent. The server keeps the rest until the release. */
    PART_LOST,
    /** Like {@link #PART_LOST}, but with the code of a request that was still waiting. */
    PART_REFUSED,
    /** The request was refused, released or revoked, or has expired. Unknown states mean this, too. */
    ENDED;

    static LeaseAnswer of(LockAnswer answer, LeaseReplyAttributes attributes, boolean isCompound) {
        return switch (attributes.state()) {
            case "held" -> HELD;
            case "waiting" -> WAITING;
            case "other-request" -> OTHER_REQUEST;
            case LeaseReplyAttributes.BAD_VALUE -> BAD_VALUE;
            case LeaseReplyAttributes.RETIRED -> RETIRED;
            case LeaseReplyAttributes.REVOKED, LeaseReplyAttributes.PARENT_ENDED ->
                !isCompound ? ENDED : answer.rc() == ReturnCode.LOCK_BUSY.code() ? PART_REFUSED : PART_LOST;
            default -> ENDED;
        };
    }
}
