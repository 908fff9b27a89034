package io.flomd.cli;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.LeaseOptions;
import io.flomd.cli.process.ProcessTree;
import io.flomd.cli.terminal.Output;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Keeps the lock while processes of the command survive KILL, as those that {@code sudo} has started do. Releasing it
 * would let the next job run beside them.
 */
final class SurvivorWait implements ProcessTree.Survivors {
    private static final int MAX_NAMED = 5;

    private final HeldLock lock;
    private final CommandSettings settings;
    private final Output output;
    private final AtomicBoolean isAnnounced = new AtomicBoolean();

    SurvivorWait(HeldLock lock, CommandSettings settings, Output output) {
        this.lock = lock;
        this.settings = settings;
        this.output = output;
    }

    @Override
    public boolean areAwaited(List<ProcessHandle> processes) {
        if (lock.loss() != null || (settings.holdMillis > 0 && !extendHold())) {
            return false;
        }
        if (!isAnnounced.getAndSet(true)) {
            output.startErr("flom: resource '" + settings.resourceName()
                    + "': some processes of the command cannot be killed (PID "
                    + processes.stream()
                            .limit(MAX_NAMED)
                            .map(process -> Long.toString(process.pid()))
                            .collect(Collectors.joining(", "))
                    + "); keeping the lock until they end");
        }
        return true;
    }

    private boolean extendHold() {
        try {
            // The server has accepted this time before.
            lock.extend(LeaseOptions.holdTime(settings));
            return true;
        } catch (LockLostException | IllegalStateException ended) {
            return false;
        }
    }
}
