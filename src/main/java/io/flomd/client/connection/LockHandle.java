package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLoss;
import io.flomd.client.transport.SleepDetector;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operations on a granted lock that involve the server. {@link HeldLock} delegates to one implementation for each
 * way of holding a lock: by a connection, by a lease, as part of a compound lock, or as several separate locks.
 */
public interface LockHandle {
    String server();

    /**
     * Returns whether the lock's connection or lease has survived the host's last sleep. If necessary, asks the server
     * and waits.
     *
     * @return false if the lock is lost, or no server answers within {@link ClientSettings#tryTimeout}
     */
    boolean isTrusted(SleepDetector sleep);

    /**
     * Returns how the lock was lost, or null if no loss is known. This method may return a loss before {@link #watch}
     * has reported it.
     */
    @Nullable
    LockLoss noticedLoss();

    /**
     * Returns the end of {@link HeldLock#timeToStop} as a value of {@link System#nanoTime()}, or null if there is none.
     */
    @Nullable
    Long stopByNanos();

    /**
     * Releases the lock.
     *
     * @param rollback whether the value of a transactional sequence is returned for reuse
     * @throws FlomException if the release cannot be sent
     */
    void release(boolean rollback);

    /**
     * Implements {@link HeldLock#extend}.
     *
     * @param limit how long to wait for the server's answer; zero does not wait
     * @return whether the server confirmed the extension in time
     * @throws FlomException if the server refuses the time and the limit is not zero
     */
    boolean extend(Duration time, Duration limit);

    /** Implements {@link HeldLock#keepFor}. */
    void keepFor(Duration time);

    /**
     * Changes the locks with these names to a weaker mode.
     *
     * @param limit how long to wait for the server's answer; zero does not wait
     * @throws FlomException if the server refuses the mode within that time
     */
    void downgrade(Set<ResourceName> names, LockMode mode, Duration limit);

    /** Reports any loss of the lock to {@link HeldLock#onLoss}, immediately if it is already lost. */
    void watch(HeldLock lock);

    /**
     * Releases any locks that the server still holds for this handle, without throwing. Used if the lock is partly lost
     * or cannot be handed to the application.
     */
    void drop();

    /** Called when the application releases a lock that is lost. A server may still keep it for the session. */
    default void onWorkEnded() {}

    /**
     * Waits, after {@link #release}, until a server has stored what the release records. Returns at once if it records
     * nothing.
     *
     * @return false if the lock was lost first
     * @throws FlomException if the server refuses the keep time
     */
    default boolean awaitRecorded() {
        return true;
    }
}
