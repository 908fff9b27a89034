package io.flomd.client;

import io.flomd.wire.ReturnCode;

/** Thrown if the peer does not speak the FLoM protocol, so that retrying is pointless. */
final class ProtocolMismatchException extends FlomException {
    private static final long serialVersionUID = 1L;

    ProtocolMismatchException(ReturnCode code, String message) {
        super(code, message);
    }
}
