package io.flomd.spring;

import io.flomd.client.FlomException;
import io.flomd.client.LockLoss;
import io.flomd.client.LockLostException;

/**
 * Thrown if a {@link Locked} method has committed a transaction, has continued, and has then lost its lock. The commit
 * stands, so a retry would repeat it. For that reason, this exception is neither a {@link LockLostException} nor caused
 * by one, and a method with a retry annotation is not run again after it. If the method throws an exception of its own,
 * this one is added to it as a suppressed exception.
 */
public final class LockLostAfterCommitException extends FlomException {
    private static final long serialVersionUID = 1L;

    private final transient LockLoss loss;

    /** Creates the exception, for example to simulate the loss in an application's test. */
    public LockLostAfterCommitException(LockLostException lost) {
        super(
                lost.code(),
                lost.getMessage() + "; the method had already committed a transaction, which a retry would repeat");
        this.loss = lost.loss();
    }

    /** Returns how the lock was lost. */
    public LockLoss loss() {
        return loss;
    }
}
