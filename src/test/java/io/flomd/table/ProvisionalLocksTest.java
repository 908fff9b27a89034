package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.Clients.Client;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Parent;
import io.flomd.testing.Wish;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests whom a request for several locks blocks while it waits. */
class ProvisionalLocksTest {
    private final Clients clients = new Clients();

    @ParameterizedTest
    @CsvSource({"5, holds", "4, refused BUSY"})
    void waiterLeavesFreeLockToOthersHoweverOftenTheyAsk(int level, String state) {
        Clients own = new Clients(level);
        Client reservation = own.lease(Wish.of("/web"));
        Client deployment = own.connect(Wish.of("/db", "/web"));
        Client later = own.connect(Wish.of("/web"));

        for (int run = 0; run < 2 * LockTable.MAX_STEPS_BACK; run++) {
            Client cron = own.lease(Wish.of("/db").withoutWaiting());
            assertThat(cron.state()).isEqualTo(state);
            cron.close();
        }
        reservation.release();

        assertThat(deployment.state()).isEqualTo("holds");
        assertThat(later.state()).isEqualTo("waits");
    }

    @Test
    void waiterDoesNotStarveWhenItsLocksAreNeverFreeTogether() {
        Client holder = clients.connect(Wish.of("a"));
        Client job = clients.connect(Wish.of("a", "b"));
        int turns = 0;
        for (; turns < 100 && job.state().equals("waits"); turns++) {
            Client next = clients.connect(Wish.of(turns % 2 == 0 ? "b" : "a"));
            holder.release();
            holder = next;
            clients.failOver();
        }

        assertThat(job.state()).isEqualTo("holds");
        assertThat(turns).isBetween(LockTable.MAX_MISSED_TURNS + 1, LockTable.MAX_MISSED_TURNS + 3);
    }

    @Test
    void lockThatNoClientHasReceivedIsNotReportedAsBusy() {
        clients.connect(Wish.of("b"));
        clients.connect(Wish.of("a", "b").priority(1));

        assertThat(clients.connect(Wish.of("a").withoutWaiting()).state()).isEqualTo("refused SET_ASIDE");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 9})
    void ownerOfReservationPassesRequestThatWaitsForIt(int priority) {
        Parent key = new Parent(0, clients.lease(Wish.of("/p/web")).key(), true);
        clients.connect(Wish.of("/p/api", "/p/web").priority(priority));

        for (int step = 0; step < 2 * LockTable.MAX_STEPS_BACK; step++) {
            Client owner = clients.connect(Wish.of("/p/api", "/p/web").under(key));
            assertThat(owner.state()).isEqualTo("holds");
            owner.close();
        }
    }

    @Test
    void waitingUsesUpNoSequenceValue() {
        Client holder = clients.connect(Wish.of("printer"));
        Client job = clients.connect(Wish.of("_s_invoice[1]", "printer"));
        holder.release();

        assertThat(job.locks()).map(LockView.Holder::element).containsExactlyInAnyOrder("1", null);
    }
}
