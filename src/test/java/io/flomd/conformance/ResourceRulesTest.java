package io.flomd.conformance;

import static io.flomd.testing.Answers.BUSY;
import static io.flomd.testing.Answers.CANNOT_WAIT;
import static io.flomd.testing.Answers.ENQUEUED;
import static io.flomd.testing.Answers.GRANTED;
import static io.flomd.testing.Answers.GRANTED_LATER;
import static io.flomd.testing.Answers.WAITING_FOR_CREATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules LK-31x and LK-32x: creation, lifespan and queueing, which are the same for every type of resource.
 */
class ResourceRulesTest extends ServerUnderTest {
    private static final String CR = "mode=1 wait=1 create=1";

    @Test
    @Rule("LK-311")
    void createsResourceWhenCreateFlagIsSet() {
        assertThat(peer().ask("c311", "mode=0 create=1")).isEqualTo(GRANTED);
        assertThat(peer().ask("c311", "mode=5 create=0")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-312")
    void refusesNonWaitingRequestForMissingResource() {
        assertThat(peer().ask("c312", "mode=5 create=0 wait=0")).isEqualTo(CANNOT_WAIT);
    }

    @Test
    @Rule("LK-313")
    void servesResourceCreatorBeforeClientsWaitingForResourceToExist() {
        List<Peer> waiters = List.of(peer(), peer(), peer(), peer());
        for (Peer waiter : waiters) {
            assertThat(waiter.ask("_s_c313[9]", "wait=1")).isEqualTo(WAITING_FOR_CREATION);
        }
        assertThat(peer().lock("_s_c313[9]")).isEqualTo(GRANTED + " 1");
        for (int i = 0; i < waiters.size(); i++) {
            assertThat(waiters.get(i).next()).isEqualTo(GRANTED_LATER + " " + (i + 2));
        }
    }

    @Test
    @Rule("LK-314")
    void unusedResourceExpiresOneSecondAfterItsLifespan() {
        Peer peer = peer();
        assertThat(peer.ask("_s_l314[1]", "create=1 lifespan=3000")).isEqualTo(GRANTED + " 1");
        peer.leave();
        pass(4 * SECOND - 1);
        peer = peer();
        assertThat(peer.ask("_s_l314[1]", "create=0")).isEqualTo(GRANTED + " 2");
        peer.leave();
        pass(4 * SECOND);
        assertThat(peer().ask("_s_l314[1]", "create=0")).isEqualTo(CANNOT_WAIT);
        assertThat(peer().ask("_s_l314[1]", "create=1")).isEqualTo(GRANTED + " 1");
    }

    @Test
    @Rule("LK-315")
    void treatsZeroOrNegativeResourceLifespanAsOneSecond() {
        for (int lifespan : new int[] {0, -5}) {
            String name = "l315x" + (lifespan + 5);
            Peer peer = peer();
            peer.ask(name, "mode=5 create=1 lifespan=" + lifespan);
            peer.leave();
            pass(2 * SECOND - 1);
            peer = peer();
            assertThat(peer.ask(name, "mode=5")).isEqualTo(GRANTED);
            peer.leave();
            pass(2 * SECOND);
            assertThat(peer().ask(name, "mode=5")).isEqualTo(CANNOT_WAIT);
        }
    }

    @Test
    @Rule("LK-316")
    void ignoresRequestedLifespanWhenResourceAlreadyExists() {
        Peer creator = peer();
        creator.ask("l316", "mode=1 create=1 lifespan=0");
        Peer later = peer();
        later.ask("l316", "mode=1 create=1 lifespan=90000");
        creator.leave();
        later.leave();
        pass(2 * SECOND);
        assertThat(peer().ask("l316", "mode=5")).isEqualTo(CANNOT_WAIT);
    }

    @Test
    @Rule("LK-317")
    void keepsResourceAliveWhileClientUsesIt() {
        Peer peer = peer();
        Peer other = peer();
        peer.lock("held317");
        other.lock("asked317");
        assertThat(peer.tryLock("asked317")).isEqualTo(BUSY);
        other.leave();
        pass(3600 * SECOND);
        Peer witness = peer();
        assertThat(witness.ask("held317", "mode=5 create=0")).isEqualTo(BUSY);
        assertThat(witness.ask("asked317", "mode=5 create=0")).isEqualTo(GRANTED);
        witness.leave();
        // Peer.release() also sends a request for another resource, so "asked317" is no longer the resource that this
        // connection requested last.
        peer.release("held317");
        pass(2 * SECOND);
        assertThat(peer().ask("held317", "mode=5 create=0")).isEqualTo(CANNOT_WAIT);
        assertThat(peer().ask("asked317", "mode=5 create=0")).isEqualTo(CANNOT_WAIT);
    }

    @Test
    @Rule("LK-318")
    void newReaderJoinsCurrentReaderEvenThoughWriterIsWaiting() {
        peer().ask("q318", "mode=3 create=1");
        assertThat(peer().lock("q318")).isEqualTo(ENQUEUED);
        assertThat(peer().ask("q318", "mode=3 wait=0")).isEqualTo(GRANTED);
    }

    @Test
    @Rule("LK-319")
    void queuesConflictingRequestOnlyIfWaitFlagIsSet() {
        peer().lock("q319");
        assertThat(peer().lock("q319")).isEqualTo(ENQUEUED);
        assertThat(peer().tryLock("q319")).isEqualTo(BUSY);
    }

    @Test
    @Rule("LK-320")
    void grantsCompatibleWaitersInOrderAfterRelease() {
        Peer holder = peer();
        Peer reader = peer();
        Peer writer = peer();
        Peer last = peer();
        holder.lock("q320");
        assertThat(reader.ask("q320", CR)).isEqualTo(ENQUEUED);
        assertThat(writer.lock("q320")).isEqualTo(ENQUEUED);
        assertThat(last.ask("q320", CR)).isEqualTo(ENQUEUED);
        holder.release("q320");
        assertThat(reader.next()).isEqualTo(GRANTED_LATER);
        assertThat(last.next()).isEqualTo(GRANTED_LATER);
        writer.assertNoPendingMessage();
    }

    @Test
    @Rule("LK-321")
    void waiterIsOvertakenAtMost16Times() {
        overtakes("q321", server(), (int) LockLimits.INITIAL.get(TableLimit.OVERTAKES));
        assertThat(LockLimits.INITIAL.get(TableLimit.OVERTAKES)).isEqualTo(16);
    }

    @Test
    @Rule("LK-322")
    void canBeConfiguredToLetNoRequestOrAllRequestsOvertakeAWaiter() {
        overtakes("q322", ownServer(limits(10, 10, 10, 0)), 0);
        TestServer unbounded = ownServer(limits(10, 10, 10, -1));
        Peer reader = peer(unbounded);
        reader.ask("q322", CR);
        peer(unbounded).lock("q322");
        for (int i = 0; i < 100; i++) {
            Peer next = peer(unbounded);
            assertThat(next.ask("q322", CR)).isEqualTo(GRANTED);
            next.leave();
        }
    }

    @Test
    @Rule("LK-323")
    void disconnectedWaiterNoLongerBlocksLaterRequests() {
        TestServer strict = ownServer(limits(10, 10, 10, 0));
        peer(strict).ask("q323", CR);
        Peer writer = peer(strict);
        Peer reader = peer(strict);
        assertThat(writer.lock("q323")).isEqualTo(ENQUEUED);
        assertThat(reader.ask("q323", CR)).isEqualTo(ENQUEUED);
        writer.leave();
        assertThat(reader.next()).isEqualTo(GRANTED_LATER);
    }

    @Test
    @Rule("LK-324")
    void doesNotDetectDeadlockWithoutTaskIds() {
        Peer one = peer();
        Peer two = peer();
        one.lock("d324");
        two.lock("e324");
        assertThat(one.lock("e324")).isEqualTo(ENQUEUED);
        assertThat(two.lock("d324")).isEqualTo(ENQUEUED);
        one.assertNoPendingMessage();
        two.leave();
        assertThat(one.next()).isEqualTo(GRANTED_LATER);
    }

    /**
     * Checks that exactly this many readers overtake a waiting writer, and that the next reader queues after the
     * writer.
     */
    private void overtakes(String name, TestServer server, int times) {
        Peer first = peer(server);
        assertThat(first.ask(name, CR)).isEqualTo(GRANTED);
        Peer writer = peer(server);
        assertThat(writer.lock(name)).isEqualTo(ENQUEUED);
        for (int i = 0; i < times; i++) {
            Peer next = peer(server);
            assertThat(next.ask(name, CR)).isEqualTo(GRANTED);
            next.leave();
        }
        Peer last = peer(server);
        assertThat(last.ask(name, CR)).isEqualTo(ENQUEUED);
        first.leave();
        assertThat(writer.next()).isEqualTo(GRANTED_LATER);
        writer.leave();
        assertThat(last.next()).isEqualTo(GRANTED_LATER);
    }
}
