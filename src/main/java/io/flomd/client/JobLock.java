package io.flomd.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The way in which a {@link JobCall} takes its job's lock. It may do so again after {@link #release}.
 *
 * <p><b>Internal:</b> public only for the Spring Boot starter.
 */
public interface JobLock {
    /** Takes the lock, or throws as {@link FlomClient#acquire} does. */
    void acquire(LockRequest request, ServerWait wait) throws InterruptedException;

    /** Throws a {@link LockLostException} if the lock is lost. */
    void requireHeld();

    /** Releases the lock, and throws a {@link LockLostException} if it was lost. */
    void release();

    /** A lock that belongs to no framework. */
    final class Plain implements JobLock {
        private final FlomClient client;
        private @Nullable HeldLock lock;

        Plain(FlomClient client) {
            this.client = client;
        }

        HeldLock held() {
            return Objects.requireNonNull(lock);
        }

        @Override
        public void acquire(LockRequest request, ServerWait wait) throws InterruptedException {
            lock = wait.acquire(client, request, true);
        }

        @Override
        public void requireHeld() {
            held().requireHeld();
        }

        @Override
        public void release() {
            held().release();
        }
    }
}
