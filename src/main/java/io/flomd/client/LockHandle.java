package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Releases and extends a granted lock. */
interface LockHandle {
    String server();

    /**
     * Whether the server has confirmed the lock, its connection or its lease since this time. If not, asks the server
     * and waits.
     *
     * @return false if the lock is lost, or no server answers within {@link ClientSettings#tryTimeout}
     */
    boolean isConfirmedSince(long momentNanos);

    /** Returns how the connection, the lease or a part of the lock was lost, even before {@link #watch} reports it. */
    @Nullable
    LockLoss noticedLoss();

    /**
     * Releases the lock.
     *
     * @param rollback whether the value of a transactional sequence is given out again
     * @throws FlomException if the release cannot be sent
     */
    void release(boolean rollback);

    /**
     * Like {@link HeldLock#extend}.
     *
     * @param limit how long to wait for the server's answer; zero does not wait
     * @return whether the server has agreed within the limit
     * @throws FlomException if the server refuses the time, and the limit is not zero
     */
    boolean extend(Duration time, Duration limit);

    /** Like {@link HeldLock#keepFor}. */
    void keepFor(Duration time);

    /**
     * Gives the locks with these names a weaker mode.
     *
     * @param limit how long to wait for the server's answer; zero does not wait
     * @throws FlomException if the server refuses the mode within the limit
     */
    void downgrade(Set<ResourceName> names, LockMode mode, Duration limit);

    /** Reports the loss of the lock to {@link HeldLock#onLoss}, at once if it is lost already. */
    void watch(HeldLock lock);

    /** Releases what is left of a lock that was lost, has no {@link HeldLock} or belongs to a closed client. */
    void drop();
}
