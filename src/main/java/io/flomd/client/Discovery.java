package io.flomd.client;

import io.flomd.client.connection.AnswerFilter;
import io.flomd.client.connection.ConnectAttempt;
import io.flomd.client.connection.HostResolver;
import io.flomd.client.connection.QuerySocket;
import io.flomd.client.failover.Home;
import io.flomd.client.transport.TcpTransport;
import io.flomd.client.transport.Times;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import io.flomd.wire.TableIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds a server by sending a UDP query to a multicast group or to one host.
 *
 * <p>After the first answer, it listens briefly for others. They must all stand for the same lock table (ADR-26).
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class Discovery {
    /** For how long further answers are collected after the first one. */
    private static final long WINDOW_NANOS = 20_000_000;

    /** For how long a remembered server may take to identify itself. A call waits for that, so it is short. */
    private static final long CHECK_NANOS = 100_000_000;

    /** The number of answers to one query after which the rest is ignored. */
    static final int MAX_ANSWERS = 256;

    private final ServerAddress.Multicast target;
    private final @Nullable String serviceName;
    private final @Nullable NetworkInterface networkInterface;
    private final DiscoverySettings settings;
    private final ClientObserver observer;

    /** Creates the search of a client without a service name. */
    public Discovery(
            ServerAddress.Multicast target,
            @Nullable NetworkInterface networkInterface,
            DiscoverySettings settings,
            ClientObserver observer) {
        this(target, null, networkInterface, settings, observer);
    }

    /**
     * Creates a search.
     *
     * @param serviceName the name that an answer must have, or null if the client has none
     * @param networkInterface the interface on which queries are sent, or null for all suitable ones
     */
    public Discovery(
            ServerAddress.Multicast target,
            @Nullable String serviceName,
            @Nullable NetworkInterface networkInterface,
            DiscoverySettings settings,
            ClientObserver observer) {
        this.target = target;
        this.serviceName = serviceName;
        this.networkInterface = networkInterface;
        this.settings = settings;
        this.observer = observer;
    }

    /**
     * The address of a discovered server.
     *
     * @param host the address that the server advertises, or else the source address of its answer
     * @param scope the interface of a link-local IPv6 address; otherwise null
     */
    public record Found(String host, int port, @Nullable NetworkInterface scope) {
        /** Whether both have the same host and port. */
        public boolean isAt(Found other) {
            return host.equals(other.host) && port == other.port;
        }
    }

    /**
     * The answer of one server.
     *
     * @param source the address from which the answer came, if the server listens there too; otherwise null
     * @param table null if the server sends no identity
     * @param text the datagram
     * @param arrivedNanos when it was received, in {@link System#nanoTime()}
     */
    public record Answer(
            Found place, @Nullable Found source, @Nullable TableIdentity table, String text, long arrivedNanos) {
        /** Returns the addresses of the server, in the order in which they are tried. */
        public List<Found> places() {
            return source == null ? List.of(place) : List.of(place, source);
        }

        /** Returns the address as {@code host:port}. */
        public String server() {
            return TcpTransport.text(place.host(), place.port());
        }

        /** Whether the server has declared this kind. */
        public boolean is(TableIdentity.Kind kind) {
            return table != null && table.kind() == kind;
        }
    }

    /**
     * Searches for a server.
     *
     * @return null if no server answered within {@code attempts × timeout}
     * @throws FlomException if the target cannot be resolved, a query cannot be sent, different lock tables answer, or
     *     only a server that requires a service name answers a client without one
     */
    public @Nullable Found find() {
        List<Answer> all = findAll();
        return all.isEmpty() ? null : all.get(0).place();
    }

    /** Like {@link #find()}, but returns every server that answered, the fastest first. */
    public List<Answer> findAll() {
        return findAll(new ConnectAttempt());
    }

    /**
     * Like {@link #findAll()}, but omits servers that {@code connectAttempt} must avoid, and stops if the attempt is
     * abandoned.
     */
    List<Answer> findAll(ConnectAttempt connectAttempt) {
        InetSocketAddress group = group();
        observer.onDiscoveryStart(group);
        byte[] query = MessageWriter.encode(new FlomMessage.DiscoverRequest());
        try (QuerySocket socket = new QuerySocket(group, networkInterface, settings.ttl(), observer)) {
            connectAttempt.closeOnAbandon(socket);
            AnswerFilter filter = new AnswerFilter(serviceName, connectAttempt.plan.home());
            List<Answer> refused = new ArrayList<>();
            List<Answer> usable = List.of();
            for (int attempt = 0; attempt < settings.attempts() && usable.isEmpty(); attempt++) {
                observer.onDiscoveryQuery(attempt, group, new String(query, StandardCharsets.UTF_8));
                socket.send(query);
                observer.onDiscoveryWait(attempt);
                usable = collect(socket, filter, connectAttempt, refused);
                observer.onDiscoveryEnd(
                        attempt, group, usable.isEmpty() ? null : usable.get(0).text());
            }
            if (usable.isEmpty() && !refused.isEmpty()) {
                throw needsName(refused.get(0));
            }
            return usable;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Sends one query on behalf of a server, and returns all answers that arrive within the timeout. */
    public List<Answer> survey(TableIdentity own) {
        try (QuerySocket socket = new QuerySocket(group(), networkInterface, settings.ttl(), observer)) {
            socket.send(MessageWriter.encode(new FlomMessage.DiscoverRequest(own)));
            long deadlineNanos = System.nanoTime() + Times.nanos(settings.timeout());
            List<Answer> all = new ArrayList<>();
            for (Answer next = socket.receive(AnswerFilter.NONE, deadlineNanos);
                    next != null && all.size() < MAX_ANSWERS;
                    next = socket.receive(AnswerFilter.NONE, deadlineNanos)) {
                all.add(next);
            }
            return all;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Sends one query, and returns whether another lock table now answers at the address of a remembered server. */
    public boolean isOutdated(Home server) {
        try (QuerySocket socket = new QuerySocket(group(), networkInterface, settings.ttl(), ClientObserver.NONE)) {
            socket.send(MessageWriter.encode(new FlomMessage.DiscoverRequest()));
            long deadlineNanos = System.nanoTime() + CHECK_NANOS;
            for (int i = 0; i < MAX_ANSWERS; i++) {
                Answer next = socket.receive(AnswerFilter.NONE, deadlineNanos);
                if (next == null) {
                    break;
                }
                for (Found place : next.places()) {
                    if (place.isAt(server.place())) {
                        return !server.isTable(next.table());
                    }
                }
            }
            return false;
        } catch (IOException | FlomException noMulticast) {
            // The server may be reachable all the same.
            return false;
        }
    }

    /** Names the group and the service of a search, for messages. */
    public static String describe(ServerAddress.Multicast target, @Nullable String serviceName) {
        return target + (serviceName == null ? "" : " for the service " + serviceName);
    }

    private InetSocketAddress group() {
        return HostResolver.resolve(target.host(), target.port(), networkInterface)[0];
    }

    private FlomException failure(IOException cause) {
        return new FlomException(
                ReturnCode.SOCKET_ERROR,
                "discovery failed at " + describe(target, serviceName) + ": " + cause.getMessage(),
                cause);
    }

    /**
     * Receives the answers to one query, and returns those of the servers that may be tried.
     *
     * @param refused receives the first answer that the filter refuses
     */
    private List<Answer> collect(
            QuerySocket socket, AnswerFilter filter, ConnectAttempt connectAttempt, List<Answer> refused) {
        List<Answer> all = new ArrayList<>();
        Map<String, Answer> usable = new LinkedHashMap<>();
        long deadlineNanos = System.nanoTime() + Times.nanos(settings.timeout());
        for (Answer next = socket.receive(filter, deadlineNanos);
                next != null && all.size() < MAX_ANSWERS;
                next = socket.receive(filter, deadlineNanos)) {
            observer.onDiscovered(next.server(), next.is(TableIdentity.Kind.TEMPORARY));
            for (Answer earlier : all) {
                requireSameTable(earlier, next);
            }
            all.add(next);
            if (filter.refuses(next)) {
                if (refused.isEmpty()) {
                    refused.add(next);
                }
            } else if (!isAvoided(next, connectAttempt)) {
                deadlineNanos = usable.isEmpty() ? next.arrivedNanos() + WINDOW_NANOS : deadlineNanos;
                usable.putIfAbsent(next.server(), next);
            }
        }
        return List.copyOf(usable.values());
    }

    private void requireSameTable(Answer one, Answer other) {
        if (!TableIdentity.differ(one.table(), other.table())) {
            return;
        }
        String problem = "two servers with different lock tables answer at " + describe(target, serviceName) + ": "
                + describe(one) + " and " + describe(other);
        if (one.is(TableIdentity.Kind.TEMPORARY) || other.is(TableIdentity.Kind.TEMPORARY)) {
            throw new ServerUnavailableException(problem + "; a temporary one exits when its jobs have finished", null);
        }
        throw new FlomException(
                ReturnCode.INVALID_OPTION,
                problem + "; stop one of them, give each its own multicast group, or specify the server's address"
                        + ". To be safe from other servers, give yours a service name that no other has (flom.discovery.service-name), and its clients the same name (--service-name)");
    }

    private FlomException needsName(Answer answer) {
        return new FlomException(
                ReturnCode.INVALID_OPTION,
                "only the server " + describe(answer) + " answers at " + target
                        + ", and this client has no service name. If that is your service, give the client its name"
                        + " (--service-name, ServiceName or flom.client.service-name), or set"
                        + " flom.discovery.welcome-unnamed-clients on the server");
    }

    /** Names a server and its service. Anyone can send an answer, so its text is escaped. */
    private static String describe(Answer answer) {
        TableIdentity table = answer.table();
        String service = table == null ? null : table.service();
        return EscapedText.plain(answer.server() + (service == null ? "" : " (service " + service + ")"));
    }

    private static boolean isAvoided(Answer answer, ConnectAttempt connectAttempt) {
        for (Found place : answer.places()) {
            if (!isAvoided(place, connectAttempt)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether every address of the discovered server is one that {@code connectAttempt} must avoid. Names are resolved
     * first, because one server can be written in several ways.
     */
    private static boolean isAvoided(Found place, ConnectAttempt connectAttempt) {
        try {
            for (InetSocketAddress address : HostResolver.resolve(place.host(), place.port(), place.scope())) {
                if (!connectAttempt.candidates.avoids(TcpTransport.text(address))) {
                    return false;
                }
            }
            return true;
        } catch (FlomException withoutAddress) {
            // The connection attempt that follows will report that the name cannot be resolved.
            return false;
        }
    }
}
