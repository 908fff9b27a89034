package io.flomd.client.connection;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.Discovery;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import io.flomd.client.failover.AddressOrder;
import io.flomd.client.failover.Failover;
import io.flomd.client.failover.Home;
import io.flomd.client.transport.TcpTransport;
import io.flomd.client.transport.Transport;
import io.flomd.client.transport.UnixTransport;
import io.flomd.wire.ReturnCode;
import io.flomd.wire.TableIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Resolves every kind of {@link ServerAddress}, and connects to the addresses that the {@link Failover} chooses.
 * Thread-safe.
 */
public final class Connector {
    /** Longest path of a Unix domain socket that the system accepts, in bytes. */
    static final int MAX_SOCKET_PATH_BYTES = 107;

    /** For how long the lock table at a discovered address counts as known. This limits the rate of queries. */
    static final long IDENTIFIED_NANOS = 2_000_000_000;

    /**
     * An open transport.
     *
     * @param addressCount the number of server addresses that could have been tried when it was opened
     * @param home null unless the server was discovered
     */
    record Reached(
            Transport transport, int addressCount, @Nullable Home home) {
        Reached(Transport transport, int addressCount) {
            this(transport, addressCount, null);
        }
    }

    private final ClientSettings settings;
    private final ClientObserver observer;
    private final @Nullable TlsHandshake tls;
    private final AddressOrder order;
    /** When the remembered server was last asked for its lock table. */
    private volatile long identifiedNanos;

    /** Creates a connector that belongs to no client. */
    Connector(ClientSettings settings, ClientObserver observer) {
        this(settings, observer, new AddressOrder());
    }

    Connector(ClientSettings settings, ClientObserver observer, AddressOrder order) {
        this.order = order;
        this.settings = settings;
        this.observer = observer;
        this.tls =
                settings.tls() == null && settings.clientToken() == null ? null : new TlsHandshake(settings, observer);
    }

    /**
     * Connects to the first reachable server.
     *
     * @param connectAttempt names the servers to avoid, and aborts this call if it is abandoned
     * @throws ServerUnavailableException if no server is reachable
     * @throws FlomException if the address is invalid, or TLS fails
     */
    Connection connect(ConnectAttempt connectAttempt) {
        try {
            return start(open(connectAttempt));
        } catch (FlomException noOther) {
            try {
                if (connectAttempt.candidates.switchToLastResort()) {
                    return start(open(connectAttempt));
                }
            } catch (FlomException e) {
                e.addSuppressed(noOther);
                throw e;
            }
            throw noOther;
        }
    }

    private Connection start(Reached reached) {
        Connection connection = Connection.start(reached.transport(), reached.addressCount(), observer);
        connection.home = reached.home();
        return connection;
    }

    /** Remembers a discovered server, so that the next connection tries it before running discovery. */
    void remember(Home server, long answeredNanos) {
        identifiedNanos = answeredNanos;
        order.onDiscovered(server);
    }

    private Reached open(ConnectAttempt connectAttempt) {
        ServerAddress server = settings.server();
        NetworkInterface scope = HostResolver.networkInterface(settings.networkInterface());
        if (server instanceof ServerAddress.Unix unix) {
            return new Reached(openUnix(unix.path(), connectAttempt), 1);
        }
        if (server instanceof ServerAddress.Tcp tcp) {
            return openTcp(tcp.host(), tcp.port(), scope, connectAttempt, 0);
        }
        if (server instanceof ServerAddress.Cluster cluster) {
            return openAny(order.ofNodes(cluster.nodes()), scope, connectAttempt);
        }
        return openDiscovered((ServerAddress.Multicast) server, scope, connectAttempt);
    }

    private Transport openUnix(Path path, ConnectAttempt connectAttempt) {
        if (path.toString().getBytes(StandardCharsets.UTF_8).length > MAX_SOCKET_PATH_BYTES) {
            throw new FlomException(
                    ReturnCode.BUFFER_OVERFLOW,
                    "socket path '" + path + "' is longer than " + MAX_SOCKET_PATH_BYTES + " bytes");
        }
        if (connectAttempt.candidates.avoids(path.toString())) {
            throw new ServerUnavailableException("no other server at socket " + path, null);
        }
        observer.onConnecting(path.toString());
        try {
            Transport transport = UnixTransport.connect(path, settings.connectTimeout(), connectAttempt);
            return announced(transport);
        } catch (IOException e) {
            throw new ServerUnavailableException("no server at socket " + path + ": " + e.getMessage(), e);
        }
    }

