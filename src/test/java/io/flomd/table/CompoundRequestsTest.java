package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.conformance.Rule;
import io.flomd.table.Clients.Client;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.testing.Wish;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests requests for several locks at once, in combination with time limits, groups and priorities. */
class CompoundRequestsTest {
    private static final long SECOND = Clients.SECOND;

    private final Clients clients = new Clients();

    @Test
    @Rule("LK-368")
    void sendsSingleAnswerWhenGrantingRequestForSeveralLocks() {
        Client client = clients.connect(Wish.of("r.g.b g", "a PR", "n[3] 2"));

        assertThat(client.effects())
                .singleElement()
                .isInstanceOfSatisfying(
                        LockEffect.AllGranted.class,
                        all -> assertThat(all.locks())
                                .extracting(lock -> lock.name() + " " + lock.mode() + " " + lock.quantity() + " "
                                        + lock.element() + " " + lock.token())
                                .containsExactly("a PR 0 null 1", "n[3] EX 2 null 2", "r.g.b EX 0 g 3"));
        client.release();
        assertThat(clients.locked()).isEmpty();
    }

    @Test
    void acceptsAtMostSixteenLocksPerRequest() {
        assertThat(clients.connect(Wish.of(names(Compound.MAX_PARTS))).locks()).hasSize(16);
        assertThatThrownBy(() -> Wish.of(names(Compound.MAX_PARTS + 1)).request())
                .hasMessage("a request has 17 locks, but must have 1 to 16");
    }

    private static String[] names(int count) {
        return IntStream.range(0, count).mapToObj(index -> "r" + index).toArray(String[]::new);
    }

    @Test
    void rejectsRequestWithDuplicateOrNestedResourceNames() {
        assertThatThrownBy(() -> Wish.of("a", "a PR").request()).hasMessageContaining("named twice");
        assertThatThrownBy(() -> Wish.of("/a/b", "/a-b", "/a").request()).hasMessageContaining("'/a' includes '/a/b'");
    }

    @Test
    void refusesMultiLockRequestBeforeClusterIsUpgraded() {
        assertThat(new Clients(3).connect(Wish.of("a", "b")).state()).isEqualTo("refused IMPOSSIBLE");
    }

    @Test
    @Rule("LK-369")
    void releasesAlreadyAcquiredLocksWhenRequestFails() {
        clients.connect(Wish.of("z"));
        LockTimes kept = new LockTimes(0, 0, 60 * SECOND);
        Client busy = clients.lease(Wish.of("a", "z").withoutWaiting(), kept);
        Client impossible = clients.lease(Wish.of("b", "n[1] 2"), kept);
        Client withdrawn = clients.lease(Wish.of("c", "z").priority(1), kept);
        Client replaced = clients.lease(Wish.of("d", "z").priority(1).group("deploy"), kept);
        Client timedOut = clients.lease(Wish.of("e", "z").priority(1), new LockTimes(SECOND, 0, 60 * SECOND));
        Client drained = clients.lease(Wish.of("f", "z").priority(1), kept);
        assertThat(clients.locked()).containsExactlyInAnyOrder("c", "d", "e", "f", "z");

        withdrawn.release();
        clients.lease(Wish.of("z").group("deploy"));
        clients.passSeconds(1);
        clients.apply(new LeaseCommand.Retire(drained.key(), 0));

        assertThat(Stream.of(busy, impossible, withdrawn, replaced, timedOut, drained)
                        .map(Client::state))
                .containsExactly(
                        "refused BUSY",
                        "refused IMPOSSIBLE",
                        "withdrawn",
                        "refused REPLACED",
                        "refused TIMED_OUT",
                        "refused RETIRED");
        assertThat(clients.locked()).containsExactly("z");
    }

    @Test
    @Rule("LK-370")
    void holdTimeBeginsOnceAllLocksAreGranted() {
        Client blocker = clients.connect(Wish.of("b", "d"));
        Client limited = clients.lease(Wish.of("a", "b"), new LockTimes(0, 10 * SECOND, 0));
        Client kept = clients.lease(Wish.of("c", "d"), new LockTimes(0, 0, 10 * SECOND));
        clients.passSeconds(60);
        blocker.release();
        kept.release();

        clients.passSeconds(9);
        assertThat(clients.locked()).containsExactlyInAnyOrder("a", "b", "c", "d");
        clients.passSeconds(1);
        assertThat(clients.locked()).isEmpty();
        assertThat(limited.effects())
                .filteredOn(LockEffect.Expired.class::isInstance)
                .hasSize(1);
    }

