package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.BUSY_LATER;
import static io.flomd.testing.Answers.CANNOT_LOCK;
import static io.flomd.testing.Answers.CANNOT_LOCK_LATER;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static io.flomd.testing.Answers.INVALID_NAME;
import static io.flomd.testing.Answers.INVALID_OPTION;
import static io.flomd.testing.Answers.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseSecret;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the rules LK-35x: leases, which outlive the connections that use them. */
class LeaseRulesTest extends ServerUnderTest {
    private static final String TTL = "ttl=60000";
    private static final String SHARED = "mode=3 wait=1 create=1";

    @Override
    LockLimits limits() {
        return LockLimits.INITIAL.with(TableLimit.LEASES, 1_000);
    }

    /** Uses the real clock, because leases expire by monotonic time, which these tests cannot advance. */
    @Override
    EngineClock clock() {
        return EngineClock.WALL;
    }

    private static String secret(String test) {
        return test + "-0000000000000000000000";
    }

    /** Returns a client that has opened its own lease. */
    private Peer leased(String test) {
        Peer peer = peer();
        assertThat(peer.say(Peer.lease(secret(test), TTL))).isEqualTo(OK + " opened");
        return peer;
    }

    private static String lock(long request, String name, String attributes) {
        return Peer.request(name, attributes + " request=" + request);
    }

