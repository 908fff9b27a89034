package io.flomd.cluster;

import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineTimer;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.LockCommand;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * Decides which commands may wait briefly to share a log entry with the next command, without delaying a grant.
 * Thread-safe.
 *
 * @param isAwaited whether a client waits for the resource; called with the table's lock
 * @param timer the engine's timer, whose callback sends delayed commands
 */
record LingerPolicy(ReentrantLock tableLock, Predicate<ResourceName> isAwaited, EngineTimer timer, EngineClock clock) {
    private static final long MAX_MICROS = 1_000;

    /** Whether the command, which is already submitted, may wait. */
    boolean mayDelay(LockCommand command) {
        if (command instanceof LockCommand.Acquire acquire) {
            // A request that is queued after others is granted sooner without an entry in between.
            return acquire.request().mayWait()
                    && acquire.request().mode() == LockMode.EX
                    && acquire.resource().type() == ResourceType.SIMPLE
                    && delayIf(acquire.resource(), true);
        } else if (command instanceof LockCommand.Release release) {
            // A client that locks again at once then waits for one entry instead of two.
            return delayIf(release.resource(), false);
        }
        // No client waits for its result.
        return command instanceof LockCommand.Identify;
    }

    private boolean delayIf(ResourceName resource, boolean ifAwaited) {
        // The thread that holds the lock is applying an entry. Other entries follow, so a delay gains nothing.
        if (!tableLock.tryLock()) {
            return false;
        }
        try {
            if (isAwaited.test(resource) != ifAwaited) {
                return false;
            }
            timer.set(clock.nowMicros() + MAX_MICROS);
            return true;
        } finally {
            tableLock.unlock();
        }
    }
}
