package io.flomd.server;

import io.flomd.access.AccessControl;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseBounds;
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
import io.flomd.server.protocol.ServerListener;
import io.flomd.table.model.SessionInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the FLoM protocol on a free loopback port with blocking sockets. It runs the same {@link Conversation} as
 * {@link FlomServer}, but needs no Netty, so the embedded server for tests adds no dependencies to an application. It
 * has no timeouts, no access rules and no protection against misbehaving clients.
 *
 * <p>Internal: public for technical reasons only. It may change in any release.
 */
public final class BlockingSocketServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingSocketServer.class);
    private static final int MAX_MESSAGE_BYTES = 65_536;
    private static final int BUFFER_BYTES = 8_192;
    private static final int MAX_UNANSWERED_REQUESTS = 1_000;

    private final ScheduledExecutorService loop =
            Executors.newSingleThreadScheduledExecutor(BlockingSocketServer::thread);
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private final LockEngine engine;
    private final ServerSocket listener;
    private final ConversationContext context;
    private final LockAnswers answers = new LockAnswers("embedded");

    /** Starts to accept connections. The caller remains responsible for closing the engine. */
    public BlockingSocketServer(LockEngine engine, EngineClock clock, LeaseBounds leases) {
        this.engine = engine;
        try {
            listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        context = new ConversationContext(
                MAX_MESSAGE_BYTES,
                MAX_UNANSWERED_REQUESTS,
                engine,
                new ResourceNameCache(),
                new ServerListener() {},
                RequestTraces.NONE,
                AccessControl.OPEN,
                immediate -> {},
                "",
                this::port,
                clock,
                leases);
        thread(this::accept).start();
    }

    private static Thread thread(Runnable work) {
        Thread made = new Thread(work, "flomd-embedded");
        made.setDaemon(true);
        return made;
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                clients.add(socket);
                thread(() -> serve(socket)).start();
            }
        } catch (IOException closed) {
            clients.forEach(BlockingSocketServer::close);
        }
    }

    private void serve(Socket socket) {
        Connection connection = new Connection(socket);
        SessionInfo info =
                new SessionInfo("tcp", String.valueOf(connection.peer()), null, EngineClock.WALL.nowMicros());
        LockSession session = engine.open(info, connection.inbox);
        if (session == null) {
            connection.close();
        } else {
            connection.converse(new Conversation(
                    context, answers, info, ClientIdentity.UNKNOWN, connection, connection.inbox, session));
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        clients.forEach(BlockingSocketServer::close);
        loop.shutdownNow();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // Ignore the failure to close the socket, because the socket is no longer needed.
            return;
        }
    }

    /**
     * A client's connection. Each connection has its own thread for reading from the socket. All other work runs on the
     * server's shared {@code loop} thread.
     */
    private final class Connection implements ClientLink {
        final EffectInbox inbox;
        private final Socket socket;
        private volatile @Nullable Conversation conversation;

        Connection(Socket socket) {
            this.socket = socket;
            this.inbox = new EffectInbox(task -> schedule(Duration.ZERO, task), () -> false, this::onEffects);
        }

        private void onEffects() {
            Conversation begun = conversation;
            if (begun != null) {
                begun.proceed();
            }
        }

        /**
         * Reads from the socket and passes the bytes to the conversation. When the client's input ends, the
         * conversation closes the connection.
         */
        void converse(Conversation begun) {
            conversation = begun;
            try {
                InputStream in = socket.getInputStream();
                byte[] buffer = new byte[BUFFER_BYTES];
                for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                    byte[] bytes = Arrays.copyOf(buffer, length);
                    schedule(Duration.ZERO, () -> begun.onBytes(bytes, 0, bytes.length));
                }
            } catch (IOException reset) {
                // Handle a connection reset like a normal end of input.
            }
            schedule(Duration.ZERO, begun::onInputEnd);
        }

        /** Returns true, because the clients of a test run on the server's host. */
        @Override
        public boolean isDirect() {
            return true;
        }

        @Override
        public SocketAddress peer() {
            return socket.getRemoteSocketAddress();
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // run() handles failures
        public void schedule(Duration delay, Runnable action) {
            try {
                loop.schedule(() -> run(action), delay.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException stopped) {
                // The server is closed, so the session has already ended.
                return;
            }
        }

        /** Runs the action. A failure is logged and closes the connection. */
        private void run(Runnable action) {
            try {
                action.run();
            } catch (Throwable failure) {
                LOG.error("The lock service of this test has failed", failure);
                close();
            }
        }

        @Override
        public void send(byte[] message) {
            try {
                socket.getOutputStream().write(message);
            } catch (IOException gone) {
                // The write failed because the client has disconnected. The thread that reads from this socket will
                // notice that too.
                close();
            }
        }

        @Override
        public void close(CloseMode mode) {
            if (mode != CloseMode.HALF_CLOSE) {
                close();
                return;
            }
            try {
                socket.shutdownOutput();
            } catch (IOException gone) {
                close();
            }
        }

        void close() {
            clients.remove(socket);
            BlockingSocketServer.close(socket);
        }
    }
}
