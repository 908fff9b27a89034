package io.flomd.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.EngineDecorator;
import io.flomd.engine.LockEngine;
import io.flomd.server.TestServer;
import io.flomd.table.LockLimits;
import io.flomd.table.LockTable;
import io.flomd.table.TableLimit;
import io.flomd.table.TableZone;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** LK-36x: options of requests, which FLoM does not have. */
class OptionRulesTest extends ServerUnderTest {
    private static final String LEASE = "option-rules-0000000000";
    private static final String LEASE_REQUEST = Peer.EX + " request=";
    private static final String PROCESS = " process=anna@web1/job[7]";

    @Override
    LockLimits limits() {
        return LockLimits.INITIAL.with(TableLimit.LEASES, 10);
    }

    /** A client that keeps its connection after a refusal, because it has a lock. */
    private Peer user(TestServer server) {
        Peer peer = peer(server);
        assertThat(peer.lock("own" + peer.hashCode())).isEqualTo("16/0");
        return peer;
    }

    private static String send(Peer peer, String name, String attributes) {
        return peer.client.send(Peer.request(name, attributes)).receive();
    }

    @Test
    @Rule("LK-361")
    void optionsAreBehindANameWithAPlus() {
        Peer peer = user(server());
        assertThat(peer.ask("+a361", Peer.EX)).isEqualTo("16/-14");
        assertThat(peer.ask("+a361", Peer.EX + " priority=9 group=g reason=why"))
                .isEqualTo("16/0");
        assertThat(peer().tryLock("a361")).isEqualTo("16/4");
        assertThat(peer.ask("b361", Peer.EX + " priority=none")).isEqualTo("16/0");
        for (String wrong : new String[] {"priority=10", "priority=-1", "priority=x", "group=", "element=a"}) {
            assertThat(peer.ask("+c361", Peer.EX + " " + wrong)).as(wrong).isEqualTo("16/-14 bad-value");
        }
        assertThat(send(peer, "+c361", "mode=5 priority=99999999999"))
                .contains("reason=\"priority=99999999999 is not allowed, allowed is 0 to 9\"");
        assertThat(peer.ask("+c361", "mode=6 priority=1")).isEqualTo("16/-14 bad-value");
        assertThat(peer.ask("+c361", "mode=5 quantity=-1 priority=1")).isEqualTo("16/-14 bad-value");
        assertThat(peer.ask("+c361", "mode=5 create=1 priority=1 group=" + "g".repeat(101)))
                .isEqualTo("16/-14 bad-value");
        assertThat(peer.ask("+c361", "mode=5 create=1 priority=1 group=" + "g".repeat(100)))
                .isEqualTo("16/0");
        assertThat(peer().ask("+c361", "priority=10")).isEqualTo("16/-14 bad-value");

        assertThat(peer.say(Peer.lease(LEASE, "ttl=60000"))).isEqualTo("16/0 opened");
        assertThat(peer.ask("+d361", LEASE_REQUEST + "1 priority=10")).isEqualTo("16/-5 bad-value 1");
        assertThat(peer.ask("+d361", LEASE_REQUEST + "2 priority=9")).isEqualTo("16/0 held 2");
    }

    @Test
    @Rule("LK-362")
    void aClusterThatIsBeingUpgradedRefusesOptionsAndSaysWhy() {
        TestServer server = closeAfterTest(new TestServer(Upgraded::new));
        Peer peer = user(server);
        assertThat(peer.lock("a362")).isEqualTo("16/0");
        assertThat(send(peer, "+b362", Peer.EX + " priority=1"))
                .contains("<answer rc=\"-14\" state=\"refused\" reason=\"an upgrade is under way");
        assertThat(peer.ask("+b362", Peer.EX + " priority=0")).isEqualTo("16/0");
        assertThat(peer(server).tryLock("a362")).isEqualTo("16/4");
    }

    @Test
    @Rule("LK-363")
    void theHighestPriorityIsNext() {
        Peer holder = peer();
        assertThat(holder.lock("a363")).isEqualTo("16/0");
        Peer early = peer();
        assertThat(early.lock("a363")).isEqualTo("16/1");
        Peer urgent = peer();
        assertThat(urgent.ask("+a363", Peer.EX + " priority=1")).isEqualTo("16/1");
        assertThat(send(early, "?a363", "mode=5")).contains(" position=\"2\"");
        holder.leave();
        assertThat(urgent.next()).isEqualTo("24/0");
        urgent.leave();
        assertThat(early.next()).isEqualTo("24/0");
    }

