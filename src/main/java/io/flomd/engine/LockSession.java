package io.flomd.engine;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Disconnect;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.SessionId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's session with the lock table. One thread at a time may call it. Calls do not block; their effects arrive
 * in order, on any thread and perhaps before the call returns. Calls after the end of the session do nothing.
 */
public interface LockSession {
    SessionId id();

    /**
     * Identifies the client.
     *
     * @param peerId machine id of the client; null if unknown
     * @param process name of the client's program; null if unknown
     */
    void identify(@Nullable String peerId, @Nullable String process);

    /**
     * Returns the number that the next command of this session will get. If that command is a lock request, this is its
     * request number.
     */
    long nextNumber();

    /**
     * Requests a lock. The grant or refusal is delivered as an effect.
     *
     * @return the number of the request, greater than all earlier ones
     */
    long acquire(AcquireRequest request);

    /**
     * Releases a lock, or cancels the request if it is still waiting. The client receives no answer.
     *
     * @param rollback whether the value of a transactional sequence is issued again
     */
    void release(ResourceName resource, boolean rollback);

    /**
     * Declares that the client understands the promise of a stopping server.
     *
     * @param key is called, on any thread, just before the promise is made. Later commands of the session are dropped
     */
    void acceptPromises(Supplier<LeaseKey> key);

    /** Names the boot of the client's host for later promises, or 0. An engine that makes none ignores it. */
    default void reportBoot(long boot) {}

    /** See {@link io.flomd.table.model.LockCommand.Resume}. */
    void resume(LeaseKey key, long promise, long attempt);

    /** Returns whether effects may be sent to the client. Unlike the other methods, this one is thread-safe. */
    Validity validity();

    /**
     * Drains the session because the server is shutting down: refuses its waiting requests, and closes the session if
     * it holds no lock. The caller must call this method again after each release, and must not call {@link #acquire}
     * afterwards.
     */
    void drain();

    /**
     * Ends the session with all its locks. {@link io.flomd.table.model.LockEffect.SessionEnded} follows as its last
     * effect.
     */
    default void close() {
        close(Disconnect.BROKEN);
    }

    /** Like {@link #close()}. It may be called only if {@link LockEngine#stateStopTime} has accepted a stop time. */
    void close(Disconnect how);
}
