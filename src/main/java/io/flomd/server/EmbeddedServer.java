package io.flomd.server;

import io.flomd.access.AccessControl;
import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.DeadlockDetector;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseBounds;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.engine.StandaloneEngine;
import io.flomd.engine.ZoneTables;
import io.flomd.observability.RequestTraces;
import io.flomd.table.Deadlock;
import io.flomd.table.LockLimits;
import io.flomd.table.LockTable;
import io.flomd.table.SessionInfo;
import io.flomd.table.TableLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.ZoneId;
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
 * A lock service for tests in the same JVM, on a free port of the loopback interface. It has the rules and locks of
 * {@link FlomServer}, but no Netty, settings, or protection against bad clients.
 *
 * <p>Internal: public for technical reasons only. It may change in any release.
 */
public final class EmbeddedServer implements AutoCloseable {
    public static final Duration DEFAULT_MIN_TTL = Duration.ofSeconds(1);
    public static final Duration DEFAULT_MAX_TTL = Duration.ofDays(1);
    public static final Duration DEFAULT_MAX_HOLD = Duration.ofDays(7);

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServer.class);
    private static final int MAX_MESSAGE_BYTES = 65_536;
    private static final int BUFFER_BYTES = 8_192;
    private static final int MAX_UNANSWERED_REQUESTS = 1_000;
    private static final int MAX_LEASES = 1_000;

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor(EmbeddedServer::thread);

    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private final DeadlockDetector deadlocks = new DeadlockDetector(DeadlockDetector.Action.END);
    private final LockEngine engine;
    private final ServerSocket listener;
    private final ConversationContext context;
    private final LockAnswers answers = new LockAnswers("embedded");

    /** Creates a service with the default limits for leases. */
    public EmbeddedServer() {
        this(DEFAULT_MIN_TTL, DEFAULT_MAX_TTL, DEFAULT_MAX_HOLD);
    }

    /** Creates a service with these limits, which mean the same as the settings below {@code flom.lease}. */
    public EmbeddedServer(Duration minTtl, Duration maxTtl, Duration maxHold) {
        EngineClock clock = EngineClock.WALL;
        LockTable table = new LockTable(
                LockLimits.INITIAL.with(TableLimit.LEASES, MAX_LEASES),
                ZoneTables.of(ZoneId.systemDefault()),
                StandaloneEngine.firstToken(clock));
        engine = new StandaloneEngine(
                table,
                clock,
                new DeadlineTimer(clock),
                0,
                deadlocks,
                (where, cause) -> LOG.error("The lock service of this test is broken: {}", where, cause));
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
                new LeaseBounds(minTtl, maxTtl, maxHold));
        deadlocks.start(engine, new DeadlockLog());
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
            clients.forEach(EmbeddedServer::close);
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
        clients.forEach(EmbeddedServer::close);
        loop.shutdownNow();
        deadlocks.close();
        engine.close();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is no longer used.
            return;
        }
    }

    private static final class DeadlockLog implements DeadlockDetector.Listener {
        @Override
        public void onEnded(Deadlock deadlock) {
            LOG.debug("The lock service of this test has ended a deadlock: {}", deadlock);
        }

        @Override
        public void onReported(Deadlock deadlock) {
            LOG.warn("The lock service of this test has found a deadlock: {}", deadlock);
        }

        @Override
        public void onTooManySteps() {
            LOG.warn("The lock service of this test has too many waiters to find all deadlocks");
        }
    }

    /** A client's connection, without time limits. One thread reads; the server's loop does everything else. */
    private final class Connection implements ClientLink {
        final EffectInbox inbox;
        private final Socket socket;
        private volatile @Nullable Conversation conversation;

        Connection(Socket socket) {
            this.socket = socket;
            this.inbox = new EffectInbox(task -> after(Duration.ZERO, task), () -> false, this::onEffects);
        }

        private void onEffects() {
            Conversation begun = conversation;
            if (begun != null) {
                begun.proceed();
            }
        }

        /** Reads until the client sends nothing more. The conversation then closes the connection. */
        void converse(Conversation begun) {
            conversation = begun;
            try {
                InputStream in = socket.getInputStream();
                byte[] buffer = new byte[BUFFER_BYTES];
                for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                    byte[] bytes = Arrays.copyOf(buffer, length);
                    after(Duration.ZERO, () -> begun.onBytes(bytes, 0, bytes.length));
                }
            } catch (IOException reset) {
                // The client is gone, as after the end of its bytes.
            }
            after(Duration.ZERO, begun::onInputEnd);
        }

        @Override
        public SocketAddress peer() {
            return socket.getRemoteSocketAddress();
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // run() handles failures
        public void after(Duration delay, Runnable action) {
            try {
                loop.schedule(() -> run(action), delay.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException stopped) {
                // The server is closed, and with it all sessions.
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
                // The reading thread notices it, too.
                close();
            }
        }

        @Override
        public void end(Ending ending) {
            if (ending != Ending.HALF_CLOSE) {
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
            EmbeddedServer.close(socket);
        }
    }
}
