package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.conformance.Rule;
import io.flomd.table.Clients.Client;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Parent;
import io.flomd.testing.Wish;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests child locks, which run under a held parent lock. */
class FamiliesTest {
    private static final long SECOND = Clients.SECOND;

    private final Clients clients = new Clients();

    @Test
    @Rule("LK-373")
    void childLockWaitsForConflictingSiblingButNotForUnrelatedWaiter() {
        Client parent = clients.lease(Wish.of("/prod"));
        Client outsider = clients.connect(Wish.of("/prod/db").priority(9));
        Client database = clients.connect(Wish.of("/prod/db").under(parent.token()));
        Client web = clients.connect(Wish.of("/prod/web").under(new Parent(0, parent.key(), false)));
        Client second = clients.connect(Wish.of("/prod/db").under(parent.token()));

        assertThat(Stream.of(database, web, second).map(Client::state)).containsExactly("holds", "holds", "waits");
        assertThat(clients.locked()).containsExactly("/prod", "/prod~1/db", "/prod~1/web");
        database.release();
        assertThat(Stream.of(second, outsider).map(Client::state)).containsExactly("holds", "waits");
    }

    @ParameterizedTest
    @CsvSource({
        "a PR, a CR, holds",
        "a PR, a EX, refused NOT_COVERED",
        "a, b, refused NOT_COVERED",
        "/t/a, /t, refused NOT_COVERED",
        "/t/a, /t/ab, refused NOT_COVERED",
        "n[5] 2, n[5] 2, holds",
        "n[5] 2, n[5] 3, refused NOT_COVERED",
        "r.g.b g, r.g.b g, holds",
        "r.g.b g, r.g.b r, refused NOT_COVERED",
        "r.g.b g, r.g.b 2, refused NOT_COVERED"
    })
    void refusesChildLockThatAsksForMoreThanItsParentHolds(String parent, String child, String state) {
        long token = clients.connect(Wish.of(parent)).token();

        assertThat(clients.connect(Wish.of(child).under(token)).state()).isEqualTo(state);
    }

    @Test
    void grantsOrdinaryLockWhenResourceIsOutsideOptionalParentLock() {
        long token = clients.connect(Wish.of("a")).token();

        clients.connect(Wish.of("a", "b").under(new Parent(token, null, true)));

        assertThat(clients.locked()).containsExactly("a", "/a~1", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a~1 NL", "/a~1/x"})
    void refusesRequestThatListsSameChildLockTwice(String filed) {
        long token = clients.connect(Wish.of("a")).token();

        Client client = clients.connect(Wish.of("a", filed).under(new Parent(token, null, true)));

        assertThat(client.state()).isEqualTo("refused IMPOSSIBLE");
        assertThat(clients.locked()).containsExactly("a");
    }

    @Test
    void childLocksTakeTurnsUsingResourceSetElementThatTheirParentHolds() {
        long token = clients.connect(Wish.of("r.g.b g")).token();
        Client first = clients.connect(Wish.of("r.g.b").under(token));
        Client second = clients.connect(Wish.of("r.g.b").under(token));

        assertThat(second.state()).isEqualTo("waits");
        clients.failOver();
        first.release();
        assertThat(second.locks()).extracting(LockView.Holder::element).containsExactly("g");
    }

    @Test
    @Rule("LK-374")
    void childLockKeepsResourceLockedAfterParentLockEnds() {
        Client parent = clients.lease(Wish.of("a"));
        Client running = clients.connect(Wish.of("a").under(parent.token()));
        Client waiting = clients.connect(Wish.of("a").under(parent.token()));
        Client outsider = clients.connect(Wish.of("a"));
        long childToken = running.token();

        parent.close();
        clients.failOver();

        assertThat(Stream.of(running, waiting, outsider).map(Client::state))
                .containsExactly("lost PARENT_ENDED", "refused PARENT_ENDED", "waits");
        assertThat(clients.connect(Wish.of("a").under(1)).state()).isEqualTo("refused NOT_COVERED");
        running.release();
        assertThat(outsider.token()).isGreaterThan(childToken);
    }

    @Test
    void childLockWithKeepTimeOutlivesParent() {
        Client parent = clients.connect(Wish.of("/prod"));
        clients.lease(Wish.of("/prod/db").under(parent.token()), new LockTimes(0, 0, 10 * SECOND))
                .release();

        parent.release();

        assertThat(clients.locked()).containsExactly("/prod/db");
        clients.passSeconds(10);
        assertThat(clients.locked()).isEmpty();
    }

    /** Tests rule LK-376 of the protocol. */
    @Test
    void revokesChildLocksImmediatelyWhenParentIsRevoked() {
        Client parent = clients.connect(Wish.of("a"));
        Client running = clients.connect(Wish.of("a").under(parent.token()));
        Client waiting = clients.connect(Wish.of("a").under(parent.token()));
        Client outsider = clients.connect(Wish.of("a"));

        parent.revoke("a");

        assertThat(Stream.of(running, waiting, outsider).map(Client::state))
                .containsExactly("lost REVOKED", "refused PARENT_ENDED", "holds");
    }

    @Test
    void clientThatForciblyAcquiresSequenceLockGetsTheNextNumber() {
        Client parent = clients.connect(Wish.of("_S_x[1]"));
        clients.connect(Wish.of("_S_x[1]").under(parent.token()));
        parent.release();

        Client next = clients.connect(Wish.of("_S_x[1]").takingOver());

        assertThat(next.locks()).extracting(LockView.Holder::element).containsExactly("2");
    }

    @Test
    void removesParentAndChildLocksWhenSessionIsRevoked() {
        Client client = clients.connect(Wish.of("a"));
        client.ask(Wish.of("a").under(client.token()));

        clients.apply(new LockCommand.RevokeSession(client.id, 0, "an operator"));
        clients.apply(new LockCommand.Tick(60 * SECOND));

        assertThat(clients.table().isIdle()).isTrue();
    }

    @Test
    void operatorCanTakeOverLockThatHasMaximumNumberOfChildLocks() {
        long token = clients.connect(Wish.of("/t")).token();
        for (int i = 1; i < LockTable.MAX_CHILDREN; i++) {
            clients.connect(Wish.of("/t/" + i).under(token));
        }

        assertThat(clients.connect(Wish.of("/t/x", "/t/y").under(token)).state())
                .isEqualTo("refused TOO_MANY_CHILDREN");
        assertThat(clients.connect(Wish.of("/t/x").under(token)).state()).isEqualTo("holds");
        assertThat(clients.connect(Wish.of("/t/y").under(token)).state()).isEqualTo("refused TOO_MANY_CHILDREN");
        assertThat(clients.connect(Wish.of("/t").takingOver()).state()).isEqualTo("holds");
    }

    /**
     * The takeover finds each child lock twice: once through its parent lock, and once as a holder in the same tree.
     */
    @Test
    void canTakeOverLockByForceEvenIfItHasMaximumNumberOfChildLocks() {
        long token = clients.connect(Wish.of("/t/a")).token();
        for (int i = 0; i < LockTable.MAX_CHILDREN; i++) {
            clients.connect(Wish.of("/t/a/" + i).under(token));
        }

        assertThat(clients.connect(Wish.of("/t").takingOver()).state()).isEqualTo("holds");
    }
}
