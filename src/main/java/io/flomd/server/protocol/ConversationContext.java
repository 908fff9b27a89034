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

    /** Handles a client's shutdown request. Shuts the server down if the access rules allow this client to do so. */
    public void shutDown(FlomMessage.Shutdown message, SessionInfo client, AccessSubject subject) {
        boolean allowed = access.allows(new AccessRequest(subject, AccessAction.SHUTDOWN, null, null));
        listener.onShutdownMessage(allowed);
        ClientLog.about(LOG.atWarn(), client, null)
                .log(
                        "{} (peer ID {}) requested that the server shut down {}: {}",
                        client.peerAddress(),
                        message.peerId(),
                        message.immediate() ? "immediately" : "when it is idle",
                        allowed ? "granted" : "ignored, permission denied (flom.access, flom.server.shutdown-from)");
        if (allowed) {
            shutdown.accept(message.immediate());
        }
    }
}
