package io.flomd.client.connection;

import io.flomd.client.ClientObserver;
import io.flomd.client.Discovery;
import io.flomd.client.FlomException;
import io.flomd.client.transport.TcpTransport;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.ReturnCode;
import java.io.Closeable;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The UDP socket of one {@link Discovery}. It sends each query on every suitable interface. Not thread-safe. */
public final class QuerySocket implements Closeable {
    private static final int MAX_ANSWER_BYTES = 1024;

    private final MulticastSocket socket;
    private final InetSocketAddress group;
    private final @Nullable NetworkInterface networkInterface;
    private final ClientObserver observer;
    private final DatagramPacket received = new DatagramPacket(new byte[MAX_ANSWER_BYTES], MAX_ANSWER_BYTES);

    /** @param networkInterface the only interface to use, or null */
    public QuerySocket(
            InetSocketAddress group, @Nullable NetworkInterface networkInterface, int ttl, ClientObserver observer)
            throws IOException {
        this.group = group;
        this.networkInterface = networkInterface;
        this.observer = observer;
        socket = unsharedSocket();
        try {
            socket.setOption(StandardSocketOptions.IP_MULTICAST_TTL, ttl);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Opens a socket on an unshared port. On a shared port, answers could be delivered to another process. */
    static MulticastSocket unsharedSocket() throws IOException {
        MulticastSocket socket = new MulticastSocket(null);
        socket.setReuseAddress(false);
        socket.bind(new InetSocketAddress(0));
        return socket;
    }

    /**
     * Sends the query.
     *
     * @throws FlomException if the query cannot be sent on any interface
     */
    public void send(byte[] query) {
        DatagramPacket packet = new DatagramPacket(query, query.length, group);
        try {
            List<NetworkInterface> all = networkInterface == null ? suitableInterfaces() : List.of(networkInterface);
            if (all.isEmpty()) {
                socket.send(packet);
            } else {
                sendOnEach(all, packet);
            }
        } catch (IOException e) {
            throw new FlomException(
                    ReturnCode.SENDTO_ERROR,
                    "discovery query to " + TcpTransport.text(group) + " cannot be sent: " + e.getMessage(),
                    e);
        }
    }

    private void sendOnEach(List<NetworkInterface> all, DatagramPacket packet) throws IOException {
        IOException failure = null;
        boolean hasLeftHost = false;
        for (NetworkInterface next : all) {
            try {
                socket.setNetworkInterface(next);
                socket.send(packet);
                hasLeftHost |= !next.isLoopback();
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null && !hasLeftHost) {
            throw failure;
        }
    }

    /**
     * Returns the interfaces that can carry the query, with loopback last. An empty list leaves the choice to the
     * routing table. That is also done if loopback is the only one, because a host without a network must not conclude
     * that no server exists.
     */
    private List<NetworkInterface> suitableInterfaces() throws SocketException {
        List<NetworkInterface> networks = new ArrayList<>();
        List<NetworkInterface> loopback = new ArrayList<>();
        if (!group.getAddress().isMulticastAddress()
                || (group.getAddress() instanceof Inet6Address v6 && v6.getScopeId() != 0)) {
            return networks;
        }
        for (NetworkInterface next : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            try {
                // The multicast flag is no criterion. Some VLAN devices lack it, but Linux sends multicast on them.
                if (hasFamilyOfGroup(next) && next.isUp()) {
                    (next.isLoopback() ? loopback : networks).add(next);
                }
            } catch (SocketException gone) {
                // The interface has disappeared since it was listed.
            }
        }
        if (!networks.isEmpty()) {
            networks.addAll(loopback);
        }
        return networks;
    }

    private boolean hasFamilyOfGroup(NetworkInterface candidate) {
        for (InetAddress address : Collections.list(candidate.getInetAddresses())) {
            if (address.getClass() == group.getAddress().getClass()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the next valid answer that passes the filter, or null if none arrives by the deadline. An answer that is
     * already waiting is returned even after the deadline, so that a client on a busy host misses none.
     */
    public Discovery.@Nullable Answer receive(AnswerFilter filter, long deadlineNanos) {
        try {
            do {
                socket.setSoTimeout((int) Math.max(
                        1,
                        Math.min(
                                Integer.MAX_VALUE,
                                TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()) + 1)));
                received.setLength(MAX_ANSWER_BYTES);
                socket.receive(received);
                long arrivedNanos = System.nanoTime();
                FlomMessage.DiscoverAnswer message = parse(received);
                Discovery.Answer answer = message == null ? null : filter.apply(answerOf(message, arrivedNanos));
                if (answer != null) {
                    return answer;
                }
                observer.onDiscoveryIgnored((InetSocketAddress) received.getSocketAddress());
            } while (System.nanoTime() - deadlineNanos < 0);
            return null;
        } catch (SocketTimeoutException noAnswer) {
            return null;
        } catch (IOException e) {
            throw new FlomException(
                    ReturnCode.RECVFROM_ERROR,
                    "cannot receive a discovery response from " + TcpTransport.text(group) + ": " + e.getMessage(),
                    e);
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

    private Discovery.Answer answerOf(FlomMessage.DiscoverAnswer message, long arrivedNanos) {
        InetAddress sender = received.getAddress();
        NetworkInterface scope = sender instanceof Inet6Address v6 ? scopeOf(v6, networkInterface) : networkInterface;
        Discovery.Found source = new Discovery.Found(sender.getHostAddress(), message.port(), scope);
        String host = message.address().isEmpty() ? source.host() : message.address();
        // Unless the server listens on all addresses, another one may have its port at the source address.
        boolean offersSource = message.isWildcard() && !host.equals(source.host());
        return new Discovery.Answer(
                new Discovery.Found(host, message.port(), scope),
                offersSource ? source : null,
                message.table(),
                new String(received.getData(), 0, received.getLength(), StandardCharsets.UTF_8),
                arrivedNanos);
    }

    @Override
    public void close() {
        socket.close();
    }
}
