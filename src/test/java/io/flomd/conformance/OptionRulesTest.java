package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.BUSY_LATER;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static io.flomd.testing.Answers.IMPOSSIBLE;
import static io.flomd.testing.Answers.INVALID_NAME;
import static io.flomd.testing.Answers.INVALID_OPTION;
import static io.flomd.testing.Answers.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import org.junit.jupiter.api.Test;

/** Tests the rules LK-36x: request options, which FLoM does not have. */
class OptionRulesTest extends ServerUnderTest {
    private static final String LEASE_REQUEST = Peer.EX + " request=";
    private static final String PROCESS = " process=anna@web1/job[7]";

    @Override
    LockLimits limits() {
        return LockLimits.INITIAL.with(TableLimit.LEASES, 10);
    }

    /** Returns a client that already holds a lock, so that the server does not close its connection after a refusal. */
    private Peer user(TestServer server) {
        Peer peer = peer(server);
        assertThat(peer.lock("own" + peer.hashCode())).isEqualTo(GRANTED);
        return peer;
    }

    /** Returns a lease secret that only one test uses, because leases outlive a test on the shared server. */
    private static String secret(String test) {
        return test + "-0000000000000000000000";
    }

    private static String send(Peer peer, String name, String attributes) {
        return peer.client.send(Peer.request(name, attributes)).receive();
    }

    @Test
    @Rule("LK-361")
    void appliesRequestOptionsOnlyWhenResourceNameStartsWithPlusSign() {
        Peer peer = user(server());
        assertThat(peer.ask("+a361", Peer.EX)).isEqualTo(INVALID_NAME);
        assertThat(peer.ask("+a361", Peer.EX + " priority=9 group=g reason=why"))
                .isEqualTo(GRANTED);
        assertThat(peer().tryLock("a361")).isEqualTo(BUSY);
        assertThat(peer.ask("b361", Peer.EX + " priority=none")).isEqualTo(GRANTED);
        for (String wrong : new String[] {"priority=10", "priority=-1", "priority=x", "group=", "element=a"}) {
            assertThat(peer.ask("+c361", Peer.EX + " " + wrong)).as(wrong).isEqualTo(INVALID_NAME + " bad-value");
        }
        assertThat(send(peer, "+c361", "mode=5 priority=99999999999"))
                .contains("reason=\"priority=99999999999 is not allowed; expected 0 to 9\"");
        assertThat(peer.ask("+c361", "mode=6 priority=1")).isEqualTo(INVALID_NAME + " bad-value");
        assertThat(peer.ask("+c361", "mode=5 quantity=-1 priority=1")).isEqualTo(INVALID_NAME + " bad-value");
        assertThat(peer.ask("+c361", "mode=5 create=1 priority=1 group=" + "g".repeat(101)))
                .isEqualTo(INVALID_NAME + " bad-value");
        assertThat(peer.ask("+c361", "mode=5 create=1 priority=1 group=" + "g".repeat(100)))
                .isEqualTo(GRANTED);
        assertThat(peer().ask("+c361", "priority=10")).isEqualTo(INVALID_NAME + " bad-value");

        assertThat(peer.say(Peer.lease(secret("a361"), "ttl=60000"))).isEqualTo(OK + " opened");
        assertThat(peer.ask("+d361", LEASE_REQUEST + "1 priority=10")).isEqualTo(INVALID_OPTION + " bad-value 1");
        assertThat(peer.ask("+d361", LEASE_REQUEST + "2 priority=9")).isEqualTo(GRANTED + " held 2");
    }

    @Test
    @Rule("LK-363")
    void waiterWithHighestPriorityIsGrantedFirst() {
        Peer holder = peer();
        assertThat(holder.lock("a363")).isEqualTo(GRANTED);
        Peer early = peer();
        assertThat(early.lock("a363")).isEqualTo(ENQUEUED);
        Peer urgent = peer();
        assertThat(urgent.ask("+a363", Peer.EX + " priority=1")).isEqualTo(ENQUEUED);
        assertThat(send(early, "?a363", "mode=5")).contains(" position=\"2\"");
        holder.leave();
        assertThat(urgent.next()).isEqualTo(GRANTED_LATER);
        urgent.leave();
        assertThat(early.next()).isEqualTo(GRANTED_LATER);
    }

