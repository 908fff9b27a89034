package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.CANNOT_WAIT;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.ENQUEUED_LATER;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static io.flomd.testing.Answers.IMPOSSIBLE;
import static io.flomd.testing.Answers.IMPOSSIBLE_LATER;
import static io.flomd.testing.Answers.INVALID_NAME;
import static io.flomd.testing.Answers.WAITING_FOR_CREATION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.testing.SystemRequirements;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the rules LK-2xx: the sequence of messages on a connection. */
class ConversationRulesTest extends ServerUnderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String QUIESCE = Peer.shutdown(false);

    @Test
    @Rule("LK-201")
    void malformedMessageDisconnectsOnlyItsSender() {
        Peer holder = peer();
        Peer offender = peer();
        Peer waiter = peer();
        assertThat(holder.lock("kept")).isEqualTo(GRANTED);
        assertThat(offender.lock("lost")).isEqualTo(GRANTED);
        assertThat(waiter.lock("lost")).isEqualTo(ENQUEUED);
        assertThat(offender.say("<nonsense></msg>")).isEqualTo(Peer.END);
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER);
        holder.assertNoPendingMessage();
        assertThat(peer().tryLock("kept")).isEqualTo(BUSY);
    }

    @Test
    @Rule("LK-202")
    void includesServerPeerIdInAnswerToLockRequest() {
        Peer peer = peer();
        for (String name : new String[] {"first", "second"}) {
            peer.client.send(Peer.request(name, Peer.EX));
            assertThat(peer.client.receive())
                    .contains("step=\"16\"><session peerid=\"" + TestServer.PEER_ID + "\"/><answer rc=\"0\"/>");
        }
    }

    @Test
    @Rule("LK-203")
    void sendsNothingToQueuedClientUntilLockIsGranted() {
        Peer holder = peer();
        Peer waiter = peer();
        Peer other = peer();
        holder.lock("w");
        assertThat(waiter.lock("w")).isEqualTo(ENQUEUED);
        other.tryLock("w");
        waiter.assertNoPendingMessage();
        holder.release("w");
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER);
        waiter.assertNoPendingMessage();
    }

    @Test
    @Rule("LK-204")
    void grantsLockToResourceCreatorBeforeClientWaitingForResourceToExist() {
        Peer waiter = peer();
        Peer creator = peer();
        assertThat(waiter.ask("made", "mode=5 wait=1 create=0")).isEqualTo(WAITING_FOR_CREATION);
        assertThat(creator.lock("made")).isEqualTo(GRANTED);
        assertThat(waiter.next()).isEqualTo(ENQUEUED_LATER);
        creator.release("made");
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER);
    }

    @Test
    @Rule("LK-205")
    void refusesWaitingRequestOnceSemaphoreIsCreatedWithTooFewPermits() {
        Peer waiter = peer();
        assertThat(waiter.ask("late[3]", "wait=1 quantity=4 create=0")).isEqualTo(WAITING_FOR_CREATION);
        assertThat(peer().ask("late[3]", "wait=1 quantity=1 create=1")).isEqualTo(GRANTED);
        assertThat(waiter.next()).isEqualTo(IMPOSSIBLE_LATER);
    }

    @Test
    @Rule("LK-206")
    void unlockGetsNoAnswerAndLeavesConnectionOpen() {
        Peer peer = peer();
        peer.lock("u");
        peer.release("u");
        assertThat(peer().tryLock("u")).isEqualTo(GRANTED);
        peer.assertNoPendingMessage();
    }

    @Test
    @Rule("LK-207")
    void disconnectsClientAndReleasesItsLocksAfterHalfClose() {
        Peer holder = peer();
        Peer waiter = peer();
        holder.lock("half");
        assertThat(waiter.lock("half")).isEqualTo(ENQUEUED);
        holder.client.tryHalfClose();
        assertThat(holder.next()).isEqualTo(Peer.END);
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER);
    }

    @Test
    @Rule("LK-208")
    void releasesLocksWhenConnectionIsReset() {
        Peer holder = peer();
        Peer waiter = peer();
        holder.lock("reset");
        assertThat(waiter.lock("reset")).isEqualTo(ENQUEUED);
        holder.client.reset();
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER);
    }

    @Test
    @Rule("LK-209")
    void releasesLocksBeforeClosingConnection() {
        Peer other = peer();
        for (int round = 0; round < 50; round++) {
            Peer holder = peer();
            assertThat(holder.lock("order")).isEqualTo(GRANTED);
            if (round % 2 == 0) {
                holder.leave();
            } else {
                assertThat(holder.say("</msg>")).isEqualTo(Peer.END);
            }
            assertThat(other.tryLock("order")).isEqualTo(GRANTED);
            other.release("order");
        }
    }

    @Test
    @Rule("LK-210")
    void closesConnectionWhenFirstRequestIsInvalid() {
        for (String request : new String[] {
            Peer.request("no-name", Peer.EX), Peer.request("missing", "mode=5"), Peer.request("_t_%d[1]", Peer.EX)
        }) {
            Peer peer = peer();
            peer.client.send(request + Peer.request("ignored", Peer.EX));
            assertThat(peer.next()).startsWith("16/");
            assertThat(peer.next()).isEqualTo(Peer.END);
            Peer other = peer();
            assertThat(other.tryLock("ignored")).isEqualTo(GRANTED);
            other.leave();
        }
    }

    @Test
    @Rule("LK-211")
    void keepsConnectionOpenAfterLockWasBusy() {
        Peer holder = peer();
        holder.lock("open");
        Peer peer = peer();
        assertThat(peer.tryLock("open")).isEqualTo(BUSY);
        assertThat(peer.ask("pool[1]", "quantity=2 create=1")).isEqualTo(IMPOSSIBLE);
        assertThat(peer.lock("no-name")).isEqualTo(INVALID_NAME);
        assertThat(peer.ask("missing", "mode=5")).isEqualTo(CANNOT_WAIT);
        assertThat(peer.lock("_t_%d[1]")).isEqualTo(INVALID_NAME);
        assertThat(peer.lock("free")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-212")
    void closesConnectionWhenClientUnlocksResourceItNeverRequested() {
        assertThat(peer().say(Peer.unlock("x", false))).isEqualTo(Peer.END);
        for (String name : new String[] {"other", "no-name"}) {
            Peer peer = peer();
            peer.lock("mine");
            assertThat(peer.say(Peer.unlock(name, false))).isEqualTo(Peer.END);
            Peer next = peer();
            assertThat(next.tryLock("mine")).isEqualTo(GRANTED);
            next.leave();
        }
        assertThat(server().violations()).hasSize(3).containsOnly("offence WRONG_UNLOCK");
    }

    @Test
    @Rule("LK-213")
    void cancelsWaitingRequestOnUnlock() {
        Peer holder = peer();
        Peer waiter = peer();
        holder.lock("w213");
        assertThat(waiter.lock("w213")).isEqualTo(ENQUEUED);
        waiter.release("w213");
        holder.release("w213");
        waiter.assertNoPendingMessage();
        assertThat(peer().tryLock("w213")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-214")
    void ignoresSecondUnlock() {
        Peer peer = peer();
        peer.lock("twice");
        peer.release("twice");
        peer.release("twice");
        // A repeated unlock is also ignored if the connection has locked another resource in the meantime.
        peer.lock("other");
        peer.release("twice");
        assertThat(peer().tryLock("other")).isEqualTo(BUSY);
        assertThat(server().violations()).isEmpty();
    }

    @Test
    @Rule("LK-215")
    void unlockCancelsWaitingRequestForMissingResource() {
        Peer waiter = peer();
        assertThat(waiter.ask("never", "mode=5 wait=1")).isEqualTo(WAITING_FOR_CREATION);
        waiter.release("never");
        assertThat(peer().lock("never")).isEqualTo(GRANTED);
        waiter.assertNoPendingMessage();
    }

    @Test
    @Rule("LK-216")
    void grantsOnlyOnceWhenClientAsksTwiceForResourceNotYetCreated() {
        Peer waiter = peer();
        assertThat(waiter.ask("replaced", "mode=5 wait=1")).isEqualTo(WAITING_FOR_CREATION);
        assertThat(waiter.ask("replaced", "mode=0 wait=1")).isEqualTo(WAITING_FOR_CREATION);
        assertThat(peer().lock("replaced")).isEqualTo(GRANTED);
        assertThat(waiter.next()).isEqualTo(GRANTED_LATER);
        waiter.assertNoPendingMessage();
    }

    @Test
    @Rule("LK-217")
    void closesConnectionOnUnexpectedMessageType() {
        String[] messages = {
            Peer.message(1, 16, "<answer rc=\"0\"/>"),
            Peer.message(1, 24, "<answer rc=\"0\"/>"),
            Peer.message(1, 32, "<answer rc=\"6\"/>"),
            Peer.message(3, 8, ""),
            Peer.message(3, 16, ""),
            Peer.message(4, 16, "<network address=\"\" port=\"1\"/>")
        };
        for (String message : messages) {
            assertThat(peer().say(message)).isEqualTo(Peer.END);
            Peer holder = peer();
            holder.lock("p");
            assertThat(holder.say(message)).isEqualTo(Peer.END);
        }
        assertThat(server().violations()).hasSize(2 * messages.length).containsOnly("offence UNEXPECTED_MESSAGE");
    }

    @Test
    @Rule("LK-218")
    void answersDiscoveryQueryOnlyBeforeFirstLockRequest() {
        Peer peer = peer();
        String answer = Peer.message(
                4, 16, "<network address=\"\" port=\"" + server().address().getPort() + "\"/>");
        for (int round = 0; round < 2; round++) {
            peer.client.send(Peer.message(4, 8, ""));
            assertThat(peer.client.receive()).isEqualTo(answer);
        }
        assertThat(peer.lock("d")).isEqualTo(GRANTED);
        assertThat(peer.say(Peer.message(4, 8, ""))).isEqualTo(Peer.END);
    }

    @Test
    @Rule("LK-219")
    void shutsDownWhenFirstMessageOfClientIsShutdownRequest() {
        TestServer server = ownServer(LockLimits.INITIAL);
        assertThat(peer(server).say(QUIESCE)).isEqualTo(Peer.END);
        await().atMost(PATIENCE).until(() -> server.seen.contains("shut down in order"));
    }

    @Test
    @Rule("LK-220")
    void immediateShutdownDisconnectsAllClients() {
        TestServer server = ownServer(LockLimits.INITIAL);
        Peer holder = peer(server);
        Peer waiter = peer(server);
        holder.lock("cut");
        assertThat(waiter.lock("cut")).isEqualTo(ENQUEUED);
        peer(server).client.send(Peer.shutdown(true));
        assertThat(holder.next()).isEqualTo(Peer.END);
    }

    @Test
    @Rule("LK-221")
    void refusesShutdownFromUnauthorizedPeer() throws Exception {
        SystemRequirements.requireAddresses("127.0.0.2");
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress("127.0.0.2", 0));
            socket.connect(server().address());
            socket.getOutputStream().write(QUIESCE.getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream().readAllBytes())
                    .asString(StandardCharsets.UTF_8)
                    .contains("rc=\"-14\"");
        }
        assertThat(server().seen).contains("shutdown message ignored").doesNotContain("shut down in order");
    }

    @Test
    @Rule("LK-222")
    void rejectsShutdownMessageSentAfterLockRequest() {
        Peer holder = peer();
        holder.lock("s222");
        assertThat(holder.say(QUIESCE)).isEqualTo(Peer.END);
        assertThat(server().violations()).containsExactly("offence UNEXPECTED_MESSAGE");
        assertThat(server().seen).noneMatch(text -> text.startsWith("shut"));
    }
}
