package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.Wish;
import org.junit.jupiter.api.Test;

/** Tests how the fencing tokens of a table are raised after a restore from a backup. */
class FencingTokenTest {
    @Test
    void grantsHigherTokenAfterTokenCounterIsRaised() {
        Clients clients = new Clients();
        clients.table().raiseToken(1_000);

        assertThat(clients.connect(Wish.of("a")).token()).isEqualTo(1_000);
    }

    @Test
    void fencingTokenCounterIgnoresAttemptToSetALowerValue() {
        Clients clients = new Clients();
        clients.table().raiseToken(1_000);
        clients.table().raiseToken(10);

        assertThat(clients.connect(Wish.of("a")).token()).isEqualTo(1_000);
    }

    /** Nodes of older releases do not raise the token, and all replicas must issue the same tokens. */
    @Test
    void doesNotRaiseFencingTokenCounterWhileClusterMayHaveOlderNodes() {
        Clients clients = new Clients(2);
        clients.table().raiseToken(1_000);

        assertThat(clients.connect(Wish.of("a")).token()).isEqualTo(1);
    }
}
