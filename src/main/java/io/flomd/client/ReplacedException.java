package io.flomd.client;

import io.flomd.resource.ResourceName;
import io.flomd.wire.ReturnCode;
import org.jspecify.annotations.Nullable;

/** Thrown if a waiting request was replaced by a newer request of the same {@linkplain LockRequest#withGroup group}. */
public final class ReplacedException extends LockNotAcquiredException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String successor;

    /** Creates the exception, for example to simulate a replaced request in an application's test. */
    public ReplacedException(String resource, @Nullable String successor) {
        super(
                Reason.BUSY,
                resource,
                "replaced by a newer request of the same group" + (successor == null ? "" : ": " + successor));
        this.successor = successor;
    }

    ReplacedException(ReturnCode code, ResourceName resource, String server, @Nullable String successor) {
        super(
                code,
                resource,
                "replaced by a newer request of the same group at server " + server
                        + (successor == null ? "" : ": " + successor));
        this.successor = successor;
    }

    /**
     * Returns the client that sent the newer request, with its reason if it gave one, or null if the server did not
     * say.
     */
    public @Nullable String successor() {
        return successor;
    }
}
