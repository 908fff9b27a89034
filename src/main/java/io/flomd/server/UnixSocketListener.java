package io.flomd.server;

import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;

/** Listens on a Unix domain socket, for local clients that are not configured with a network address. */
final class UnixSocketListener {
    private static final Logger LOG = LoggerFactory.getLogger(UnixSocketListener.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Path path;
    private final SocketFile file;
    private final String permissions;
    private final SocketTransport transport;
    private @Nullable DisposableServer server;

    UnixSocketListener(ServerSettings settings) {
        this.path = Path.of(settings.socketPath());
        this.file = new SocketFile(path, Path.of(System.getProperty("java.io.tmpdir")));
        this.permissions = settings.socketPermissions();
        this.transport = settings.transport();
    }

    /** @param unbound a configured server whose listen address has not been set yet */
    void start(TcpServer unbound) {
        if (transport == SocketTransport.NIO) {
            throw new ListenException(
                    "cannot listen on socket " + path
                            + ": Unix domain sockets require Linux with epoll; leave flom.daemon.socket-name empty",
                    new UnsupportedOperationException("no epoll"));
        }
        try {
            file.publish(
                    permissions,
                    bound -> server = unbound.bindAddress(() -> new DomainSocketAddress(bound.toFile()))
                            .bindNow(TIMEOUT));
        } catch (IOException | RuntimeException e) {
            close();
            throw e instanceof ListenException listen
                    ? listen
                    : new ListenException("cannot listen on socket " + path + ": " + e, e);
        }
        LOG.info("listening for locks on socket {}", path);
    }

    void stop() {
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
