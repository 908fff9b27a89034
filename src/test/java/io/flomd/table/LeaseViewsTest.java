package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.Clients.Client;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockTimes;
import io.flomd.testing.Wish;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the queries about leases and their requests. */
class LeaseViewsTest {
    private static final long SECOND = Clients.SECOND;

    private final Clients clients = new Clients();
    private final LockTable table = clients.table();

    @Test
    void paginatesLeasesAndReportsTheirRemainingTime() {
        Client first = clients.lease(Wish.of("a"));
        Client second = clients.lease(Wish.of("b"));
        Client third = clients.lease(Wish.of("c"));
        clients.passSeconds(600);

        assertThat(table.leases(null, 2).sessions()).containsOnlyKeys(first.id, second.id);
        assertThat(table.leases(second.id, 2).leases())
                .containsOnlyKeys(third.id)
                .containsEntry(third.id, 3_000 * SECOND);
    }

    @Test
    void reportsLockRequestAsEndedOnlyAfterItsLockIsReleased() {
        Client client = clients.lease(Wish.of("a"));
        assertThat(table.endedRequest(client.key(), 1)).isNull();

        client.release();

        assertThat(Objects.requireNonNull(table.endedRequest(client.key(), 1)).status())
                .isEqualTo(LeaseStatus.RELEASED);
        assertThat(table.endedRequest(client.key(), 2))
                .as("a request that was never made")
                .isNull();
    }

    @Test
    void reportsWaitDeadlineOnlyForRequestThatIsStillWaiting() {
        Client holder = clients.lease(Wish.of("a"));
        Client waiter = clients.lease(Wish.of("a"), new LockTimes(5 * SECOND, 0, 0));

        assertThat(table.waitUntilMicros(holder.key(), 1)).isEqualTo(Long.MAX_VALUE);
        assertThat(table.waitUntilMicros(waiter.key(), 1)).isEqualTo(5 * SECOND);
        waiter.release();
        assertThat(table.waitUntilMicros(waiter.key(), 1)).isEqualTo(Long.MAX_VALUE);
    }
}