    @Test
    @Rule("LK-365")
    void newRequestReplacesWaitingRequestWithSameGroupName() {
        Peer holder = peer();
        assertThat(send(holder, "+a365", Peer.EX + PROCESS + " reason=migration"))
                .contains("rc=\"0\"");
        Peer old = peer();
        assertThat(old.ask("+a365", Peer.EX + " group=deploy")).isEqualTo(ENQUEUED);
        Peer leased = peer();
        leased.say(Peer.lease(secret("a365"), "ttl=60000"));
        Peer other = peer();
        assertThat(other.ask("+a365", Peer.EX + " group=other")).isEqualTo(ENQUEUED);
        assertThat(leased.ask("+a365", LEASE_REQUEST + "5 group=deploy")).isEqualTo(ENQUEUED + " waiting 5");
        assertThat(old.next()).isEqualTo(BUSY_LATER + " replaced");
        assertThat(old.lastLeaseReply().reason()).startsWith("replaced by 127.0.0.1:");
        assertThat(send(peer(), "+a365", Peer.EX + " process=ben group=deploy reason=v2"))
                .contains("<answer rc=\"1\" holder=\"anna@web1/job[7] (migration)\"");
        assertThat(leased.next()).isEqualTo(BUSY_LATER + " replaced 5");
        assertThat(leased.lastLeaseReply().reason()).isEqualTo("replaced by ben (v2)");
        assertThat(leased.ask("+a365", LEASE_REQUEST + "5 group=deploy")).isEqualTo(BUSY + " replaced 5");
        Peer late = peer();
        assertThat(late.ask("+a365", Peer.EX + " group=deploy waited=60000")).isEqualTo(ENQUEUED);
        assertThat(late.next()).isEqualTo(BUSY_LATER + " replaced");
        assertThat(late.lastLeaseReply().reason()).isEqualTo("replaced by ben (v2)");
        assertThat(send(old, "?a365", "mode=5")).contains("holder=\"anna@web1/job[7] (migration)\"");
        holder.leave();
        assertThat(other.next()).isEqualTo(GRANTED_LATER);
    }

    @Test
    @Rule("LK-367")
    void letsClientChooseElementsFromResourceSet() {
        Peer peer = peer();
        assertThat(peer.ask("+a367.b.c", "wait=1 quantity=2 create=1 priority=0"))
                .isEqualTo(GRANTED + " a367 b");
        assertThat(peer().ask("+a367.b.c", "wait=1 element=b")).isEqualTo(ENQUEUED);
        assertThat(peer().ask("+a367.b.c", "wait=1 element=d")).isEqualTo(IMPOSSIBLE + " refused");
        assertThat(peer().ask("+a367.b.c", "wait=1 quantity=4 priority=0")).isEqualTo(IMPOSSIBLE + " refused");
        assertThat(peer().ask("a367.b.c", "wait=1 quantity=4")).as("as in FLoM").isEqualTo(GRANTED + " c");
    }

    @Test
    @Rule("LK-364")
    void waiterCanQueryItsQueuePosition() {
        Peer holder = peer();
        assertThat(holder.lock("a364")).isEqualTo(GRANTED);
        Peer first = peer();
        assertThat(first.lock("a364")).isEqualTo(ENQUEUED);
        Peer second = peer();
        second.client.send(Peer.request("a364", Peer.EX) + Peer.request("?a364", "mode=5"));
        assertThat(second.next()).isEqualTo(ENQUEUED);
        assertThat(second.client.receive()).endsWith(" position=\"2\"/></msg>");
        assertThat(send(first, "?a364", "mode=5")).endsWith(" position=\"1\"/></msg>");
        assertThat(send(holder, "?a364", "mode=5")).doesNotContain("position");
        Peer leased = peer();
        leased.say(Peer.lease(secret("a364"), "ttl=60000"));
        assertThat(leased.ask("a364", LEASE_REQUEST + "3")).isEqualTo(ENQUEUED + " waiting 3");
        assertThat(send(leased, "?a364", "mode=5")).endsWith(" position=\"3\"/></msg>");
        first.leave();
        assertThat(send(second, "?a364", "mode=5")).endsWith(" position=\"1\"/></msg>");
    }

    @Test
    @Rule("LK-366")
    void warnsWhenClientsDisagreeOnSemaphoreSizeOrResourceSetElements() {
        Peer holder = peer();
        assertThat(send(holder, "a366[2]", Peer.EX + PROCESS)).doesNotContain("warning");
        Peer peer = peer();
        assertThat(send(peer, "a366[3]", Peer.EX + PROCESS)).contains(" warning=\"'a366[2]' is also in use");
        assertThat(send(peer, "a366[2]", Peer.EX)).contains(" warning=\"'a366[3]' is also in use");
        assertThat(send(peer, "a366x[3]", Peer.EX)).doesNotContain("warning");
        assertThat(send(peer, "c366.d", Peer.EX)).doesNotContain("warning");
        assertThat(send(peer, "c366.d.e", Peer.EX)).contains(" warning=\"'c366.d' is also in use");
        assertThat(send(peer(), "a366[4]", Peer.EX)).doesNotContain("warning");
        peer.say(Peer.lease(secret("a366"), "ttl=60000"));
        assertThat(send(peer, "a366[5]", LEASE_REQUEST + "4")).contains(" warning=\"'a366[2]' is also in use");
    }
}
