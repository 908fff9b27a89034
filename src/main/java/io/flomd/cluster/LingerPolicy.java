package io.flomd.cluster;

import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineTimer;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceType;
import io.flomd.table.LockTable;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockCommand;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides which commands may be delayed by up to a millisecond, so that they can share a log entry with the next
 * command. A command is delayed only if that does not delay a grant. Thread-safe.
 *
 * @param table returns the current table; called while the table's lock is held
 * @param timer the engine's timer, whose callback sends delayed commands
 */
record LingerPolicy(ReentrantLock tableLock, Supplier<LockTable> table, EngineTimer timer, EngineClock clock) {
    private static final long MAX_MICROS = 1_000;

    /**
     * Whether sending this command may be delayed. The command must already be among the pending commands.
     *
     * @param isInBackground whether the client has said that it does not wait for the reply to this lease command
     */
    boolean mayDelay(LockCommand command, boolean isInBackground) {
        if (command instanceof LockCommand.Acquire acquire) {
            // If other clients are already waiting for the resource, this request has to queue behind them, so a delay
            // costs it nothing. The other waiters are granted sooner if this request does not need a log entry of its
            // own.
            return acquire.request().mayWait()
                    && acquire.request().mode() == LockMode.EX
                    && acquire.resource().type() == ResourceType.SIMPLE
                    && delayIf(locks -> locks.isAwaited(acquire.resource()));
        } else if (command instanceof LockCommand.Release release) {
            // If no client is waiting for the resource, the release can be delayed. If the releasing client then locks
            // again immediately, both commands share one log entry.
            return delayIf(locks -> !locks.isAwaited(release.resource()));
        } else if (command instanceof LeaseCommand.Release release) {
            return isInBackground && delayIf(locks -> locks.holdsUncontended(release.key(), release.number()));
        }
        // No client waits for the result of an Identify command.
        return command instanceof LockCommand.Identify;
    }

    private boolean delayIf(Predicate<LockTable> condition) {
        // If tableLock is held, another thread is applying a log entry. More entries will follow anyway, so delaying
        // the command gains nothing.
        if (!tableLock.tryLock()) {
            return false;
        }
        try {
            if (!condition.test(table.get())) {
                return false;
            }
            timer.set(clock.nowMicros() + MAX_MICROS);
            return true;
        } finally {
            tableLock.unlock();
        }
    }
}
