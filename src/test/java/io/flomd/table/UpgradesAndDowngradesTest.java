package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.conformance.Rule;
import io.flomd.table.Clients.Client;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LockCommand;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.TestLimits;
import io.flomd.testing.Wish;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests upgrades and downgrades of lock modes. */
class UpgradesAndDowngradesTest {
    private final Clients clients = new Clients();

    @Test
    @Rule("LK-375")
    void reportsDeadlockWhenTwoReadersUpgrade() {
        Client anna = clients.connect(Wish.of("a PR").task("anna"));
        Client ben = clients.connect(Wish.of("a PR").task("ben"));
        Client earlier = clients.connect(Wish.of("a").task("anna").beside(anna.token()));
        earlier.endDeadlock("a");
        Client later = clients.connect(Wish.of("a").task("ben").beside(ben.token()));
        later.endDeadlock("a");

        assertThat(Stream.of(earlier, later).map(Client::state)).containsExactly("waits", "refused DEADLOCK");
        clients.failOver();
        ben.release();
        assertThat(earlier.state()).isEqualTo("holds");
        assertThat(clients.locked()).containsExactly("a", "a");
    }

    @Test
    void lockUpgradeOvertakesHigherPriorityWaiter() {
        Client order = clients.connect(Wish.of("/orders/7").task("anna"));
        clients.connect(Wish.of("/orders").priority(9));

        assertThat(clients.connect(Wish.of("/orders").task("anna").beside(order.token()))
                        .state())
                .isEqualTo("holds");
    }

    @Test
    void refusesUpgradeWhenLockBelongsToAnotherTask() {
        Client anna = clients.connect(Wish.of("a PR").task("anna"));

        assertThat(clients.connect(Wish.of("a").task("ben").beside(anna.token()))
                        .state())
                .isEqualTo("refused NOT_COVERED");
    }

    @Test
    void rejectsRequestToUpgradeMoreThan64HeldLocksAtOnce() {
        for (int i = 0; i < Compound.MAX_BESIDE; i++) {
            clients.connect(Wish.of("/t/" + i).task("anna"));
        }
        Wish all = Wish.of("/t").task("anna");

        assertThat(clients.connect(all.beside(LongStream.rangeClosed(1, 64).toArray()))
                        .state())
                .isEqualTo("holds");
        assertThatThrownBy(all.beside(LongStream.rangeClosed(1, 65).toArray())::request)
                .hasMessage("a request names 65 locks beside it, but the limit is 64");
    }

    @Test
    void refusesLockUpgradeWhen200UpgradesAlreadyWaitForSameResource() {
        // Disable the overtaking limit, so that each task gets its shared lock even though the upgrades of earlier
        // tasks are waiting.
        clients.apply(new LockCommand.Configure(1, 0, TestLimits.of(1_000, 1_000, 10, -1), TableZone.UTC));
        clients.connect(Wish.of("a PR"));
        List<String> states = new ArrayList<>();
        for (int i = 0; i <= LockTable.MAX_UPGRADES; i++) {
            long token = clients.connect(Wish.of("a PR").task("task" + i)).token();
            states.add(
                    clients.connect(Wish.of("a").task("task" + i).beside(token)).state());
        }

        assertThat(states.subList(0, 200)).containsOnly("waits");
        assertThat(states.get(200)).isEqualTo("refused TOO_MANY_UPGRADES");
    }

    @Test
    @Rule("LK-377")
    void downgradedLockAdmitsReadersButNotWriters() {
        for (boolean hasLease : new boolean[] {false, true}) {
            String name = "r" + hasLease;
            Client owner = hasLease ? clients.lease(Wish.of(name)) : clients.connect(Wish.of(name));
            Client writer = clients.connect(Wish.of(name));
            Client reader = clients.connect(Wish.of(name + " PR"));
            long token = owner.token();

            owner.ask(hasLease ? Wish.of(name + " PR") : Wish.of(name + " PR").downgrading());

            assertThat(owner.locks())
                    .extracting(lock -> lock.mode() + " " + lock.token())
                    .containsExactly("PR " + token);
            assertThat(Stream.of(writer, reader).map(Client::state)).containsExactly("waits", "holds");
        }
    }

    @Test
    void downgradesAllLocksOrNone() {
        Client owner = clients.connect(Wish.of("a", "b PR"));

        owner.ask(Wish.of("a PR", "b CW").downgrading());

        assertThat(owner.state()).isEqualTo("refused NOT_COVERED");
        assertThat(owner.locks()).extracting(lock -> lock.mode().name()).containsExactly("EX", "PR");
    }

    @Test
    void refusesParentDowngradeWhileChildHoldsStrongerMode() {
        Client parent = clients.connect(Wish.of("a"));
        Client child = clients.connect(Wish.of("a").under(parent.token()));

        parent.ask(Wish.of("a PR").downgrading());
        assertThat(parent.state()).isEqualTo("refused NOT_COVERED");

        child.ask(Wish.of("a PR").downgrading());
        parent.ask(Wish.of("a PR").downgrading());
        assertThat(parent.state()).isEqualTo("holds");
    }

    @Test
    void upgradeNeverRunsBesideReaderUnderItsLock() {
        long reading = clients.connect(Wish.of("/c PR").task("t")).token();
        Client child = clients.connect(Wish.of("/c/x PR").under(reading));
        Client upgrade = clients.connect(Wish.of("/c").task("t").beside(reading));
        assertThat(upgrade.state()).isEqualTo("waits");

        clients.failOver();
        child.release();

        assertThat(upgrade.state()).isEqualTo("holds");
        assertThat(clients.connect(Wish.of("/c/x PR").under(reading)).state()).isEqualTo("refused NOT_COVERED");
    }
}
