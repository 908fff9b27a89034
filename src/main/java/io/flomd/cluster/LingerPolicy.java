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
 * Decides which commands may be delayed by up to a millisecond, so that they can share a log entry with the next
 * command. A command is delayed only if that does not delay a grant. Thread-safe.
 *
 * @param isAwaited whether any client is waiting for a resource; called while the table's lock is held
 * @param timer the engine's timer, whose callback sends delayed commands
 */
record LingerPolicy(ReentrantLock tableLock, Predicate<ResourceName> isAwaited, EngineTimer timer, EngineClock clock) {
    private static final long MAX_MICROS = 1_000;

    /** Whether sending this command may be delayed. The command must already be among the pending commands. */
    boolean mayDelay(LockCommand command) {
        if (command instanceof LockCommand.Acquire acquire) {
            // This request will queue behind other waiters anyway, and they are granted sooner if it does not take an
            // entry of its own.
            return acquire.request().mayWait()
                    && acquire.request().mode() == LockMode.EX
                    && acquire.resource().type() == ResourceType.SIMPLE
                    && delayIf(acquire.resource(), true);
        } else if (command instanceof LockCommand.Release release) {
            // No client is waiting for this release. If its client locks again immediately, both commands share one
            // entry.
            return delayIf(release.resource(), false);
        }
        // No client waits for the result of an Identify command.
        return command instanceof LockCommand.Identify;
    }

    private boolean delayIf(ResourceName resource, boolean ifAwaited) {
        // If the lock is taken, another thread is applying an entry. More entries will follow, so a delay gains
        // nothing.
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
