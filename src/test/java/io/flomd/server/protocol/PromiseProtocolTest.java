package io.flomd.server.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.conformance.Rule;
import io.flomd.engine.EffectSink;
import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineDecorator;
import io.flomd.engine.LeaseSecret;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.server.TestServer;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FreePorts;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ServerPlace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the messages of promises, and the Java client's reaction to them. */
@MostlyWaits
class PromiseProtocolTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final LockLimits LIMITS = LockLimits.INITIAL.with(TableLimit.LEASES, 10);
    private static final String SECRET = "s".repeat(22);
    private static final long GRACE_MICROS = 300_000_000;

    private final List<Supplier<LeaseKey>> keys = new CopyOnWriteArrayList<>();
    private final List<Long> boots = new CopyOnWriteArrayList<>();
    private final TestServer server = new TestServer(
            TestServer.settings("127.0.0.1"),
            EngineClock.WALL,
            LIMITS,
            ZoneOffset.UTC,
            (command, effects) -> {},
            this::recordingKeys);
    private final ServerPlace place = new ServerPlace(server.address().getPort());

    @AfterEach
    void stop() {
        place.close();
        server.close();
    }

    private LockEngine recordingKeys(LockEngine real) {
        return new EngineDecorator(real) {
            @Override
            public LockSession open(SessionInfo info, EffectSink sink) {
                return new EngineDecorator.SessionDecorator(super.open(info, sink)) {
                    @Override
                    public void acceptPromises(Supplier<LeaseKey> key) {
                        keys.add(key);
                    }

                    @Override
                    public void reportBoot(long boot) {
                        boots.add(boot);
                    }
                };
            }
        };
    }

    private SessionId holder() {
        return server.view().resources().get(0).holders().get(0).session();
    }

    /** Makes a promise as a stopping server does, but keeps the server running. */
    private void promise(SessionId session, LeaseKey key, long graceMicros) {
        server.engine.submit(now -> new LockCommand.Tick(now, EngineClock.WALL.monotonicMicros(), true));
        server.engine.submit(now -> new LockCommand.MakePromise(session, now, key, graceMicros));
    }

    private Socket connect() throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    private static String ask(Socket socket, String session, String attributes) throws IOException {
        socket.getOutputStream()
                .write((ScriptedServer.HEADER + "<msg level=\"3\" verb=\"1\" step=\"8\"><session " + session
                                + "/><resource mode=\"5\" create=\"1\" " + attributes + "/></msg>")
                        .replace('\'', '"')
                        .getBytes(StandardCharsets.UTF_8));
        return next(socket);
    }

    private static String next(Socket socket) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf("</msg>") < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the byte after %s", text).isPositive();
            text.append((char) next);
        }
        return text.toString().replace('"', '\'');
    }

    private String resume(String attributes) throws IOException {
        try (Socket socket = connect()) {
            return ask(socket, "", "name='' " + attributes);
        }
    }

    @Test
    @Rule("LK-390")
    void renewalsNamePromiseUntilItIsGivenUp() throws IOException {
        String lease = "lease='" + SECRET + "' ttl='30000'";
        LeaseKey key = LeaseSecret.keyOf(SECRET);
        try (Socket socket = connect();
                Socket old = connect()) {
            assertThat(ask(socket, lease, "name='' promise='0'")).doesNotContain("promise");
            ask(old, lease, "name=''");
            promise(key.session(), key, GRACE_MICROS);
            String number = "promise='" + server.engine.query(table -> table.promiseTo(key.session())) + "'";
            assertThat(next(socket)).contains("step='24'", "state='promised' left='300000' " + number);
            assertThat(ask(old, lease, "name=''")).doesNotContain("promise");
            assertThat(ask(socket, lease, "name='' promise='0'")).contains(number);
            ask(socket, lease, "name='' " + number);
            assertThat(ask(socket, lease, "name='' promise='0'")).doesNotContain("promise");
        }
    }

    @Test
    @Rule("LK-391")
    void onlyTheSecretResumesConnection() throws IOException {
        String secret;
        try (Socket socket = connect()) {
            ask(socket, "", "name='cg==' promise='0'");
            promise(holder(), keys.get(0).get(), GRACE_MICROS);
            String notice = next(socket);
            assertThat(notice).contains("state='promised' left='300000' promise='1' resume='");
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            secret = notice.replaceFirst(".* resume='([^']*)'.*", "$1");
        }
        assertThat(resume("promise='1' resume='1@" + SECRET + "'")).contains("state='lost'");
        assertThat(resume("promise='1' resume='" + secret + "'")).contains("state='bad-value'");
        assertThat(resume("promise='x' resume='1@" + secret + "'")).contains("state='bad-value'");
        assertThat(resume("promise='1' resume='1@" + secret + "'")).contains("state='resumed'");
        await().atMost(LIMIT).until(() -> holder().isAbsent());
        assertThat(resume("promise='1' resume='2@" + secret + "'")).contains("state='resumed'");
    }

    @Test
    @Rule("LK-393")
    void heartbeatReportsBootUnlessItIsInvalid() throws IOException {
        try (Socket socket = connect()) {
            ask(socket, "", "name='cg==' promise='0'");
            for (String boot : List.of("x", "", "-1", "0", "9".repeat(20), "77")) {
                ask(socket, "", "name='' promise='0' boot='" + boot + "'");
            }
            assertThat(boots).containsExactly(77L);
        }
    }

    private FlomClient client(@Nullable Duration lease) {
        return new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", place.port()))
                .lease(lease)
                .build());
    }

    @Test
    @Rule("LK-392")
    void temporaryServerEndsNoSessionOfPermanentOne() throws Exception {
        checkStandIn(false);
        checkStandIn(true);
    }

    private void checkStandIn(boolean hasLease) throws Exception {
        byte[] unknown = new LeaseAnswers(new LockAnswers("stand-in", true))
                .status(
                        new LockEffect.LeaseReply(new SessionId(1, 1), 0, LeaseStatus.NO_LEASE, null, null, 0),
                        false,
                        new LeaseAnswers.Details(null, null, null, null),
                        0);
        try (ScriptedServer standIn =
                        new ScriptedServer(new ScriptedServer.Send(new String(unknown, StandardCharsets.UTF_8)));
                FlomClient client = client(hasLease ? Duration.ofMinutes(10) : null)) {
            HeldLock lock = client.acquire(LockRequest.of("r"));
            if (hasLease) {
                place.end();
            }
            place.begin(standIn.port());
            if (!hasLease) {
                promise(holder(), keys.get(0).get(), GRACE_MICROS);
            }
            await().atMost(LIMIT).until(() -> standIn.received().size() > 2);
            assertThat(lock.isHeld()).isTrue();
            lock.release();
            place.begin(server.address().getPort());
            await().atMost(LIMIT)
                    .until(() -> server.view().resources().stream()
                            .allMatch(one -> one.holders().isEmpty()));
        }
    }

    @Test
    void clientThatStaysCutOffStopsBeforeItsPromiseEnds() throws Exception {
        try (FlomClient client = client(null);
                FlomClient other = new FlomClient(ClientSettings.of(
                        new ServerAddress.Tcp("127.0.0.1", server.address().getPort())))) {
            HeldLock lock = client.acquire(LockRequest.of("r"));
            place.begin(FreePorts.one());
            promise(holder(), keys.get(0).get(), 3_000_000);
            other.acquire(LockRequest.of("r"));
            assertThat(lock.isHeld()).isFalse();
            await().atMost(LIMIT).until(() -> lock.loss() != null);
            assertThat(lock.loss().detail()).contains("has not returned in time");
            assertThat(lock.timeToStop()).contains(Duration.ZERO);
        }
    }
}
