package io.flomd.client;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * Lock that readers share and a writer holds alone, like {@link java.util.concurrent.locks.ReentrantReadWriteLock}.
 *
 * <p>Each side counts its own lock calls, and throws an {@link IllegalMonitorStateException} for an unlock without one.
 * A writer can also read. If it then unlocks the write lock, it goes on as a reader, and no other writer comes between.
 * With a server that cannot {@linkplain HeldLock#downgrade downgrade}, other readers wait until its last unlock.
 *
 * <p>A reader must unlock before it writes. Otherwise {@code tryLock} returns false at once, and {@code lock} throws an
 * {@link IllegalStateException} instead of waiting for ever.
 *
 * @param readLock excludes only writers (mode PR)
 * @param writeLock excludes all others (mode EX)
 */
public record FlomReadWriteLock(FlomLock readLock, FlomLock writeLock) implements ReadWriteLock {
    public FlomReadWriteLock {
        readLock = readLock.asSide();
        writeLock = writeLock.asSide();
    }
}