    /** Connects to the first reachable node. */
    private Reached openAny(
            List<ServerAddress.Tcp> nodes, @Nullable NetworkInterface scope, ConnectAttempt connectAttempt) {
        List<String> failures = new ArrayList<>();
        FlomException last = null;
        boolean allRefused = true;
        for (int i = 0; i < nodes.size(); i++) {
            ServerAddress.Tcp node = nodes.get(i);
            try {
                Reached reached = openTcp(node.host(), node.port(), scope, connectAttempt, nodes.size() - 1 - i);
                order.onNodeReached(node);
                return new Reached(reached.transport(), reached.addressCount() + i);
            } catch (FlomException e) {
                failures.add(e.getMessage());
                allRefused &= !FailureKind.of(e).isOutage();
                last = e;
            }
        }
        if (last != null && allRefused) {
            throw FailureKind.REFUSED.mark(new FlomException(last.code(), String.join("; ", failures), last));
        }
        throw new ServerUnavailableException(String.join("; ", failures), last);
    }

    /**
     * Connects to the first reachable address of a host.
     *
     * @param others the number of addresses of other hosts that can be tried afterwards
     */
    private Reached openTcp(
            String host, int port, @Nullable NetworkInterface scope, ConnectAttempt connectAttempt, int others) {
        return openFirst(
                host, port, preferredFirst(HostResolver.resolve(host, port, scope)), connectAttempt, others, 0);
    }

    /** @param detours the number of further addresses that are tried only if no connection can be established */
    Reached openFirst(
            String host,
            int port,
            List<InetSocketAddress> addresses,
            ConnectAttempt connectAttempt,
            int others,
            int detours) {
        Exception last = null;
        int left = others + addresses.size();
        for (InetSocketAddress address : addresses) {
            left--;
            if (connectAttempt.candidates.avoids(TcpTransport.text(address))) {
                continue;
            }
            try {
                return new Reached(
                        openAddress(host, address, left + 1, detours, connectAttempt), others + addresses.size());
            } catch (IOException | FlomException e) {
                // A server that refuses this client says more than an address without a server.
                last = last instanceof FlomException ? last : e;
            }
        }
        if (last instanceof FlomException tlsFailure) {
            throw tlsFailure;
        }
        String why = last == null ? "" : ": " + last.getMessage();
        throw new ServerUnavailableException("no server at " + TcpTransport.text(host, port) + why, last);
    }

    private Transport openAddress(
            String host, InetSocketAddress address, int left, int detours, ConnectAttempt connectAttempt)
            throws IOException {
        String place = TcpTransport.text(address);
        observer.onConnecting(place);
        Duration limit = Duration.ofNanos(connectAttempt.plan.connectNanos(settings, left + detours));
        Duration handshake = Duration.ofNanos(connectAttempt.plan.handshakeNanos(settings, left));
        TcpTransport tcp = TcpTransport.connect(address, limit, settings.keepalive(), connectAttempt);
        Transport transport = announced(tls == null ? tcp : tls.over(tcp, host, handshake));
        order.onAddressReached(place);
        return transport;
    }

    private List<InetSocketAddress> preferredFirst(InetSocketAddress[] addresses) {
        List<InetSocketAddress> ordered = new ArrayList<>(addresses.length);
        for (InetSocketAddress place : addresses) {
            ordered.add(order.isPreferred(TcpTransport.text(place)) ? 0 : ordered.size(), place);
        }
        return ordered;
    }

    /** Reports the new connection to the observer, and closes it if the observer throws. */
    private Transport announced(Transport transport) {
        try {
            observer.onConnected(transport.server());
            return transport;
        } catch (RuntimeException | Error e) {
            transport.close();
            throw e;
        }
    }

