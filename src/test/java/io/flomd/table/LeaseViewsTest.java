package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.Clients.Client;
import io.flomd.testing.Wish;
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
}
