package io.flomd.client;

import io.flomd.wire.ReturnCode;

/**
 * Describes how a connection ended.
 *
 * @param code the return code for requests that were waiting for an answer
 * @param isSentAway whether the server is shutting down and accepts no more requests
 */
record ConnectionEnd(LockLoss.Kind kind, ReturnCode code, String detail, boolean isSentAway) {
    ConnectionEnd(LockLoss.Kind kind, ReturnCode code, String detail) {
        this(kind, code, detail, false);
    }

    /** Whether the peer does not speak the FLoM protocol, so that retrying is pointless. */
    boolean isForeign() {
        return kind == LockLoss.Kind.PROTOCOL_ERROR;
    }

    LockLoss asLoss() {
        return new LockLoss(kind, detail);
    }
}