    private Reached openDiscovered(
            ServerAddress.Multicast target, @Nullable NetworkInterface scope, ConnectAttempt connectAttempt) {
        Discovery discovery = new Discovery(target, settings.serviceName(), scope, settings.discovery(), observer);
        Home known = remembered(discovery, connectAttempt.plan.home());
        if (known != null) {
            try {
                return openPlace(known, connectAttempt, 1, 0);
            } catch (FlomException goneOrMovedOrNameless) {
                // The server may have moved, so search again.
                order.onDiscovered(null);
            }
        }
        List<Discovery.Answer> answers = Internals.findAll(discovery, connectAttempt);
        if (answers.isEmpty()) {
            throw new ServerUnavailableException(
                    "no server answered discovery queries at " + Discovery.describe(target, settings.serviceName()),
                    null);
        }
        try {
            return openAnswered(answers, connectAttempt);
        } catch (ServerUnavailableException unreachable) {
            // Other nodes of a cluster may have answered too late, so ask once more and wait for them.
            for (Discovery.Answer answer : answers) {
                answer.places()
                        .forEach(place ->
                                connectAttempt.candidates.avoid(TcpTransport.text(place.host(), place.port())));
            }
            List<Discovery.Answer> slower = answers.get(0).is(TableIdentity.Kind.CLUSTER)
                    ? Internals.findAll(discovery, connectAttempt)
                    : List.of();
            if (slower.isEmpty()) {
                throw unreachable;
            }
            return openAnswered(slower, connectAttempt);
        }
    }

    /**
     * Returns the server to try before a new discovery, or null. It may have been replaced while the client was idle,
     * and a new session would then look for the wrong table when it has to return.
     *
     * @param own the home of the session that needs the connection, or null
     */
    private @Nullable Home remembered(Discovery discovery, @Nullable Home own) {
        Home known = order.discovered();
        long now = System.nanoTime();
        if (known == null) {
            return null;
        } else if (own != null) {
            return own.isTable(known.table()) || own.isReplacedAt(known.place()) ? known : null;
        } else if (known.table() != null && now - identifiedNanos >= IDENTIFIED_NANOS) {
            identifiedNanos = now;
            if (discovery.isOutdated(known)) {
                order.onDiscovered(null);
                return null;
            }
        }
        return known;
    }

    /** Connects to the first reachable one of the discovered servers. */
    private Reached openAnswered(List<Discovery.Answer> answers, ConnectAttempt connectAttempt) {
        FlomException first = null;
        for (int i = 0; i < answers.size(); i++) {
            int others = Math.max(answers.size() - 1 - i, answers.get(i).is(TableIdentity.Kind.CLUSTER) ? 1 : 0);
            try {
                Reached reached = openAnswer(answers.get(i), connectAttempt, others);
                remember(Objects.requireNonNull(reached.home()), answers.get(i).arrivedNanos());
                // Further servers may exist, so always allow for a failover.
                return new Reached(reached.transport(), Math.max(2, reached.addressCount() + i), reached.home());
            } catch (FlomException e) {
                first = first == null ? e : first;
            }
        }
        throw Objects.requireNonNull(first);
    }

    /**
     * Connects to the announced address or, if that is unreachable, to the source of the answer. The source is treated
     * exactly as if the answer had announced it, so it passes the same checks, and a forged answer gains nothing.
     */
    private Reached openAnswer(Discovery.Answer answer, ConnectAttempt connectAttempt, int others) {
        Discovery.Found source = answer.source();
        try {
            return openPlace(new Home(answer.place(), answer.table()), connectAttempt, others, source == null ? 0 : 1);
        } catch (FlomException announced) {
            FailureKind kind = FailureKind.of(announced);
            if (source == null || (kind != FailureKind.NO_SERVER && kind != FailureKind.NO_PATH)) {
                throw announced;
            }
            try {
                return openPlace(new Home(source, answer.table()), connectAttempt, others, 0);
            } catch (ServerUnavailableException e) {
                throw new ServerUnavailableException(announced.getMessage() + "; " + e.getMessage(), e);
            }
        }
    }

    private Reached openPlace(Home server, ConnectAttempt connectAttempt, int others, int detours) {
        Discovery.Found place = server.place();
        List<InetSocketAddress> addresses =
                preferredFirst(HostResolver.resolve(place.host(), place.port(), place.scope()));
        Reached reached = openFirst(place.host(), place.port(), addresses, connectAttempt, others, detours);
        return new Reached(reached.transport(), reached.addressCount(), server);
    }
}
