package io.flomd.client;

import io.flomd.wire.ReturnCode;
import org.jspecify.annotations.Nullable;

/** The base class of the client's exceptions. It is thrown directly if communication with the server fails. */
public class FlomException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ReturnCode code;

    /** Null if the class and the code determine the kind. */
    transient @Nullable FailureKind kind;

    public FlomException(ReturnCode code, String message) {
        this(code, message, null);
    }

    public FlomException(ReturnCode code, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /** Returns the FLoM return code that classifies the failure. */
    public ReturnCode code() {
        return code;
    }

    /**
     * Returns a copy to throw in another thread, so that each caller has its own stack trace and suppressed exceptions.
     *
     * @param addition is appended to the message
     */
    FlomException copy(String addition) {
        return FailureKind.of(this).mark(new FlomException(code, getMessage() + addition, getCause()));
    }
}
