package io.flomd.server;

import io.flomd.access.AccessControl;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.observability.RequestTraces;
import io.flomd.server.protocol.ClientIdentity;
import io.flomd.server.protocol.ClientLink;
import io.flomd.server.protocol.Conversation;
import io.flomd.server.protocol.ConversationContext;
import io.flomd.server.protocol.EffectInbox;
import io.flomd.server.protocol.LockAnswers;
import io.flomd.server.protocol.ResourceNameCache;
import io.flomd.table.model.SessionInfo;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/** Runs a real {@link Conversation} over a transport that the test simulates. Single-threaded. */
public final class PlayedConnection implements ClientLink {
    /** Longest message that a simulated client sends. */
    private static final int MAX_MESSAGE_BYTES = 1_023;

    private static final long TIME_LIMIT_MICROS = 10_000_000;

    /** Transport that a test simulates. */
    public interface Transport {
        void send(byte[] bytes);

        /** Called when the server has sent its last answer and closes the connection. */
        void finish();

        void after(long delayMicros, Runnable action);

        /** See {@link ClientLink#isDirect}. */
        default boolean isDirect() {
            return false;
        }
    }

    private final Transport transport;
    private final EffectInbox inbox;
    private @Nullable Conversation conversation;
    private long timeLimits;

    private PlayedConnection(Transport transport) {
        this.transport = transport;
        this.inbox = new EffectInbox(
                task -> transport.after(0, task),
                () -> true,
                () -> conversation().proceed());
    }

    /** Opens a connection, or returns null if the engine is not ready. */
    public static @Nullable PlayedConnection accept(
            LockEngine engine, SessionInfo info, int maxUnansweredRequests, Transport transport) {
        return accept(engine, info, ClientIdentity.UNKNOWN, maxUnansweredRequests, transport);
    }

    /** Opens a connection for a client with this verified identity. */
    static @Nullable PlayedConnection accept(
            LockEngine engine,
            SessionInfo info,
            ClientIdentity identity,
            int maxUnansweredRequests,
            Transport transport) {
        PlayedConnection connection = new PlayedConnection(transport);
        LockSession session = engine.open(info, connection.inbox);
        if (session == null) {
            return null;
        }
        ConversationContext context = new ConversationContext(
                MAX_MESSAGE_BYTES,
                maxUnansweredRequests,
                engine,
                new ResourceNameCache(),
                new RecordingListener(new ArrayList<>()),
                RequestTraces.NONE,
                AccessControl.OPEN,
                new UnexpectedShutdown(),
                "",
                () -> 1,
                info::sinceMicros,
                TestServer.LEASES);
        connection.conversation = new Conversation(
                context, new LockAnswers("server"), info, identity, connection, connection.inbox, session);
        connection.startTimeout();
        return connection;
    }

    public void onBytes(byte[] bytes) {
        conversation().onBytes(bytes, 0, bytes.length);
    }

    /** Called when the client closes its side of the connection. */
    public void onConnectionClosed() {
        conversation().onInputEnd();
    }

    public void onReset() {
        conversation().onReset();
        conversation().onInputEnd();
    }

    /** Called when the client has been silent for the keepalive detection time. */
    public void onVanished() {
        conversation().onVanished();
        conversation().onConnectionClosed();
    }

    /** Called when the server drains. */
    public void onDrain() {
        conversation().onDrain();
    }

    @Override
    public SocketAddress peer() {
        return InetSocketAddress.createUnresolved("client", 1);
    }

    @Override
    public boolean isDirect() {
        return transport.isDirect();
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
        transport.after(delay.toNanos() / 1_000, action);
    }

    @Override
    public void send(byte[] message) {
        transport.send(message);
    }

    @Override
    public void close(CloseMode ending) {
        transport.finish();
        if (ending == CloseMode.HALF_CLOSE) {
            startTimeout();
        } else {
            cancelTimeout();
        }
    }

    @Override
    public void startTimeout() {
        long limit = ++timeLimits;
        transport.after(TIME_LIMIT_MICROS, () -> {
            if (limit == timeLimits) {
                cancelTimeout();
                conversation().onTimeout();
            }
        });
    }

    @Override
    public void cancelTimeout() {
        timeLimits++;
    }

    private Conversation conversation() {
        if (conversation == null) {
            throw new AssertionError("called before it began");
        }
        return conversation;
    }
}
