package io.flomd.discovery;

import io.flomd.client.ServerAddress;
import io.flomd.observability.ServiceStatus;
import io.flomd.wire.FlomMessage.DiscoverAnswer;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.TableIdentity;
import io.netty.channel.epoll.Epoll;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Ticker;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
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
 * <p>The responder has its own thread, so that queries do not delay lock clients. A second thread follows the host's
 * interfaces and watches the group for other lock tables. It runs only while the lock listener is running.
 */
public final class DiscoveryResponder implements SmartLifecycle {
    /**
     * Spring lifecycle phase of the responder. The responder stops before the lock listener stops, but after the drain
     * has finished, because clients must still be able to find a standalone server while it is draining.
     */
    public static final int PHASE = WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE + 640;

    private static final Logger log = LoggerFactory.getLogger(DiscoveryResponder.class);
    private static final HostInterfaces NOTHING_SEEN = new HostInterfaces(List.of(), Set.of(), List.of());

    private final Settings settings;
    private final Supplier<@Nullable InetSocketAddress> lockListener;
    private final TableClaim claim;
    private final Predicate<InetAddress> mayAsk;
    private final DiscoveryListener listener;
    private final Consumer<Throwable> onFatalError;

    private @Nullable DiscoverySocket socket;
    private @Nullable GroupMembership membership;
    private @Nullable ScheduledExecutorService checks;
    private volatile HostInterfaces host = NOTHING_SEEN;
    private volatile int port;
    private volatile List<String> joined = List.of();

    /**
     * @param lockListener returns the address of the lock listener, or null while clients should not find it
     * @param mayAsk whether a client with this address may be answered
     * @param onFatalError receives an {@link Error}, after which the process must not continue
     */
    public DiscoveryResponder(
            Settings settings,
            Supplier<@Nullable InetSocketAddress> lockListener,
            TableClaim claim,
            Predicate<InetAddress> mayAsk,
            DiscoveryListener listener,
            Consumer<Throwable> onFatalError) {
        this.settings = settings;
        this.lockListener = lockListener;
        this.mayAsk = mayAsk;
        this.listener = listener;
        this.onFatalError = onFatalError;
        this.claim = claim;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /**
     * Starts to answer. If no interface can join the group yet, the responder waits for one.
     *
     * @throws DiscoveryException if the group is invalid or the port is unavailable
     */
    @Override
    public synchronized void start() {
        if (socket != null) {
            return;
        }
        followInterfaces();
        GroupWatch watch =
                new GroupWatch(new ServerAddress.Multicast(settings.group(), port), settings.networkInterface(), claim);
        watch.elect();
        ScheduledExecutorService thread =
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-discovery-watch", true));
        checks = thread;
        repeat(thread, settings.interfacePoll(), this::followWhileRunning);
        repeat(thread, watch.interval(), watch::survey);
        log.info("discovery is listening on UDP port {}, multicast group {}", port, settings.group());
    }

    /**
     * Whether this is a temporary server that has found another server during its start, and will therefore never be
     * found.
     */
    public boolean isRedundant() {
        return !claim.isServing() && !claim.isUndecided();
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

    /** Repeats a check and logs its failures, because an uncaught exception would silently cancel it. */
    @SuppressWarnings("FutureReturnValueIgnored") // the checks end with their thread
    private void repeat(ScheduledExecutorService thread, Duration interval, Runnable check) {
        thread.scheduleWithFixedDelay(
                () -> {
                    try {
                        check.run();
                    } catch (RuntimeException e) {
                        log.error("the multicast group could not be checked", e);
                    } catch (Error e) {
                        onFatalError.accept(e);
                    }
                },
                0,
                interval.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private synchronized void followWhileRunning() {
        if (socket != null) {
            followInterfaces();
        }
    }

    /**
     * Replaces the socket if the interfaces have changed. The old socket answers until the new one has joined the
     * group.
     */
    private void followInterfaces() {
        InetAddress group = groupAddress();
        String only = settings.networkInterface();
        try {
            host = HostInterfaces.scan(group instanceof Inet6Address, only.isEmpty() ? null : only);
        } catch (SocketException e) {
            log.warn("cannot list the interfaces of this host: {}", DiscoverySocket.textOf(e));
        }
        if (membership != null && membership.isCurrent(host.joinable())) {
            return;
        }
        DiscoverySocket opened = DiscoverySocket.open(
                Epoll.isAvailable(),
                group instanceof Inet6Address,
                port == 0 ? settings.port() : port,
                // Make the buffer one byte larger than the limit, so that datagrams that are too long can be detected.
                settings.maxDatagramBytes() + 1,
                new QueryHandler(
                        settings,
                        lockListener,
                        claim,
                        address -> host.isOwn(address),
                        mayAsk,
                        listener,
                        onFatalError,
                        Ticker.systemTicker()));
        GroupMembership next = GroupMembership.join(opened.channel(), group, host.joinable());
        if (socket != null) {
            socket.close();
        }
        logChanges(next);
        socket = opened;
        membership = next;
        port = opened.channel().localAddress().getPort();
        joined = next.joinedNames();
    }

    private void logChanges(GroupMembership next) {
        List<String> now = next.joinedNames();
        List<String> known = membership == null ? List.of() : membership.refusals();
        joined.stream()
                .filter(name -> !now.contains(name))
                .forEach(name -> log.info("left multicast group {} on {}", settings.group(), name));
        now.stream()
                .filter(name -> !joined.contains(name))
                .forEach(name -> log.info("joined multicast group {} on {}", settings.group(), name));
        next.refusals().stream()
                .filter(why -> !known.contains(why))
                .forEach(why -> log.warn("cannot join multicast group {} on {}", settings.group(), why));
        if (now.isEmpty()) {
            String only = settings.networkInterface();
            String subject = only.isEmpty()
                    ? "flom.daemon.multicast-address = " + settings.group() + ": cannot be joined on any interface"
                    : "flom.network.network-interface = " + only + ": " + settings.group() + " cannot be joined on it";
            log.warn(
                    "{}. The server is not ready until the interface is up and has an address of the group's family; interfaces that are up: {}{}",
                    subject,
                    host.names(),
                    hint());
        }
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
            if (checks != null) {
                checks.shutdown();
            }
            open.close();
            socket = null;
            membership = null;
            port = 0;
            joined = List.of();
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return socket != null;
    }

    public ServiceStatus.Discovery status() {
        List<String> names = joined;
        return new ServiceStatus.Discovery(settings.group(), port, names, !names.isEmpty(), claim.otherTables());
    }

    /**
     * Settings of the responder.
     *
     * @param networkInterface name of the only interface to join; if empty, the responder joins on all interfaces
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
        byte[] answer(InetSocketAddress accepting, @Nullable TableIdentity table) {
            String host = hostFor(accepting);
            boolean isWildcard = !host.isEmpty() && accepting.getAddress().isAnyLocalAddress();
            return MessageWriter.encode(new DiscoverAnswer(host, accepting.getPort(), table, isWildcard));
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
