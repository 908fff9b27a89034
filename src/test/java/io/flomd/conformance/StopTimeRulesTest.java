package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.GRANTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.engine.EngineClock;
import io.flomd.server.ServerSettings;
import io.flomd.server.TestServer;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockView;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules LK-394 and LK-395: the time that a client has to stop after it has lost its locks. */
class StopTimeRulesTest extends ServerUnderTest {
    private static final String PROXIED = "192.0.2.7:41234";

    /** Stop times run on the monotonic clock, so the tests set that too. */
    @Override
    EngineClock clock() {
        return new EngineClock() {
            @Override
            public long nowMicros() {
                return nowMicros.get();
            }

            @Override
            public long monotonicMicros() {
                return nowMicros.get();
            }
        };
    }

    private Peer holder(TestServer server, boolean isDirect, String attributes) {
        Peer peer = peer(server);
        String from = isDirect ? "127.0.0.1:" + peer.client.localPort() : PROXIED;
        peer.client.send(Peer.request("job", Peer.EX + " process=job from=" + from + " " + attributes));
        assertThat(peer.client.receive()).contains("state=\"session\"");
        assertThat(peer.next()).isEqualTo(GRANTED);
        return peer;
    }

    private static void revoke(TestServer server) {
        LockView.Holder lock = server.view().resources().get(0).holders().get(0);
        server.engine.revoke(lock.session(), lock.name(), lock.request(), "it hangs");
    }

    @ParameterizedTest
    @Rule("LK-394")
    @CsvSource({"false, 0, true", "false, 1, true", "true, 1, true", "true, 0, false"})
    void keepsLockOfClosedConnectionUnlessItsWorkHasEndedWithItsProcess(boolean isDirect, int outlives, boolean stops) {
        TestServer server = ownServer(limits());
        // The table's time must not be stale when the stop time begins.
        pass(server, 3_600_000_000L);

        holder(server, isDirect, "stop=7000 outlives=" + outlives).leave();

        pass(server, 6_999_999);
        assertThat(peer(server).tryLock("job")).isEqualTo(stops ? BUSY : GRANTED);
        if (stops) {
            pass(server, 1);
            assertThat(peer(server).tryLock("job")).isEqualTo(GRANTED);
        }
    }

    @Test
    void keepsLockOfDirectConnectionThatIsReset() {
        TestServer server = ownServer(limits());

        holder(server, true, "stop=7000").client.reset();

        await().until(() -> server.engine.query(LockTable::stoppingLocks) == 1);
        assertThat(peer(server).tryLock("job")).isEqualTo(BUSY);
    }

    @Test
    void revokedCommandGetsItsWholeStopTimeForEachLock() {
        TestServer server = ownServer(limits());
        Peer holder = holder(server, false, "stop=600000 outlives=1");
        assertThat(holder.tryLock("second")).isEqualTo(GRANTED);
        revoke(server);
        await().until(() -> server.engine.query(LockTable::stoppingLocks) == 2);

        pass(server, 599_000_000);

        assertThat(List.of(peer(server).tryLock("job"), peer(server).tryLock("second")))
                .containsOnly(BUSY);
    }

    @Test
    void silenceAddsNoStopTime() {
        TestServer server = closeAfterTest(new TestServer(
                TestServer.with(TestServer.settings("127.0.0.1"), "keepalive", new ServerSettings.Keepalive(2, 1, 1)),
                clock()));

        assertThat(holder(server, false, "stop=7000 outlives=1").next()).isEqualTo(Peer.END);

        await().until(() -> server.view().resources().get(0).holders().isEmpty());
    }

    @Test
    void disconnectsClientWhoseStopTimeIsNoTime() {
        assertThat(peer().ask("job", Peer.EX + " stop=-1")).isEqualTo(Peer.END);
        assertThat(peer().ask("job", Peer.EX + " stop=5s")).isEqualTo(Peer.END);
    }

    @Test
    @Rule("LK-395")
    void farewellFreesLocksOfOpenSession() {
        TestServer server = ownServer(limits());

        assertThat(holder(server, false, "stop=7000").ask("no-name", "stop=0")).isEqualTo(Peer.END);

        assertThat(peer(server).tryLock("job")).isEqualTo(GRANTED);
    }

    @Test
    void revokedClientCanOnlySayFarewell() {
        TestServer server = ownServer(limits());
        Peer holder = holder(server, true, "stop=600000");
        revoke(server);
        assertThat(holder.client.receive()).contains("state=\"revoked\"");
        assertThat(peer(server).tryLock("job")).isEqualTo(BUSY);

        holder.client.send(Peer.request("other", Peer.EX));
        assertThat(holder.ask("no-name", "stop=0")).isEqualTo(Peer.END);

        await().until(() -> server.engine.query(LockTable::stoppingLocks) == 0);
        assertThat(peer(server).tryLock("job")).isEqualTo(GRANTED);
        assertThat(peer(server).tryLock("other")).isEqualTo(GRANTED);
    }

    @Test
    void closesConnectionOfRevokedClientAfterItsStopTime() {
        TestServer server = ownServer(limits());
        Peer holder = holder(server, true, "stop=100");

        revoke(server);

        assertThat(holder.client.receive()).contains("state=\"revoked\"");
        assertThat(holder.next()).isEqualTo(Peer.END);
    }
}
