package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.access.AccessRules;
import io.flomd.server.protocol.ServerListener.Rejection;
import io.flomd.table.model.SessionInfo;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SourceLimitsTest {
    @Test
    void appliesConnectionLimitToEachClientAddressSeparately() throws Exception {
        SourceLimits limits = new SourceLimits(new ServerSettings.PerSource(2, 0, 0), System::nanoTime);
        SourceLimits.Permit first = limits.enter(address("192.0.2.7"));
        assertThat(first.rejection).isNull();
        assertThat(limits.enter(address("192.0.2.7")).rejection).isNull();
        SourceLimits.Permit third = limits.enter(address("192.0.2.7"));
        assertThat(third.rejection).isEqualTo(Rejection.TOO_MANY_CONNECTIONS_OF_SOURCE);
        assertThat(limits.enter(address("192.0.2.8")).rejection).isNull();
        third.leave();
        third.leave();
        assertThat(limits.enter(address("192.0.2.7")).rejection).isNotNull().satisfies(x -> first.leave());
    }

    @Test
    void stopsCountingConnectionAsPendingHandshakeAfterItsFirstMessage() throws Exception {
        SourceLimits limits = new SourceLimits(new ServerSettings.PerSource(0, 1, 0), System::nanoTime);
        SourceLimits.Permit first = limits.enter(address("192.0.2.7"));
        SourceLimits.Permit second = limits.enter(address("192.0.2.7"));
        assertThat(second.rejection).isEqualTo(Rejection.TOO_MANY_HANDSHAKES_OF_SOURCE);
        second.leave();
        first.onFirstMessage();
        first.onFirstMessage();
        assertThat(limits.enter(address("192.0.2.7")).rejection).isNull();
        assertThat(limits.enter(address("192.0.2.7")).rejection).isNotNull();
    }

    @Test
    void treatsIpv6NetworkAsOneClient() throws Exception {
        SourceLimits limits = new SourceLimits(new ServerSettings.PerSource(1, 0, 0), System::nanoTime);
        limits.enter(address("2001:db8:0:1::1"));
        assertThat(limits.enter(address("2001:db8:0:1:ffff::2")).rejection).isNotNull();
        assertThat(limits.enter(address("2001:db8:0:2::1")).rejection).isNull();
        limits.enter(address("192.0.2.7"));
        byte[] mapped = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, (byte) 192, 0, 2, 7};
        assertThat(limits.enter(client(Inet6Address.getByAddress(null, mapped, -1))).rejection)
                .isNotNull();
    }

    @Test
    void forgetsClientAddressAfterItsLastConnectionCloses() throws Exception {
        SourceLimits limits = new SourceLimits(new ServerSettings.PerSource(1, 1, 0), System::nanoTime);
        SourceLimits.Permit permit = limits.enter(address("192.0.2.7"));
        limits.enter(address("192.0.2.8")).leave();
        assertThat(limits.sourcesRemembered()).isEqualTo(1);
        permit.leave();
        assertThat(limits.sourcesRemembered()).isZero();
    }

    @Test
    void doesNotTrackClientsToWhichNoPerAddressLimitApplies() throws Exception {
        SourceLimits bounded = new SourceLimits(new ServerSettings.PerSource(1, 1, 0), System::nanoTime);
        SourceLimits unbounded = new SourceLimits(ServerSettings.PerSource.UNBOUNDED, System::nanoTime);
        for (int i = 0; i < 3; i++) {
            assertThat(bounded.enter(new SessionInfo("unix", "local", null, 0)).rejection)
                    .isNull();
            assertThat(unbounded.enter(address("192.0.2.7")).rejection).isNull();
        }
        assertThat(bounded.sourcesRemembered()).isZero();
        assertThat(unbounded.sourcesRemembered()).isZero();
    }

    @Test
    void rejectsConnectionsAboveLimitUntilAnotherConnectionCloses() {
        ServerSettings settings =
                TestServer.with(TestServer.settings("127.0.0.1"), "perSource", new ServerSettings.PerSource(2, 1, 0));
        try (TestServer server = new TestServer(settings, AccessRules.of(List.of()));
                TestClient first = server.connect()) {
            assertThat(first.lock("a")).contains("rc=\"0\"");
            TestClient silent = server.connect();
            await().atMost(Duration.ofSeconds(60)).until(() -> server.server.open.get() == 2);
            try (TestClient third = server.connect()) {
                assertThat(third.isClosedByPeer()).isTrue();
            }
            silent.close();
            await().atMost(Duration.ofSeconds(60)).until(() -> server.server.open.get() == 1);
            TestClient stillSilent = server.connect();
            await().atMost(Duration.ofSeconds(60)).until(() -> server.server.open.get() == 2);
            assertThat(stillSilent.lock("b")).contains("rc=\"0\"");
            stillSilent.close();
            assertThat(server.seen)
                    .filteredOn(text -> text.startsWith("rejected"))
                    .containsExactly("rejected TOO_MANY_CONNECTIONS_OF_SOURCE");
        }
    }

    @Test
    void delaysRequestsAboveTheRateLimit() throws Exception {
        AtomicLong nanos = new AtomicLong(-5);
        SourceLimits limits = new SourceLimits(new ServerSettings.PerSource(0, 0, 4), nanos::get);
        SourceLimits.Permit one = limits.enter(address("192.0.2.7"));
        SourceLimits.Permit other = limits.enter(address("192.0.2.7"));
        for (int i = 0; i < 4; i++) {
            assertThat(other.pauseNanos()).isZero();
            (i % 2 == 0 ? one : other).countRequest();
        }
        assertThat(one.pauseNanos()).isEqualTo(250_000_000);
        assertThat(limits.enter(address("192.0.2.8")).pauseNanos()).isZero();
        nanos.addAndGet(250_000_000);
        assertThat(one.pauseNanos()).isZero();
        one.countRequest();
        assertThat(one.pauseNanos()).isEqualTo(250_000_000);
        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        for (int i = 0; i < 4; i++) {
            assertThat(one.pauseNanos()).as("a long rest allows no more").isZero();
            one.countRequest();
        }
        assertThat(one.pauseNanos()).isPositive();
    }

    @Test
    void reconnectingDoesNotResetRateLimit() throws Exception {
        AtomicLong nanos = new AtomicLong();
        SourceLimits limits = new SourceLimits(new ServerSettings.PerSource(0, 0, 1), nanos::get);
        SourceLimits.Permit first = limits.enter(address("192.0.2.7"));
        first.countRequest();
        first.leave();
        SourceLimits.Permit second = limits.enter(address("192.0.2.7"));
        assertThat(second.pauseNanos()).isPositive();
        second.leave();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        limits.enter(address("192.0.2.8")).leave();
        assertThat(limits.sourcesRemembered()).isZero();
    }

    @Test
    void forgetsIdleClientsEvenWhileAnotherClientStaysBusy() throws Exception {
        AtomicLong nanos = new AtomicLong();
        SourceLimits limits = new SourceLimits(new ServerSettings.PerSource(0, 0, 10), nanos::get);
        SourceLimits.Permit busy = limits.enter(address("192.0.2.7"));
        for (int i = 0; i < 10_000; i++) {
            busy.countRequest();
            if (i % 100 == 0) {
                // Simulate a client that opens a new connection for each lock.
                busy.leave();
                busy = limits.enter(address("192.0.2.7"));
            }
            SourceLimits.Permit once = limits.enter(address("10.0." + i / 250 + "." + i % 250));
            once.countRequest();
            once.leave();
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
        }
        assertThat(limits.sourcesRemembered())
                .as("the busy one, and those whose request counts for another tenth of a second")
                .isEqualTo(1 + 100);
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
        limits.enter(address("192.0.2.8")).leave();
        assertThat(limits.sourcesRemembered()).isEqualTo(1);
    }

    @Test
    void delaysRequestsAboveRateLimitInsteadOfRefusingThem() {
        ServerSettings settings =
                TestServer.with(TestServer.settings("127.0.0.1"), "perSource", new ServerSettings.PerSource(0, 0, 10));
        try (TestServer server = new TestServer(settings, AccessRules.of(List.of()));
                TestClient client = server.connect()) {
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < 12; i++) {
                all.append(TestClient.lockMessage("r" + i, 5, true));
            }
            client.send(all.toString());
            for (int i = 0; i < 12; i++) {
                assertThat(client.receive()).contains("rc=\"0\"");
            }
            assertThat(server.seen).contains("source paused");
        }
    }

    @Test
    void doesNotDisconnectClientDelayedByRateLimit() {
        ServerSettings settings = TestServer.settings(
                "127.0.0.1", "", new ServerSettings.Keepalive(60, 10, 6), 1000, Duration.ofMillis(200));
        settings = TestServer.with(settings, "perSource", new ServerSettings.PerSource(0, 1, 1));
        try (TestServer server = new TestServer(settings, AccessRules.of(List.of()));
                TestClient first = server.connect()) {
            assertThat(first.lock("a")).contains("rc=\"0\"");
            try (TestClient second = server.connect()) {
                assertThat(second.lock("b")).contains("rc=\"0\"");
            }
            assertThat(server.violations()).isEmpty();
        }
    }

    private static SessionInfo address(String text) throws UnknownHostException {
        return client(InetAddress.getByName(text));
    }

    private static SessionInfo client(InetAddress address) {
        return new SessionInfo("tcp", FlomServer.textOf(new InetSocketAddress(address, 1)), null, 0);
    }
}
