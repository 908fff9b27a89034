package io.flomd.client;

import io.flomd.wire.ReturnCode;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if no server is reachable at the configured address, or if the server turns the client away. Retrying later
 * may succeed.
 */
public final class ServerUnavailableException extends FlomException {
    private static final long serialVersionUID = 1L;

    public ServerUnavailableException(String message, @Nullable Throwable cause) {
        super(ReturnCode.CONNECT_ERROR, message, cause);
    }

    /** Creates the exception for a server that closed the connection without accepting the request. */
    ServerUnavailableException(ReturnCode code, String message, @Nullable Throwable cause) {
        super(code, message, cause);
    }

    @Override
    FlomException copy(String addition) {
        return FailureKind.of(this).mark(new ServerUnavailableException(code(), getMessage() + addition, getCause()));
    }
}
