package io.flomd.client.failover;

import io.flomd.client.FlomException;
import io.flomd.wire.ReturnCode;

/** Thrown if the peer does not speak the FLoM protocol, so that retrying is pointless. */
public final class ProtocolMismatchException extends FlomException {
    private static final long serialVersionUID = 1L;

    public ProtocolMismatchException(ReturnCode code, String message) {
        super(code, message);
    }
}
