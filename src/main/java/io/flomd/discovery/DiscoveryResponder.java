package io.flomd.discovery;

import io.flomd.observability.ServiceStatus;
import io.flomd.wire.FlomMessage.DiscoverAnswer;
import io.flomd.wire.MessageWriter;
import io.netty.channel.epoll.Epoll;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Ticker;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Answers clients that look for a lock server through a multicast group.
 *
 * <p>The responder has its own thread, so that queries do not delay lock clients. It runs only while the lock listener
 * is running.
 */
public final class DiscoveryResponder implements SmartLifecycle {
    /**
     * Spring lifecycle phase of the responder. The responder stops before the lock listener stops, but after the drain
     * has finished, because clients must still be able to find a standalone server while it is draining.
     */
    public static final int PHASE = WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE + 640;

    private static final Logger log = LoggerFactory.getLogger(DiscoveryResponder.class);
    private static final HostInterfaces NOTHING_SEEN = new HostInterfaces(List.of(), Set.of(), Set.of(), List.of());

    private final Settings settings;
    private final Supplier<@Nullable InetSocketAddress> lockListener;
    private final Predicate<InetAddress> mayAsk;
    private final DiscoveryListener listener;
    private final Consumer<Throwable> onFatalError;

    private @Nullable DiscoverySocket socket;
    private @Nullable Future<?> polling;
    private volatile HostInterfaces host = NOTHING_SEEN;
    private volatile ServiceStatus.Discovery status;