    @Test
    @Rule("LK-365")
    void aRequestReplacesThoseOfItsGroup() {
        Peer holder = peer();
        assertThat(send(holder, "+a365", Peer.EX + PROCESS + " reason=migration"))
                .contains("rc=\"0\"");
        Peer old = peer();
        assertThat(old.ask("+a365", Peer.EX + " group=deploy")).isEqualTo("16/1");
        Peer leased = peer();
        leased.say(Peer.lease(LEASE, "ttl=60000"));
        Peer other = peer();
        assertThat(other.ask("+a365", Peer.EX + " group=other")).isEqualTo("16/1");
        assertThat(leased.ask("+a365", LEASE_REQUEST + "5 group=deploy")).isEqualTo("16/1 waiting 5");
        assertThat(old.next()).isEqualTo("32/4 replaced");
        assertThat(old.lastNews().reason()).startsWith("replaced by 127.0.0.1:");
        assertThat(send(peer(), "+a365", Peer.EX + " process=ben group=deploy reason=v2"))
                .contains("<answer rc=\"1\" holder=\"anna@web1/job[7] (migration)\"");
        assertThat(leased.next()).isEqualTo("32/4 replaced 5");
        assertThat(leased.lastNews().reason()).isEqualTo("replaced by ben (v2)");
        assertThat(leased.ask("+a365", LEASE_REQUEST + "5 group=deploy")).isEqualTo("16/4 replaced 5");
        Peer late = peer();
        assertThat(late.ask("+a365", Peer.EX + " group=deploy waited=60000")).isEqualTo("16/1");
        assertThat(late.next()).isEqualTo("32/4 replaced");
        assertThat(late.lastNews().reason()).isEqualTo("replaced by ben (v2)");
        assertThat(send(old, "?a365", "mode=5")).contains("holder=\"anna@web1/job[7] (migration)\"");
        holder.leave();
        assertThat(other.next()).isEqualTo("24/0");
    }

    @Test
    @Rule("LK-367")
    void aRequestGetsSeveralElementsOrACertainOne() {
        Peer peer = peer();
        assertThat(peer.ask("+a367.b.c", "wait=1 quantity=2 create=1 priority=0"))
                .isEqualTo("16/0 a367 b");
        assertThat(peer().ask("+a367.b.c", "wait=1 element=b")).isEqualTo("16/1");
        assertThat(peer().ask("+a367.b.c", "wait=1 element=d")).isEqualTo("16/6 refused");
        assertThat(peer().ask("+a367.b.c", "wait=1 quantity=4 priority=0")).isEqualTo("16/6 refused");
        assertThat(peer().ask("a367.b.c", "wait=1 quantity=4")).as("as in FLoM").isEqualTo("16/0 c");
    }

    @Test
    @Rule("LK-364")
    void whoWaitsMayAskForItsPosition() {
        Peer holder = peer();
        assertThat(holder.lock("a364")).isEqualTo("16/0");
        Peer first = peer();
        assertThat(first.lock("a364")).isEqualTo("16/1");
        Peer second = peer();
        second.client.send(Peer.request("a364", Peer.EX) + Peer.request("?a364", "mode=5"));
        assertThat(second.next()).isEqualTo("16/1");
        assertThat(second.client.receive()).endsWith(" position=\"2\"/></msg>");
        assertThat(send(first, "?a364", "mode=5")).endsWith(" position=\"1\"/></msg>");
        assertThat(send(holder, "?a364", "mode=5")).doesNotContain("position");
        Peer leased = peer();
        leased.say(Peer.lease(LEASE, "ttl=60000"));
        assertThat(leased.ask("a364", LEASE_REQUEST + "3")).isEqualTo("16/1 waiting 3");
        assertThat(send(leased, "?a364", "mode=5")).endsWith(" position=\"3\"/></msg>");
        first.leave();
        assertThat(send(second, "?a364", "mode=5")).endsWith(" position=\"1\"/></msg>");
    }

    @Test
    @Rule("LK-366")
    void aGrantNamesAnotherPoolOfTheSameNameThatIsHeld() {
        Peer holder = peer();
        assertThat(send(holder, "a366[2]", Peer.EX + PROCESS)).doesNotContain("warning");
        Peer peer = peer();
        assertThat(send(peer, "a366[3]", Peer.EX + PROCESS)).contains(" warning=\"'a366[2]' is held, too");
        assertThat(send(peer, "a366[2]", Peer.EX)).contains(" warning=\"'a366[3]' is held, too");
        assertThat(send(peer, "a366x[3]", Peer.EX)).doesNotContain("warning");
        assertThat(send(peer, "c366.d", Peer.EX)).doesNotContain("warning");
        assertThat(send(peer, "c366.d.e", Peer.EX)).contains(" warning=\"'c366.d' is held, too");
        assertThat(send(peer(), "a366[4]", Peer.EX)).doesNotContain("warning");
        peer.say(Peer.lease(LEASE, "ttl=60000"));
        assertThat(send(peer, "a366[5]", LEASE_REQUEST + "4")).contains(" warning=\"'a366[2]' is held, too");
    }

    /** An engine whose table shows the level of the last release. */
    private static final class Upgraded extends EngineDecorator {
        private final LockTable earlier = new LockTable(2, LockLimits.INITIAL, TableZone.UTC, 1);

        Upgraded(LockEngine engine) {
            super(engine);
        }

        @Override
        public <T extends @Nullable Object> T query(Function<LockTable, T> question) {
            return question.apply(earlier);
        }
    }
}
