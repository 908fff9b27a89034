package io.flomd.client;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A distributed lock that readers share and a writer holds exclusively, like
 * {@link java.util.concurrent.locks.ReentrantReadWriteLock}.
 *
 * <p>The read lock and the write lock are counted separately. Unlocking one that the thread has not locked throws an
 * {@link IllegalMonitorStateException}.
 *
 * <p>A writer may also lock the read lock. If it then unlocks the write lock, it is downgraded to a reader atomically.
 * With the original FLoM daemon, which has no {@linkplain HeldLock#downgrade downgrades}, other readers wait until the
 * thread has unlocked both.
 *
 * <p>A reader cannot upgrade: it must unlock before it writes. Otherwise {@code tryLock} returns false immediately, and
 * {@code lock} throws an {@link IllegalStateException} instead of waiting forever.
 *
 * @param readLock the lock that excludes only writers (mode PR)
 * @param writeLock the lock that excludes readers and writers (mode EX)
 */
public record FlomReadWriteLock(FlomLock readLock, FlomLock writeLock) implements ReadWriteLock {
    public FlomReadWriteLock {
        readLock = readLock.asSide();
        writeLock = writeLock.asSide();
    }
}
