package io.flomd.server.protocol;

import io.flomd.access.AccessAction;
import io.flomd.access.AccessControl;
import io.flomd.access.AccessRequest;
import io.flomd.access.AccessSubject;
import io.flomd.engine.ClientLog;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseBounds;
import io.flomd.engine.LockEngine;
import io.flomd.observability.RequestTraces;
import io.flomd.table.model.SessionInfo;
import io.flomd.wire.FlomMessage;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Objects that all conversations of a server share.
 *
 * @param maxUnansweredRequests number of unanswered requests at which a conversation stops reading
 * @param shutdown shuts the server down; its argument is true to disconnect all clients immediately, and false to let
 *     holders finish
 * @param advertisedAddress address to send in discovery answers; if empty, the client keeps the address that it used
 * @param port returns the TCP port to send in discovery answers
 */
public record ConversationContext(
        int maxMessageBytes,
        int maxUnansweredRequests,
        LockEngine engine,
        ResourceNameCache names,
        ServerListener listener,
        RequestTraces traces,
        AccessControl access,
        Consumer<Boolean> shutdown,
        String advertisedAddress,
        IntSupplier port,
        EngineClock clock,
        LeaseBounds leases) {
    private static final Logger LOG = LoggerFactory.getLogger(ConversationContext.class);

    /**
     * Handles a client's shutdown request. If no access rule decides, root and the server's user may shut it down too.
     *
     * @param privileges reports whether the client is one of these users, on the caller's thread
     * @param close closes the connection, after it has sent the argument unless that is null
     */
    public void shutDown(
            FlomMessage.Shutdown message,
            SessionInfo client,
            AccessSubject subject,
            Consumer<Consumer<Boolean>> privileges,
            Consumer<byte @Nullable []> close) {
        AccessRequest request = new AccessRequest(subject, AccessAction.SHUTDOWN, null, null);
        if (access.isDeniedByFallback(request)) {
            privileges.accept(isPrivileged -> answer(message, client, isPrivileged || access.allows(request), close));
        } else {
            answer(message, client, access.allows(request), close);
        }
    }

    private void answer(
            FlomMessage.Shutdown message, SessionInfo client, boolean allowed, Consumer<byte @Nullable []> close) {
        listener.onShutdownMessage(allowed);
        ClientLog.about(LOG.atWarn(), client, null)
                .log(
                        "{} (peer ID {}) requested that the server shut down {}: {}",
                        client.peerAddress(),
                        message.peerId(),
                        message.immediate() ? "immediately" : "when it is idle",
                        allowed ? "granted" : "ignored, permission denied (flom.access, flom.server.shutdown-from)");
        close.accept(allowed ? null : LockAnswers.refusedShutdown());
        if (allowed) {
            shutdown.accept(message.immediate());
        }
    }
}
