package io.flomd.client;

import io.flomd.wire.FlomMessage;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Finds a server by sending a UDP query to a multicast group or to one host.
 *
 * <p>The first valid answer to any query wins; all others are ignored.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class Discovery {
    private static final int MAX_ANSWER_BYTES = 1024;

    private final ServerAddress.Multicast target;
    private final @Nullable NetworkInterface networkInterface;
    private final DiscoverySettings settings;
    private final ClientObserver observer;

    /**
     * Creates a search.
     *
     * @param networkInterface the interface on which queries are sent, or null to let the operating system choose
     */
    public Discovery(
            ServerAddress.Multicast target,
            @Nullable NetworkInterface networkInterface,
            DiscoverySettings settings,
            ClientObserver observer) {
        this.target = target;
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
    public record Found(String host, int port, @Nullable NetworkInterface scope) {}

    /**
     * Searches for a server.
     *
     * @return null if no server answered within {@code attempts × timeout}
     * @throws FlomException if the target cannot be resolved, or a query cannot be sent
     */
    public @Nullable Found find() {
        return find(new ConnectAttempt());
    }

    /**
     * Like {@link #find()}, but ignores servers that {@code connectAttempt} must avoid, and stops if the attempt is
     * abandoned.
     */
    @Nullable
    Found find(ConnectAttempt connectAttempt) {
        InetSocketAddress group = HostResolver.resolve(target.host(), target.port(), networkInterface)[0];
        observer.onDiscoveryStart(group);
        byte[] query = MessageWriter.encode(new FlomMessage.DiscoverRequest());
        String queryText = new String(query, StandardCharsets.UTF_8);
        try (MulticastSocket socket = open()) {
            connectAttempt.closeOnAbandon(socket);
            for (int attempt = 0; attempt < settings.attempts(); attempt++) {
                observer.onDiscoveryQuery(attempt, group, queryText);
                send(socket, query, group);
                observer.onDiscoveryWait(attempt);
                Answer answer = awaitAnswer(socket, settings.timeout(), connectAttempt);
                observer.onDiscoveryEnd(attempt, group, answer == null ? null : answer.text());
                if (answer != null) {
                    return answer.place();
                }
            }
            return null;
        } catch (IOException e) {
            throw new FlomException(
                    ReturnCode.SOCKET_ERROR, "discovery failed at " + target + ": " + e.getMessage(), e);
        }
    }

    /** Opens a socket on an unshared port. On a shared port, answers could be delivered to another process. */
    static MulticastSocket unsharedSocket() throws IOException {
        MulticastSocket socket = new MulticastSocket(null);
        socket.setReuseAddress(false);
        socket.bind(new InetSocketAddress(0));
        return socket;
    }

    private MulticastSocket open() throws IOException {
        MulticastSocket socket = unsharedSocket();
        try {
            socket.setOption(StandardSocketOptions.IP_MULTICAST_TTL, settings.ttl());
            if (networkInterface != null) {
                socket.setNetworkInterface(networkInterface);
            }
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        return socket;
    }

    private void send(MulticastSocket socket, byte[] query, InetSocketAddress group) {
        try {
            socket.send(new DatagramPacket(query, query.length, group));
        } catch (IOException e) {
            throw new FlomException(
                    ReturnCode.SENDTO_ERROR,
                    "discovery query to " + TcpTransport.text(group) + " cannot be sent: " + e.getMessage(),
                    e);
        }
    }

    private record Answer(Found place, String text) {}

    private @Nullable Answer awaitAnswer(MulticastSocket socket, Duration timeout, ConnectAttempt connectAttempt) {
        long deadlineNanos = System.nanoTime() + Times.nanos(timeout);
        DatagramPacket packet = new DatagramPacket(new byte[MAX_ANSWER_BYTES], MAX_ANSWER_BYTES);
        try {
            while (true) {
                long leftMillis = Times.millis(Duration.ofNanos(deadlineNanos - System.nanoTime()));
                if (leftMillis <= 0) {
                    return null;
                }
                socket.setSoTimeout((int) Math.min(Integer.MAX_VALUE, leftMillis));
                packet.setLength(MAX_ANSWER_BYTES);
                socket.receive(packet);
                FlomMessage.DiscoverAnswer message = parse(packet);
                if (message != null) {
                    Found place = locate(message, packet.getAddress());
                    if (!isAvoided(place, connectAttempt)) {
                        return new Answer(
                                place, new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8));
                    }
                }
                observer.onDiscoveryIgnored((InetSocketAddress) packet.getSocketAddress());
            }
        } catch (SocketTimeoutException noAnswer) {
            return null;
        } catch (IOException e) {
            throw new FlomException(
                    ReturnCode.RECVFROM_ERROR,
                    "cannot receive a discovery response from " + target + ": " + e.getMessage(),
                    e);
        }
    }

    /**
     * Whether every address of the discovered server is one that {@code connectAttempt} must avoid. Names are resolved
     * first, because one server can be written in several ways.
     */
    private static boolean isAvoided(Found place, ConnectAttempt connectAttempt) {
        try {
            for (InetSocketAddress address : HostResolver.resolve(place.host(), place.port(), place.scope())) {
                if (!connectAttempt.avoids(TcpTransport.text(address))) {
                    return false;
                }
            }
            return true;
        } catch (FlomException withoutAddress) {
            // The connection attempt that follows will report that the name cannot be resolved.
            return false;
        }
    }

    private static FlomMessage.@Nullable DiscoverAnswer parse(DatagramPacket packet) {
        try {
            FlomMessage message = MessageReader.readDatagram(packet.getData(), 0, packet.getLength(), MAX_ANSWER_BYTES);
            return message instanceof FlomMessage.DiscoverAnswer answer && answer.port() > 0 && answer.port() <= 0xFFFF
                    ? answer
                    : null;
        } catch (MalformedMessageException e) {
            return null;
        }
    }

    /**
     * Returns the interface on which the answer arrived. A link-local sender is reachable only through that interface.
     */
    private static @Nullable NetworkInterface scopeOf(Inet6Address sender, @Nullable NetworkInterface otherwise) {
        try {
            int index = sender.getScopeId();
            NetworkInterface heardOn = index == 0 ? null : NetworkInterface.getByIndex(index);
            return heardOn == null ? otherwise : heardOn;
        } catch (SocketException e) {
            return otherwise;
        }
    }

    private Found locate(FlomMessage.DiscoverAnswer message, InetAddress sender) {
        NetworkInterface scope = sender instanceof Inet6Address v6 ? scopeOf(v6, networkInterface) : networkInterface;
        String host = message.address().isEmpty() ? sender.getHostAddress() : message.address();
        return new Found(host, message.port(), scope);
    }
}
