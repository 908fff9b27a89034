package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.SystemRequirements;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a holder loses its locks when its network fails silently, so that the server never receives a FIN or RST.
 */
@Tag("system")
class VanishedPeerIT {
    private static final int PORT = 28_015;
    private static final Duration START_LIMIT = Duration.ofSeconds(20);
    private static final String CLIENT = "client-token-of-tests";

    private final NetworkNamespaces networks = new NetworkNamespaces();

    @BeforeEach
    void requireSystem() {
        SystemRequirements.requireNamespaces("bridge", "ip", "ss", "sysctl", "curl");
    }

    @AfterEach
    void remove() {
        networks.close();
        assertThat(NetworkNamespaces.leftOver()).isEmpty();
    }

    @Test
    void freesLocksOfUnreachableHolderWithinTcpKeepaliveTimeout() {
        requireLocksFreedInTime(5, 1, 3, "epoll");
    }

    @ParameterizedTest(name = "time {0} s, intvl {1} s, probes {2}, {3}")
    @CsvSource({"2, 1, 2, epoll", "3, 2, 4, epoll", "5, 1, 3, io_uring"})
    @Tag("release")
    void freesLocksInTimeWithOtherTimersAndTransports(int time, int interval, int probes, String transport) {
        requireLocksFreedInTime(time, interval, probes, transport);
    }

    /**
     * Three holders for each IP version become unreachable. One of them is idle. The server sends each of the other two
     * a grant, which they can no longer acknowledge.
     */
    private void requireLocksFreedInTime(int time, int interval, int probes, String transport) {
        if (transport.equals("io_uring")) {
            SystemRequirements.requireIoUring();
        }
        Switch lan = networks.network("lan");
        Host server = host(lan, "server", 1);
        Host doomed = host(lan, "doomed", 2);
        Host healthy = host(lan, "healthy", 3);
        FlomdServer flomd = FlomdServer.start(
                server,
                PORT,
                "flom.daemon.unicast-address=::",
                "flom.discovery.enabled=false",
                "flom.server.transport=" + transport,
                "flom.network.tcp-keepalive-time=" + time,
                "flom.network.tcp-keepalive-intvl=" + interval,
                "flom.network.tcp-keepalive-probes=" + probes);
        RunningProcess holder = Jvm.start(doomed, LockProbe.class);
        RunningProcess waiter = Jvm.start(healthy, LockProbe.class);
        for (Case each : Case.ALL) {
            each.prepare(holder, waiter);
        }

        lan.cut(doomed, "eth0");
        long cutNanos = System.nanoTime();
        // Make the server send grants that are never acknowledged, either immediately or when the first keepalive probe
        // is due.
        Case.ALL.forEach(each -> each.sendUnacknowledged(waiter, Duration.ofSeconds(time)));

        Duration formula = Duration.ofSeconds(time + (long) interval * probes);
        for (Case each : Case.ALL) {
            long grantedNanos = each.awaitGrant(waiter, formula.multipliedBy(2).plusSeconds(5));
            double seconds = (grantedNanos - cutNanos) / 1e9;
            System.out.printf(
                    Locale.ROOT,
                    "%d/%d/%d %s: freed after %.2f s, formula %d s%n",
                    time,
                    interval,
                    probes,
                    each.id(),
                    seconds,
                    formula.toSeconds());
            assertThat(seconds)
                    .as(each.id() + ": not by a FIN or RST, and in time")
                    .isBetween((double) time, formula.toSeconds() + 1.0);
        }
        assertThat(flomd.counter("flom_connections_lost_total{reason=\"vanished\"}"))
                .isEqualTo(Case.ALL.size());
    }

    /**
     * An idle holder keeps its lock through every outage that is shorter than intvl × (probes − 1), which is 4 s here.
     * The test starts each outage at the worst moment, just before the first keepalive probe. Both tested outages are
     * shorter than intvl × probes, but only the first is shorter than 4 s.
     */
    @ParameterizedTest(name = "an outage of {0} ms")
    @CsvSource({"3500, true", "5500, false"})
    @Tag("release")
    void keepsLockOnlyIfNetworkOutageIsShortEnoughForTcpKeepalive(long outageMillis, boolean survives)
            throws InterruptedException {
        Switch lan = networks.network("lan");
        Host server = host(lan, "server", 1);
        Host client = host(lan, "client", 2);
        FlomdServer flomd = FlomdServer.start(
                server,
                PORT,
                "flom.daemon.unicast-address=::",
                "flom.discovery.enabled=false",
                "flom.network.tcp-keepalive-time=3",
                "flom.network.tcp-keepalive-intvl=4",
                "flom.network.tcp-keepalive-probes=2");
        RunningProcess holder = Jvm.start(client, LockProbe.class);
        holder.tell("connect job 10.77.0.1 " + PORT);
        holder.tell("lock job job");
        long silentSince = holder.await("the grant", START_LIMIT, "answer job 16 0"::equals)
                .atNanos();

        // The probes are due after 3 s and 7 s, and the server gives up after 11 s.
        sleepUntil(silentSince, 2300);
        lan.setForwarding(client, "eth0", false);
        sleepUntil(silentSince, 2300 + outageMillis);
        lan.setForwarding(client, "eth0", true);
        sleepUntil(silentSince, 13_000);

        assertThat(flomd.counter("flom_connections_lost_total{reason=\"vanished\"}"))
                .isEqualTo(survives ? 0 : 1);
        RunningProcess other = Jvm.start(server, LockProbe.class);
        other.tell("connect job 127.0.0.1 " + PORT);
        other.tell("lock job job");
        assertThat(other.await("an answer", START_LIMIT, line -> line.startsWith("answer"))
                        .text())
                .as("1 means that the request waits")
                .isEqualTo(survives ? "answer job 16 1" : "answer job 16 0");
    }