    @Test
    @Rule("LK-371")
    void notifiesClientAndKeepsOtherLocksWhenOneLockIsLost() {
        Client job = clients.lease(Wish.of("a", "b"));
        Client next = clients.connect(Wish.of("b"));

        job.revoke("a");

        assertThat(job.state()).isEqualTo("lost REVOKED");
        assertThat(clients.table().endReason(job.key(), 1)).isEqualTo("an operator");
        assertThat(next.state()).isEqualTo("waits");
        job.release();
        assertThat(next.state()).isEqualTo("holds");
        assertThat(clients.table().lostLocks(job.key()))
                .extracting(LockEffect.LeaseReply::status)
                .containsExactly(LeaseStatus.REVOKED);
    }

    @Test
    void refusesWaitingMultiLockRequestWhenLockItAlreadyHoldsIsRevoked() {
        clients.connect(Wish.of("b"));
        Client job = clients.connect(Wish.of("a", "b").priority(1));

        job.revoke("a");

        assertThat(job.state()).isEqualTo("refused REVOKED");
        assertThat(clients.locked()).containsExactly("b");
    }

    /**
     * Rule LK-365: it is enough that the two requests have one resource name in common, even if neither is currently
     * waiting for that resource.
     */
    @Test
    void newRequestReplacesWaiterInSameRequestGroupIfTheyShareAResource() {
        clients.connect(Wish.of("a", "b"));
        Client sharing = clients.connect(Wish.of("a", "z").group("deploy"));
        Client other = clients.connect(Wish.of("a", "y").group("deploy"));
        Client otherGroup = clients.connect(Wish.of("a", "z").group("migrate"));

        Client latest = clients.connect(Wish.of("b", "z").group("deploy"));

        assertThat(Stream.of(sharing, other, otherGroup, latest).map(Client::state))
                .containsExactly("refused REPLACED", "waits", "waits", "waits");
    }

    @Test
    @Rule("LK-372")
    void multiLockRequestYieldsToHigherPriorityAtMostSixteenTimes() {
        Client blocker = clients.connect(Wish.of("b"));
        Client job = clients.lease(Wish.of("a", "b").priority(1));
        for (int i = 0; i < LockTable.MAX_STEPS_BACK; i++) {
            Client hotfix = clients.connect(Wish.of("a").priority(2));
            assertThat(hotfix.state()).isEqualTo("holds");
            hotfix.release();
            clients.failOver();
        }

        assertThat(clients.connect(Wish.of("a").priority(9)).state()).isEqualTo("waits");
        assertThat(job.effects()).noneMatch(LockEffect.WaitEnded.class::isInstance);
        blocker.release();
        assertThat(job.state()).isEqualTo("holds");
    }

    @ParameterizedTest
    @CsvSource({"0, holds", "1, waits"})
    void highPriorityRequestWaitsWhenTooManyOthersWouldHaveToYieldTheirLocks(int beyondLimit, String state) {
        clients.connect(Wish.of("b"));
        for (int i = 0; i < CompoundRequests.MAX_YIELDING + beyondLimit; i++) {
            clients.connect(Wish.of("a PR", "b").priority(1));
        }

        assertThat(clients.connect(Wish.of("a").priority(2)).state()).isEqualTo(state);
    }

    @Test
    void doesNotLetRequestOfEqualPriorityOvertakeWaitingMultiLockRequest() {
        clients.connect(Wish.of("b"));
        clients.connect(Wish.of("a", "b").priority(3));

        assertThat(clients.connect(Wish.of("a").priority(3)).state()).isEqualTo("waits");
    }

    @Test
    void waitingMultiLockRequestGivesUpALockToResolveDeadlock() {
        Client thread = clients.connect(Wish.of("b").task("thread"));
        Client job = clients.lease(Wish.of("a", "b").priority(1));
        Client again = clients.connect(Wish.of("a").task("thread"));

        again.endDeadlock("a");

        assertThat(Stream.of(again, job).map(Client::state)).containsExactly("holds", "waits");
        again.release();
        thread.release();
        assertThat(job.state()).isEqualTo("holds");
    }

    /**
     * The outer task has made a newer request, so it is not waiting for its background job. This remains true when the
     * job's request goes on to wait for its second lock.
     */
    @Test
    void reportsNoDeadlockWhenBackgroundJobWaitsForLockHeldByItsParentTask() {
        Client blocker = clients.connect(Wish.of("a"));
        Client background = clients.connect(Wish.of("a", "b").task("1:2"));
        clients.connect(Wish.of("b").task("1"));
        clients.failOver();
        blocker.release();

        background.endDeadlock("b");

        assertThat(background.state()).isEqualTo("waits");
    }

    /** Rule LK-363: a lock on an unrelated path does not cause priority inheritance. */
    @Test
    void holderInheritsPriorityOnlyFromWaitersItBlocks() {
        clients.connect(Wish.of("/t/a/1").task("blocking"));
        clients.connect(Wish.of("/t/b").task("elsewhere"));
        clients.connect(Wish.of("/t/a").priority(5));

        assertThat(clients.connect(Wish.of("/t/a/2").task("elsewhere")).state()).isEqualTo("waits");
        assertThat(clients.connect(Wish.of("/t/a/3").task("blocking")).state()).isEqualTo("holds");
    }

