package io.flomd.table;

import static io.flomd.table.Clients.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import io.flomd.table.Clients.Client;
import io.flomd.table.model.Disconnect;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.StopTime;
import io.flomd.testing.Wish;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock that ends without its release is kept for its client's stop time, or until the release arrives. */
class StoppingLocksTest {
    private static final StopTime SEVEN_SECONDS = new StopTime(7 * SECOND, false);

    private Clients clients = new Clients();

    private Client stating(Client client) {
        clients.apply(new LockCommand.StateStopTime(client.id, 0, SEVEN_SECONDS));
        return client;
    }

    private void assertGrantedAfter(int seconds, Client waiter) {
        clients.passSeconds(seconds - 1);
        assertThat(waiter.state()).isEqualTo("waits");
        clients.passSeconds(1);
        assertThat(waiter.state()).isEqualTo("holds");
        assertThat(clients.table().stoppingLocks()).isZero();
    }

    private void revokeKeeper(long token, String name, boolean immediately) {
        clients.apply(new LockCommand.RevokeLock(
                new SessionId(SessionId.KEPT, token), ResourceName.of(name), token, 0, "again", immediately));
    }

    @ParameterizedTest
    @CsvSource({
        "BROKEN, false, waits",
        "BROKEN, true, waits",
        "PROCESS_ENDED, false, holds",
        "PROCESS_ENDED, true, waits",
        "WORK_ENDED, false, holds",
        "WORK_ENDED, true, holds"
    })
    void disconnectKeepsLockOnlyIfWorkMayStillRun(Disconnect how, boolean outlivesProcess, String next) {
        Client holder = clients.connect(Wish.of("a"));
        clients.apply(new LockCommand.StateStopTime(holder.id, 0, new StopTime(SECOND, outlivesProcess)));
        Client waiter = clients.connect(Wish.of("a"));

        clients.apply(new LockCommand.CloseSession(holder.id, 2, 0, how));

        assertThat(waiter.state()).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource({"true, 29, 29", "true, 31, 30", "false, 31, 31"})
    void commandWhoseConnectionHasClosedGetsAtMost30Seconds(boolean outlivesProcess, int stated, int kept) {
        Client holder = clients.connect(Wish.of("a"));
        clients.apply(new LockCommand.StateStopTime(holder.id, 0, new StopTime(stated * SECOND, outlivesProcess)));
        Client waiter = clients.connect(Wish.of("a"));

        holder.close();

        assertGrantedAfter(kept, waiter);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "/t/a", "n[1]", "_S_x[1]", "r.g 2"})
    void stopTimeSurvivesRestoredSnapshot(String lock) {
        Client holder = stating(clients.connect(Wish.of(lock)));
        Client waiter = clients.connect(Wish.of(lock));
        clients.failOver();
        holder.close();
        clients.failOver();

        assertThat(clients.table().stoppingLocks()).isOne();
        assertGrantedAfter(7, waiter);
    }

    @Test
    void outageDoesNotShortenStopTime() {
        Client holder = stating(clients.connect(Wish.of("a")));
        Client waiter = clients.connect(Wish.of("a"));
        holder.close();

        clients.apply(new LockCommand.CountOutage(60 * SECOND, 0));

        assertGrantedAfter(7, waiter);
    }

    @Test
    void releasedLockAndWaiterHaveNoStopTime() {
        Client holder = stating(clients.connect(Wish.of("a")));
        Client leaving = stating(clients.connect(Wish.of("a")));
        Client waiter = clients.connect(Wish.of("a"));

        leaving.close();
        holder.release();

        assertThat(waiter.state()).isEqualTo("holds");
    }

    @Test
    void provisionalLockHasNoStopTime() {
        clients.connect(Wish.of("b"));
        Client incomplete = stating(clients.connect(Wish.of("a", "b").priority(1)));
        assertThat(incomplete.locks()).hasSize(1);

        incomplete.close();

        assertThat(clients.locked()).containsExactly("b");
    }

    @Test
    void expiryOfLeaseOrHoldTimeAddsNothing() {
        stating(clients.lease(Wish.of("a"), new LockTimes(0, 5 * SECOND, 0)));
        stating(clients.lease(Wish.of("b")));

        clients.passSeconds(5);
        assertThat(clients.locked()).containsExactly("b");
        clients.passSeconds(3_595);
        assertThat(clients.locked()).isEmpty();
    }

    @Test
    void revokedHolderIsToldAtOnceAndItsReleaseEndsTheWait() {
        Client holder = stating(clients.lease(Wish.of("a")));
        Client waiter = clients.connect(Wish.of("a"));

        holder.revoke("a");
        clients.failOver();

        assertThat(holder.state()).isEqualTo("lost REVOKED");
        assertThat(clients.table().lostLocks(holder.key()))
                .extracting(LockEffect.LeaseReply::status)
                .containsExactly(LeaseStatus.REVOKED);
        clients.apply(new LeaseCommand.Release(holder.key(), 2, 0, false));
        assertThat(waiter.state()).isEqualTo("waits");
        holder.release();
        assertThat(waiter.state()).isEqualTo("holds");
    }