    /**
     * Sleeps for a fixed time. There is no condition to wait for, because the duration of an outage is the input of the
     * test.
     */
    private static void sleepUntil(long startNanos, long millis) {
        Duration left = Duration.ofMillis(millis).minusNanos(System.nanoTime() - startNanos);
        if (!left.isNegative()) {
            await().pollDelay(left).atMost(left.plus(START_LIMIT)).until(() -> true);
        }
    }

    /**
     * The server's writes to the event stream still succeed after the client has become unreachable, because the kernel
     * buffers them. The client's lease must expire anyway.
     */
    @Test
    void expiresLeaseWhenEventStreamClientBecomesUnreachable() {
        Switch lan = networks.network("lan");
        Host server = host(lan, "server", 1);
        Host doomed = host(lan, "doomed", 2);
        FlomdServer flomd = FlomdServer.start(
                server,
                PORT,
                "flom.discovery.enabled=false",
                "server.address=0.0.0.0",
                "flom.http.idle-timeout=2s",
                "flom.admin.client-token=" + CLIENT);
        String lease = "http://10.77.0.1:" + flomd.httpPort() + "/api/v1/lease";
        String lock = lease + "/locks/1";
        assertThat(doomed.run(curl("the-lease-of-the-doomed", "-XPUT", "-dttl=2s", "-dresource=/job", lock)))
                .contains("held");
        doomed.start(curl("the-lease-of-the-doomed", lease + "/events"))
                .await("the first text", START_LIMIT, ":"::equals);
        lan.cut(doomed, "eth0");
        assertThat(server.run(
                        curl("the-lease-of-the-healthy", "-XPUT", "-dttl=1m", "-dresource=/job", "-dwait=1m", lock)))
                .contains("held");
    }

    private static String[] curl(String lease, String... arguments) {
        Stream<String> head =
                Stream.of("curl", "-sSN", "-H", "Authorization: Bearer " + CLIENT, "-H", "Flom-Lease: " + lease);
        return Stream.concat(head, Stream.of(arguments)).toArray(String[]::new);
    }

    private Host host(Switch lan, String name, int number) {
        Host host = networks.host(name);
        host.plug(lan, "eth0", "10.77.0." + number + "/24", "fd77::" + number + "/64");
        return host;
    }

    /** Whether and when the server sends a message to a holder that has become unreachable. */
    private enum Sent {
        NOTHING,
        AT_ONCE,
        LATE
    }

    /**
     * A connection whose client will become unreachable during the test.
     *
     * @param id the name of the connection and of the lock that it holds
     */
    private record Case(String id, String serverAddress, Sent sent) {
        static final List<Case> ALL = List.of(
                new Case("idle4", "10.77.0.1", Sent.NOTHING),
                new Case("flight4", "10.77.0.1", Sent.AT_ONCE),
                new Case("late4", "10.77.0.1", Sent.LATE),
                new Case("idle6", "fd77::1", Sent.NOTHING),
                new Case("flight6", "fd77::1", Sent.AT_ONCE),
                new Case("late6", "fd77::1", Sent.LATE));

        void prepare(RunningProcess holder, RunningProcess waiter) {
            if (sent != Sent.NOTHING) {
                // Let the healthy host hold a second lock. The host that will become unreachable waits for that lock.
                open(waiter, "other" + id);
                waiter.tell("lock other" + id + " other" + id);
                answered(waiter, "other" + id, "16 0");
            }
            open(holder, id);
            holder.tell("lock " + id + " " + id);
            answered(holder, id, "16 0");
            if (sent != Sent.NOTHING) {
                holder.tell("lock " + id + " other" + id);
                answered(holder, id, "16 1");
            }
            open(waiter, id);
            waiter.tell("lock " + id + " " + id);
            answered(waiter, id, "16 1");
        }

        void sendUnacknowledged(RunningProcess waiter, Duration delay) {
            String grant = "unlock other" + id + " other" + id;
            switch (sent) {
                case NOTHING -> {}
                case AT_ONCE -> waiter.tell(grant);
                case LATE -> waiter.tell("later " + delay.toMillis() + " " + grant);
            }
        }

        long awaitGrant(RunningProcess waiter, Duration limit) {
            return waiter.await("grant of " + id, limit, line -> line.equals("answer " + id + " 24 0"))
                    .atNanos();
        }

        private void open(RunningProcess client, String connection) {
            client.tell("connect " + connection + " " + serverAddress + " " + PORT);
            client.await("a connection", START_LIMIT, line -> line.equals("connected " + connection));
        }

        private static void answered(RunningProcess client, String connection, String stepAndCode) {
            client.await(
                    "answer " + stepAndCode + " to " + connection,
                    START_LIMIT,
                    line -> line.equals("answer " + connection + " " + stepAndCode));
        }
    }
}
