package io.flomd.cluster;

import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineTimer;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.LockCommand;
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
            // If other clients are already waiting for the resource, this request has to queue behind them, so a delay
            // costs it nothing. The other waiters are granted sooner if this request does not need a log entry of its
            // own.
            return acquire.request().mayWait()
                    && acquire.request().mode() == LockMode.EX
                    && acquire.resource().type() == ResourceType.SIMPLE
                    && delayIf(acquire.resource(), true);
        } else if (command instanceof LockCommand.Release release) {
            // If no client is waiting for the resource, the release can be delayed. If the releasing client then locks
            // again immediately, both commands share one log entry.
            return delayIf(release.resource(), false);
        }
        // No client waits for the result of an Identify command.
        return command instanceof LockCommand.Identify;
    }

    private boolean delayIf(ResourceName resource, boolean ifAwaited) {
        // If tableLock is held, another thread is applying a log entry. More entries will follow anyway, so delaying
        // the command gains nothing.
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
