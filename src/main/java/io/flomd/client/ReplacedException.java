package io.flomd.client;

import io.flomd.resource.ResourceName;
import io.flomd.wire.ReturnCode;
import org.jspecify.annotations.Nullable;

/** Thrown if a later request of the same {@linkplain LockRequest#withGroup group} has ended the wait. */
public final class ReplacedException extends LockNotAcquiredException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String successor;

    /** Creates the exception, for example in a test of an application. */
    public ReplacedException(String resource, @Nullable String successor) {
        super(
                Reason.BUSY,
                resource,
                "a later request of its group has replaced it" + (successor == null ? "" : ": " + successor));
        this.successor = successor;
    }

    ReplacedException(ReturnCode code, ResourceName resource, String server, @Nullable String successor) {
        super(
                code,
                resource,
                "a later request of its group has replaced it at server " + server
                        + (successor == null ? "" : ": " + successor));
        this.successor = successor;
    }

    /** Returns the client with the later request, and its reason if it has one; null if the server named none. */
    public @Nullable String successor() {
        return successor;
    }
}
