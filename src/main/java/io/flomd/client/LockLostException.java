package io.flomd.client;

import io.flomd.wire.ReturnCode;

/** Thrown if a lock was lost before it was released. Some of the work done under it may have run without protection. */
public final class LockLostException extends FlomException {
    private static final long serialVersionUID = 1L;

    private final transient LockLoss loss;

    public LockLostException(String resource, LockLoss loss) {
        super(ReturnCode.CONNECTION_CLOSED, "lock on resource '" + resource + "' was lost: " + loss.detail());
        this.loss = loss;
    }

    /** Returns how the lock was lost. */
    public LockLoss loss() {
        return loss;
    }
}
