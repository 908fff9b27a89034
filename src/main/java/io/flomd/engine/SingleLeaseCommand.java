package io.flomd.engine;

import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockEffect;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends a lease command whose reply no client awaits. It uses a handle of its own, because an engine matches each reply
 * with a handle, and that of the client's connection may be closed before the command is sent.
 */
final class SingleLeaseCommand {
    private SingleLeaseCommand() {}

    /** Returns false if the server does not accept clients. */
    static boolean send(LockEngine engine, LeaseKey lease, Consumer<LeaseHandle> command) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        LeaseHandle handle = engine.leaseHandle(lease, effect -> {
            if (effect instanceof LockEffect.LeaseReply) {
                answered.complete(null);
            }
        });
        if (handle == null) {
            return false;
        }
        CompletableFuture<Void> unused = answered.thenRun(handle::close);
        command.accept(handle);
        return true;
    }
}