    @Test
    void onlyTheKeyOfARevokedLeaseEndsItsStopTime() {
        Client holder = stating(clients.lease(Wish.of("a")));
        Client waiter = clients.connect(Wish.of("a"));
        clients.apply(new LockCommand.RevokeSession(holder.id, 0, "an operator"));
        LeaseKey guessed = new LeaseKey(holder.key().high(), holder.key().low() + 1);
        assertThat(guessed.session()).isEqualTo(holder.id);

        clients.apply(new LeaseCommand.End(guessed, 0));
        assertThat(waiter.state()).isEqualTo("waits");
        holder.close();
        assertThat(waiter.state()).isEqualTo("holds");
    }

    @Test
    void farewellEndsStopTimeOfClosedConnection() {
        Client holder = stating(clients.connect(Wish.of("a")));
        Client waiter = clients.connect(Wish.of("a"));
        holder.revoke("a");
        holder.close();
        assertThat(waiter.state()).isEqualTo("waits");

        clients.apply(new LockCommand.EndStopTime(holder.id, 0));

        assertThat(waiter.state()).isEqualTo("holds");
    }

    @Test
    void immediateRevocationFreesAllLocksOfTheConnection() {
        Client holder = stating(clients.connect(Wish.of("a")));
        holder.ask(Wish.of("b"));

        clients.apply(new LockCommand.RevokeLock(holder.id, ResourceName.of("a"), 1, 0, "it is dead", true));
        holder.close();

        assertThat(clients.locked()).isEmpty();
    }

    @Test
    void onlyAnImmediateRevocationFreesAStoppingLock() {
        Client holder = stating(clients.lease(Wish.of("a")));
        long token = holder.token();
        Client waiter = clients.connect(Wish.of("a"));
        holder.revoke("a");

        revokeKeeper(token, "a", false);
        clients.apply(new LockCommand.RevokeSession(new SessionId(SessionId.KEPT, token), 0, "again"));
        assertThat(waiter.state()).isEqualTo("waits");
        revokeKeeper(token, "a", true);
        assertThat(waiter.state()).isEqualTo("holds");
    }

    @Test
    void takeoverWaitsAheadOfAllOthersWhateverItsWaitTime() {
        Client holder = stating(clients.lease(Wish.of("a")));
        Client waiter = clients.connect(Wish.of("a").priority(9));

        Client taker = clients.lease(Wish.of("a").takingOver().withoutWaiting(), new LockTimes(SECOND, 0, 0));
        clients.failOver();

        assertThat(holder.state()).isEqualTo("lost REVOKED");
        assertGrantedAfter(7, taker);
        assertThat(waiter.state()).isEqualTo("waits");
    }

    @Test
    void laterTakeoverReplacesOneThatStillWaits() {
        stating(clients.lease(Wish.of("a")));
        Client first = clients.lease(Wish.of("a").takingOver());
        clients.passSeconds(3);

        Client second = clients.lease(Wish.of("a").takingOver());

        assertThat(first.state()).isEqualTo("refused REVOKED");
        assertGrantedAfter(4, second);
    }

    @Test
    void takeoverOfSeveralLocksGetsAllOfThem() {
        Client one = stating(clients.lease(Wish.of("a")));
        Client other = stating(clients.lease(Wish.of("b")));

        Client taker = clients.lease(Wish.of("a", "b").takingOver().withoutWaiting());
        one.release();
        assertThat(other.state()).isEqualTo("lost REVOKED");

        assertGrantedAfter(7, taker);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stoppingChildKeepsItsRevokedParentLocked(boolean isParentReleased) {
        Client parent = clients.lease(Wish.of("r.g 2"));
        long token = parent.token();
        Client child = stating(clients.lease(Wish.of("r.g g").under(token)));
        Client waiter = clients.connect(Wish.of("r.g"));

        if (isParentReleased) {
            parent.release();
            revokeKeeper(token, "r.g", false);
        } else {
            parent.revoke("r.g");
        }
        clients.failOver();

        assertThat(child.state()).startsWith("lost");
        assertGrantedAfter(7, waiter);
    }

    @Test
    void blockedClientIsToldThatTheHolderIsStopping() {
        stating(clients.lease(Wish.of("a"))).revoke("a");

        Client waiter = clients.connect(Wish.of("a"));

        assertThat(((LockEffect.Enqueued) waiter.effects().get(0)).holder().displayName())
                .isEqualTo("client 1, which is stopping,");
    }

    @ParameterizedTest
    @ValueSource(longs = {3_602_000, 3_602_001, Long.MAX_VALUE})
    void stopTimeIsCutToItsLimit(long statedMillis) {
        Client holder = clients.connect(Wish.of("a"));
        clients.apply(new LockCommand.StateStopTime(holder.id, 0, StopTime.ofMillis(statedMillis, false)));
        Client waiter = clients.connect(Wish.of("a"));

        holder.close();

        assertGrantedAfter(3_602, waiter);
    }

    @Test
    void tableOfLevel7IgnoresStopTimes() {
        clients = new Clients(7);
        Client holder = stating(clients.connect(Wish.of("a")));
        Client waiter = clients.connect(Wish.of("a"));

        holder.close();

        assertThat(waiter.state()).isEqualTo("holds");
    }
}
