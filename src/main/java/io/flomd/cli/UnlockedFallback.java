package io.flomd.cli;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.options.NamedLocks;
import io.flomd.cli.service.ServerContact;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.Output;
import io.flomd.client.HeldLock;
import io.flomd.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --without-server=run}, which runs the command without a lock if no server is reachable.
 *
 * <p>That is allowed only if no server has responded at any time during this run.
 */
record UnlockedFallback(CommandSettings settings, Output output, ServerContact contact) {

    /** Acquires the lock. Returns null if no server is reachable and the command may run without it. */
    @Nullable
    HeldLock acquireIfPossible(LockRequester requester) throws CommandFailure, InterruptedException {
        try {
            return requester.acquire();
        } catch (CommandFailure failure) {
            if (!failure.isNoServer()) {
                throw failure;
            }
            String obstacle = obstacle();
            if (obstacle != null) {
                output.err("flom: --without-server=run does not apply, because " + obstacle);
                throw failure;
            }
            output.err(failure.cause() + "; running the command without a lock");
            return null;
        }
    }

    /** Returns why the command must not run without a lock, or null if it may. */
    private @Nullable String obstacle() {
        if (contact.hasServerResponded()) {
            return "a server has responded, and another client may hold the lock";
        }
        for (NamedLocks.Lock lock : settings.locks) {
            boolean hasElements = !lock.name().type().hasModes() && lock.name().type() != ResourceType.NUMERIC;
            if (hasElements && lock.element() == null) {
                return "only a server can assign an element of '" + lock.name() + "'";
            }
        }
        return null;
    }
}
