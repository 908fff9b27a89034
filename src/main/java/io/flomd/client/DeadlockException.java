package io.flomd.client;

import io.flomd.resource.ResourceName;
import io.flomd.wire.ReturnCode;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a request would wait for ever: its thread holds the lock itself, or it was the latest request in a deadlock
 * cycle. The others in the cycle continue when this client releases its locks; then it may try again. The message names
 * them.
 */
public final class DeadlockException extends LockNotAcquiredException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, for example in a test of an application. */
    public DeadlockException(String resource, String message) {
        super(Reason.BUSY, resource, message);
    }

    DeadlockException(ReturnCode code, ResourceName resource, String server, @Nullable String reason) {
        super(code, resource, "a deadlock was ended at server " + server + (reason == null ? "" : ": " + reason));
    }

    /** @param blocker lock held by the requesting thread */
    DeadlockException(ResourceName resource, HeldLock blocker) {
        super(
                ReturnCode.LOCK_BUSY,
                resource,
                "this thread would wait for itself: it holds '" + blocker.resource() + "' in mode " + blocker.mode());
    }
}