    /**
     * @param lockListener returns the address of the lock listener, or null while clients should not find it
     * @param mayAsk whether a client with this address may be answered
     * @param onFatalError receives an {@link Error}, after which the process must not continue
     */
    public DiscoveryResponder(
            Settings settings,
            Supplier<@Nullable InetSocketAddress> lockListener,
            Predicate<InetAddress> mayAsk,
            DiscoveryListener listener,
            Consumer<Throwable> onFatalError) {
        this.settings = settings;
        this.lockListener = lockListener;
        this.mayAsk = mayAsk;
        this.listener = listener;
        this.onFatalError = onFatalError;
        this.status = stopped();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** @throws DiscoveryException if the port is unavailable, or no interface can join the group */
    @Override
    public synchronized void start() {
        if (socket != null) {
            return;
        }
        InetAddress group = groupAddress();
        QueryHandler handler = new QueryHandler(
                settings,
                lockListener,
                address -> host.isOwn(address),
                mayAsk,
                listener,
                onFatalError,
                Ticker.systemTicker());
        DiscoverySocket opened = DiscoverySocket.open(
                Epoll.isAvailable(),
                group instanceof Inet6Address,
                settings.port(),
                // Make the buffer one byte larger than the limit, so that datagrams that are too long can be detected.
                settings.maxDatagramBytes() + 1,
                handler);
        try {
            int port = opened.channel().localAddress().getPort();
            GroupMembership membership = new GroupMembership(opened.channel(), new InetSocketAddress(group, port));
            // Join the multicast group on the event loop, because Netty completes the join synchronously there.
            opened.channel()
                    .eventLoop()
                    .submit(() -> updateInterfaces(group, membership, port))
                    .syncUninterruptibly();
            requireJoined(membership);
            long pollMillis = settings.interfacePoll().toMillis();
            polling = opened.channel()
                    .eventLoop()
                    .scheduleWithFixedDelay(
                            () -> poll(group, membership, port), pollMillis, pollMillis, TimeUnit.MILLISECONDS);
        } catch (RuntimeException e) {
            opened.close();
            status = stopped();
            throw e;
        }
        socket = opened;
        log.info("discovery is listening on UDP port {}, multicast group {}", status.port(), settings.group());
    }

    private InetAddress groupAddress() {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(settings.group());
        if (address == null || !address.isMulticastAddress()) {
            throw new DiscoveryException("flom.daemon.multicast-address = " + settings.group()
                    + ": not a multicast address. Use an address from 224.0.0.0 to 239.255.255.255, or in"
                    + " ff00::/8");
        }
        return address;
    }

    /**
     * Updates the interfaces and logs any failure, because an uncaught exception would silently cancel the periodic
     * task.
     */
    private void poll(InetAddress group, GroupMembership membership, int port) {
        try {
            updateInterfaces(group, membership, port);
        } catch (RuntimeException e) {
            log.error("the interfaces of this host could not be checked", e);
        } catch (Error e) {
            onFatalError.accept(e);
        }
    }

    /** Must run on the event loop. */
    private void updateInterfaces(InetAddress group, GroupMembership membership, int port) {
        String only = settings.networkInterface();
        try {
            host = HostInterfaces.scan(group instanceof Inet6Address, only.isEmpty() ? null : only);
        } catch (SocketException e) {
            log.warn("cannot list the interfaces of this host: {}", DiscoverySocket.textOf(e));
            return;
        }
        membership.follow(host.joinable(), host.existing());
        List<String> joined = membership.joinedNames();
        status = new ServiceStatus.Discovery(settings.group(), port, joined, !joined.isEmpty());
    }

    private void requireJoined(GroupMembership membership) {
        if (status.joined()) {
            return;
        }
        String only = settings.networkInterface();
        String refusal = membership.lastRefusal;
        String subject = only.isEmpty()
                ? "flom.daemon.multicast-address = " + settings.group() + ": cannot be joined on any interface"
                : "flom.network.network-interface = " + only + ": " + settings.group() + " cannot be joined on it";
        String reason = refusal == null ? "" : " (" + refusal + ")";
        throw new DiscoveryException(subject + reason
                + ". The interface must be up and have an address of the group's family; interfaces that are up: "
                + host.names() + hint());
    }

    private String hint() {
        boolean isIpv6 = groupAddress() instanceof Inet6Address;
        return host.lacks(isIpv6)
                ? ". This host has no "
                        + (isIpv6
                                ? "IPv6 address: use a group such as 239.255.0.1"
                                : "IPv4 address: use a group such as ff08::1")
                        + ", or disable discovery (flom.discovery.enabled=false)"
                : "";
    }

    /** Closes the socket, which also leaves the multicast group. */
    @Override
    public synchronized void stop() {
        DiscoverySocket open = socket;
        if (open != null) {
            if (polling != null) {
                polling.cancel(false);
            }
            open.close();
            socket = null;
            status = stopped();
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return socket != null;
    }

    public ServiceStatus.Discovery status() {
        return status;
    }

    private ServiceStatus.Discovery stopped() {
        return new ServiceStatus.Discovery(settings.group(), 0, List.of(), false);
    }

    /**
     * Settings of the responder.
     *
     * @param networkInterface name of the only interface to join; if empty, the responder joins on loopback and on all
     *     interfaces that support multicast
     * @param unicastAddress configured address of the lock listener, sent to clients
     * @param advertisedAddress address sent to clients instead; empty for none
     * @param maxDatagramBytes longest accepted query
     * @param repliesPerSecond maximum number of replies per second; it also bounds the number of remembered source
     *     addresses
     * @param interfacePoll time between two checks of this host's interfaces
     */
    public record Settings(
            String group,
            int port,
            String networkInterface,
            String unicastAddress,
            String advertisedAddress,
            int maxDatagramBytes,
            int datagramsPerSecond,
            int repliesPerSecond,
            int repliesPerSecondPerSource,
            Duration interfacePoll) {
        /**
         * Default size limit for a query. FLoM's own client sends only 78 bytes, but other clients may add whitespace
         * to the XML.
         */
        public static final int DEFAULT_MAX_DATAGRAM_BYTES = 1024;

        public static final Duration DEFAULT_INTERFACE_POLL = Duration.ofSeconds(5);

        /** Encodes the answer to a client, with the address of the lock listener. */
        byte[] answer(InetSocketAddress accepting) {
            return MessageWriter.encode(new DiscoverAnswer(hostFor(accepting), accepting.getPort()));
        }

        /**
         * Returns the address to which clients should connect. An empty result tells the client to connect to the
         * address from which the reply came.
         */
        private String hostFor(InetSocketAddress accepting) {
            if (!advertisedAddress.isEmpty()) {
                return advertisedAddress;
            }
            // Remove an IPv6 zone id such as %eth0, because it is valid only on this host.
            return accepting.getAddress().isAnyLocalAddress()
                    ? ""
                    : unicastAddress.split("%", 2)[0];
        }
    }
}
