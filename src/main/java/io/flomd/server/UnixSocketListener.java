package io.flomd.server;

import io.flomd.wire.PortAlias;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;

/**
 * Listens on a Unix domain socket, for local clients that are not configured with a network address. If the socket's
 * file is removed, as by a cleaner of the temporary directory, it is created again. New clients would otherwise find no
 * server and start a second one. Thread-safe.
 */
final class UnixSocketListener {
    private static final Logger LOG = LoggerFactory.getLogger(UnixSocketListener.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long CHECK_MILLIS = 500;

    private final Path path;
    private final SocketFile file;
    private final String permissions;
    /** The configured port at 127.0.0.1, or 0 if there is none. */
    private final int loopbackPort;

    private final SocketTransport transport;
    private final ScheduledExecutorService watch =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-socket-file", true));
    private @Nullable DisposableServer server;
    private boolean hasWarned;

    /** @param tcp the address at which the server also listens */
    UnixSocketListener(ServerSettings settings, InetSocketAddress tcp) {
        boolean isAtLoopback =
                tcp.getAddress().isAnyLocalAddress() || tcp.getAddress().equals(NetUtil.LOCALHOST4);
        this.loopbackPort = isAtLoopback ? settings.port() : 0;
        this.path = Path.of(settings.socketPath());
        this.file = new SocketFile(path, Path.of(System.getProperty("java.io.tmpdir")));
        this.permissions = settings.socketPermissions();
        this.transport = settings.transport();
    }

    /** @param unbound a configured server whose listen address has not been set yet */
    @SuppressWarnings("FutureReturnValueIgnored") // failures are logged
    synchronized void start(TcpServer unbound) {
        if (transport == SocketTransport.NIO) {
            throw new ListenException(
                    "cannot listen on socket " + path
                            + ": Unix domain sockets require Linux with epoll; leave flom.daemon.socket-name empty",
                    new UnsupportedOperationException("no epoll"));
        }
        try {
            publish(unbound);
        } catch (IOException | RuntimeException e) {
            throw e instanceof ListenException listen
                    ? listen
                    : new ListenException("cannot listen on socket " + path + ": " + e, e);
        }
        LOG.info("listening for locks on socket {}", path);
        watch.scheduleWithFixedDelay(() -> restore(unbound), CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Replaces the listening socket. Established connections stay open. */
    private void publish(TcpServer unbound) throws IOException {
        close();
        try {
            file.publish(
                    permissions,
                    bound -> server = unbound.bindAddress(() -> new DomainSocketAddress(bound.toFile()))
                            .bindNow(TIMEOUT));
            if (loopbackPort != 0 && PortAlias.isNeededFor(path)) {
                file.addAlias(loopbackPort);
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private synchronized void restore(TcpServer unbound) {
        try {
            if (!watch.isShutdown() && (server == null || !file.isPublished())) {
                publish(unbound);
                hasWarned = false;
                LOG.warn("socket {} was removed, so it has been created again", path);
            }
        } catch (IOException | RuntimeException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn("socket {} was removed, and cannot be created again yet: {}", path, e.toString());
            }
        }
    }

    synchronized void stop() {
        watch.shutdown();
        if (close()) {
            file.remove();
        }
    }

    private boolean close() {
        DisposableServer listening = server;
        server = null;
        if (listening == null) {
            return false;
        }
        listening.disposeNow(TIMEOUT);
        return true;
    }
}