    @Test
    @Rule("LK-350")
    void leaseCanBeOpenedRenewedAndClosed() {
        Peer peer = peer();
        assertThat(peer.say(Peer.lease(secret("a350"), ""))).isEqualTo(CANNOT_LOCK + " no-lease");
        assertThat(peer.say(Peer.lease(secret("a350"), TTL))).isEqualTo(OK + " opened");
        assertThat(peer.lastLeaseReply().leftMillis()).isEqualTo(60_000);
        assertThat(peer.say(Peer.lease(secret("a350"), "ttl=70000"))).isEqualTo(OK + " renewed");
        assertThat(peer.say(Peer.lease(secret("a350"), ""))).isEqualTo(OK + " renewed");
        assertThat(peer.lastLeaseReply().leftMillis()).isEqualTo(70_000);
        assertThat(peer.say(Peer.lease(secret("a350"), "ttl=0"))).isEqualTo(OK + " lease-over");
        assertThat(peer.say(Peer.lease(secret("a350"), "ttl=0"))).isEqualTo(OK + " lease-over");
        assertThat(peer.say(Peer.lease(secret("a350"), TTL))).isEqualTo(CANNOT_LOCK + " lease-over");
        assertThat(peer.lock("a350")).as("the connection has locks of its own").isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-351")
    void returnsExistingLockForDuplicateRequest() {
        Peer peer = leased("a351");
        assertThat(peer.say(lock(7, "a351", Peer.EX))).isEqualTo(GRANTED + " held 7");
        assertThat(peer.last().token()).isNull();
        assertThat(peer.say(lock(7, "a351", Peer.EX + " token=1"))).isEqualTo(GRANTED + " held 7");
        Long token = peer.last().token();
        assertThat(token).isPositive();
        assertThat(peer.say(lock(7, "a351", Peer.EX))).isEqualTo(GRANTED + " held 7");
        assertThat(peer.last().token()).isEqualTo(token);
        assertThat(peer.say(lock(7, "b351", Peer.EX))).isEqualTo(CANNOT_LOCK + " other-request 7");
        assertThat(peer.say(lock(8, "s351.x", Peer.EX))).isEqualTo(GRANTED + " s351 held 8");
        assertThat(peer().tryLock("a351")).isEqualTo(BUSY);
    }

    @Test
    @Rule("LK-352")
    void notifiesClientWhenWaitingRequestIsGrantedOrRefused() {
        Peer holder = peer();
        holder.lock("a352");
        Peer peer = leased("a352");
        assertThat(peer.say(lock(1, "a352", Peer.EX_AT_ONCE))).isEqualTo(BUSY + " refused 1");
        assertThat(peer.say(lock(2, "a352", Peer.EX + " token=1 hold=50000"))).isEqualTo(ENQUEUED + " waiting 2");
        assertThat(peer.say(lock(2, "a352", Peer.EX))).isEqualTo(ENQUEUED + " waiting 2");
        assertThat(peer.say(lock(3, "a352", Peer.EX + " limit=1"))).isIn(ENQUEUED + " waiting 3", BUSY + " refused 3");
        assertThat(peer.next()).isEqualTo(BUSY_LATER + " refused 3");
        assertThat(peer.lastLeaseReply().reason()).isEqualTo("the wait timed out");
        holder.client.unlock("a352");
        assertThat(peer.next()).isEqualTo(GRANTED_LATER + " held 2");
        assertThat(peer.last().token()).isPositive();
        assertThat(peer.lastLeaseReply().leftMillis()).isBetween(1L, 50_000L);
    }

    @Test
    @Rule("LK-353")
    void resourceStaysLockedUntilLeaseReleasesBothOfItsSharedLocks() {
        Peer peer = leased("a353");
        peer.say(lock(1, "a353", SHARED));
        peer.say(lock(2, "a353", SHARED));
        assertThat(peer.say(Peer.unlock(1, "a353"))).isEqualTo(OK + " released 1");
        assertThat(peer.say(Peer.unlock(1, "a353"))).isEqualTo(OK + " released 1");
        assertThat(peer().tryLock("a353")).isEqualTo(BUSY);
        assertThat(peer.say(Peer.unlock(2, "a353"))).isEqualTo(OK + " released 2");
        assertThat(peer.say(lock(2, "a353", SHARED))).isEqualTo(OK + " released 2");
        assertThat(peer().tryLock("a353")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-354")
    void enforcesHoldAndKeepTimes() {
        Peer peer = leased("a354");
        assertThat(peer.say(lock(1, "a354", Peer.EX + " hold=60000 keep=50000")))
                .isEqualTo(GRANTED + " held 1");
        assertThat(peer.lastLeaseReply().leftMillis()).isBetween(50_000L, 60_000L);
        assertThat(peer.say(Peer.unlock(1, "a354"))).isEqualTo(OK + " kept 1");
        assertThat(peer.lastLeaseReply().leftMillis()).isBetween(40_000L, 50_000L);
        assertThat(peer().tryLock("a354")).isEqualTo(BUSY);
        assertThat(peer.say(lock(2, "b354", Peer.EX + " hold=1"))).isEqualTo(GRANTED + " held 2");
        assertThat(peer.next()).isEqualTo(BUSY_LATER + " expired 2");
        assertThat(peer().tryLock("b354")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-355")
    void notifiesClientWhenLockIsRevokedOrLeaseExpires() {
        Peer peer = leased("a355");
        peer.say(lock(1, "a355", Peer.EX));
        server().engine.revoke(LeaseSecret.keyOf(secret("a355")).session(), ResourceName.of("a355"), 1, "make room");
        assertThat(peer.next()).isEqualTo(BUSY_LATER + " revoked 1");
        assertThat(peer.lastLeaseReply().reason()).isEqualTo("make room");
        assertThat(peer.say(Peer.lease(secret("b355"), "ttl=1000"))).isEqualTo(OK + " opened");
        assertThat(peer.next()).isEqualTo(CANNOT_LOCK_LATER + " lease-over");
        assertThat(peer.lastLeaseReply().reason()).isEqualTo("it was not renewed in time");
        assertThat(peer.say(lock(2, "a355", Peer.EX))).isEqualTo(CANNOT_LOCK + " lease-over 2");
    }

    @Test
    @Rule("LK-356")
    void leaseOutlivesItsConnection() {
        Peer first = leased("a356");
        first.say(lock(1, "a356", Peer.EX));
        Peer second = peer();
        assertThat(second.say(Peer.lease(secret("a356"), ""))).isEqualTo(OK + " renewed");
        first.leave();
        assertThat(second.say(lock(1, "a356", Peer.EX))).isEqualTo(GRANTED + " held 1");
        second.leave();
        assertThat(peer().tryLock("a356")).isEqualTo(BUSY);
        Peer third = peer();
        assertThat(third.say(Peer.lease(secret("a356"), "ttl=0"))).isEqualTo(OK + " lease-over");
        assertThat(peer().tryLock("a356")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-357")
    void connectionUsesOneLeaseAtATime() {
        Peer peer = leased("a357");
        peer.say(lock(1, "a357", Peer.EX));
        peer.client.send(lock(2, "b357", Peer.EX) + Peer.lease(secret("b357"), TTL) + lock(1, "c357", Peer.EX));
        assertThat(Stream.generate(peer::next).limit(3))
                .containsExactly(GRANTED + " held 2", OK + " opened", GRANTED + " held 1");
        peer.client.send(Peer.lease(secret("b357"), "ttl=0") + Peer.lease(secret("a357"), ""));
        assertThat(Stream.generate(peer::next).limit(2)).containsExactly(OK + " lease-over", OK + " renewed");
        assertThat(peer.say(lock(1, "a357", Peer.EX))).isEqualTo(GRANTED + " held 1");
        await().until(() -> peer().tryLock("c357").equals(GRANTED));
    }

    @Test
    @Rule("LK-358")
    void refusesInvalidLeaseParametersWithoutClosingConnection() {
        Peer peer = peer();
        assertThat(peer.say(lock(1, "a358", Peer.EX))).isEqualTo(INVALID_OPTION + " bad-value 1");
        assertThat(peer.say(Peer.lease("short", TTL))).isEqualTo(INVALID_OPTION + " bad-value");
        assertThat(peer.say(Peer.lease(secret("a358"), "ttl=999"))).isEqualTo(INVALID_OPTION + " bad-value");
        assertThat(peer.lastLeaseReply().reason())
                .isEqualTo("ttl=999 is not allowed; expected 0, or 1000 to 86400000 ms (flom.lease.min-ttl, max-ttl)");
        assertThat(peer.say(Peer.lease(secret("a358"), TTL))).isEqualTo(OK + " opened");
        assertThat(peer.say(lock(1, "a358", "mode=5 wait=1 create=0"))).isEqualTo(INVALID_OPTION + " bad-value 1");
        assertThat(peer.say(lock(1, "no-name", Peer.EX))).isEqualTo(INVALID_NAME + " refused 1");
        assertThat(peer.say(lock(1, "a358", Peer.EX))).isEqualTo(GRANTED + " held 1");
    }

    @Test
    @Rule("LK-360")
    void grantsDelayedRequestEvenIfLaterRequestsArrivedFirst() {
        Peer peer = leased("a360");
        for (int number = 2; number <= 66; number++) {
            assertThat(peer.say(Peer.unlock(number, "a360"))).isEqualTo(OK + " released " + number);
        }
        assertThat(peer.say(lock(2, "a360", Peer.EX))).isEqualTo(CANNOT_LOCK + " forgotten 2");
        assertThat(peer.say(lock(1, "a360", Peer.EX))).isEqualTo(GRANTED + " held 1");
    }
}
