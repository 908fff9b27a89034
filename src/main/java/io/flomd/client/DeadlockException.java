package io.flomd.client;

import io.flomd.resource.ResourceName;
import io.flomd.wire.ReturnCode;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a request would wait forever, either because the requesting thread already holds the lock or because the
 * request would complete a deadlock cycle. The message names the other clients in the cycle.
 *
 * <p>Release the locks that you hold, so that the other clients can proceed, and then retry.
 */
public final class DeadlockException extends LockNotAcquiredException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, for example to simulate a deadlock in an application's test. */
    public DeadlockException(String resource, String message) {
        super(Reason.BUSY, resource, message);
    }

    DeadlockException(ReturnCode code, ResourceName resource, String server, @Nullable String reason) {
        super(code, resource, "deadlock detected at server " + server + (reason == null ? "" : ": " + reason));
    }

    /**
     * Creates the exception for a thread that would wait for its own lock.
     *
     * @param blocker the conflicting lock that the thread holds
     */
    DeadlockException(ResourceName resource, HeldLock blocker) {
        super(
                ReturnCode.LOCK_BUSY,
                resource,
                "this thread would wait for itself: it holds '" + blocker.resource() + "' in mode " + blocker.mode());
    }
}