    /**
     * Rule LK-363: if each lock that was granted through an inherited priority let the task inherit again, the task
     * could block the waiter forever.
     */
    @Test
    void priorityInheritanceDoesNotStarveWaiter() {
        Client first = clients.connect(Wish.of("/t/1").task("job"));
        Client maintenance = clients.connect(Wish.of("/t").priority(5));
        Client second = clients.connect(Wish.of("/t/2").task("job"));
        first.release();

        assertThat(clients.connect(Wish.of("/t/3").task("job")).state()).isEqualTo("waits");
        second.release();
        assertThat(maintenance.state()).isEqualTo("holds");
    }

    @Test
    @Rule("LK-376")
    void revokesHoldersOnlyIfForcedTakeoverByOperatorCanGetAllRequestedLocks() {
        Client job = clients.connect(Wish.of("a", "_t_%H%M[1]"));
        Client other = clients.connect(Wish.of("b"));
        Client waiter = clients.connect(Wish.of("b").priority(9));

        // The timestamp resource issues only one value per minute, and this minute's value is already taken.
        assertThat(clients.connect(Wish.of("a", "_t_%H%M[1]").takingOver()).state())
                .isEqualTo("refused BUSY");
        assertThat(job.state()).isEqualTo("holds");

        Client operator = clients.connect(Wish.of("a", "b").takingOver());
        assertThat(Stream.of(operator, job, other, waiter).map(Client::state))
                .containsExactly("holds", "lost REVOKED", "lost REVOKED", "waits");
    }

    @Test
    void grantsWaitingRequestEvenAfterAnotherClientTakesOneOfItsLocksByForce() {
        Client blocker = clients.connect(Wish.of("b"));
        Client job = clients.connect(Wish.of("a", "b").priority(1));

        clients.connect(Wish.of("a").takingOver()).release();
        blocker.release();

        assertThat(job.state()).isEqualTo("holds");
    }

    @Test
    void grantsLocksInBatchesWhenReleaseUnblocksManyWaiters() {
        Client writer = clients.lease(Wish.of("a"));
        int readers = 2 * LockTable.MAX_SERVED_PER_COMMAND;
        for (int i = 0; i < readers; i++) {
            clients.lease(Wish.of("a PR", "b PR", "c PR"));
        }
        LockTable table = clients.table();
        table.apply(new LeaseCommand.End(writer.key(), 0));
        LockTable restored = WholeTable.restore(WholeTable.snapshot(table));

        assertThat(restored.hasOverdueWork()).isTrue();
        while (table.hasOverdueWork()) {
            assertThat(restored.apply(new LockCommand.Tick(0))).isEqualTo(table.apply(new LockCommand.Tick(0)));
        }
        assertThat(clients.locked()).hasSize(3 * readers);
    }

    @Test
    void reportsWhichLockIsBlockingTheRequest() {
        Client holder = clients.connect(Wish.of("b"));
        clients.connect(Wish.of("b"));
        Wish wish = Wish.of("a", "b");
        Client job = clients.lease(wish);

        assertThat(clients.table().obstacle(wish.request(), job.id::equals))
                .isNotNull()
                .satisfies(obstacle -> {
                    assertThat(obstacle.resource().text()).isEqualTo("b");
                    assertThat(obstacle.holder()).isEqualTo(holder.locks().get(0));
                    assertThat(obstacle.position()).isEqualTo(2);
                });
        assertThat(clients.table().obstacle(Wish.of("c", "d").request(), job.id::equals))
                .isNull();
    }

    @Test
    void remembersWhyTheLastFourRequestsOfALeaseWereRefused() {
        Client client = clients.lease(Wish.of("a").under(99));
        for (int number = 2; number <= Leases.MAX_END_REASONS; number++) {
            client.ask(number, Wish.of("a").under(99));
        }
        clients.failOver();
        assertThat(clients.table().endReason(client.key(), 1)).contains("does not hold 'a'");

        client.ask(Leases.MAX_END_REASONS + 1, Wish.of("a").under(99));

        assertThat(clients.table().endReason(client.key(), 1)).isNull();
        assertThat(clients.table().endReason(client.key(), 2)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"4, true, 0", "4, false, 1", "3, true, 1"})
    void shortensExistingLeaseOnlyWhenClientExplicitlyAsksForIt(int level, boolean shortens, int locksLeft) {
        Clients own = new Clients(level);
        Client client = own.lease(Wish.of("a"));

        own.apply(new LeaseCommand.Open(client.key(), 0, new SessionInfo("test", "client", null, 0), SECOND, shortens));
        own.passSeconds(1);

        assertThat(own.locked()).hasSize(locksLeft);
    }
}
