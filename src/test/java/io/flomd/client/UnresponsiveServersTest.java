package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Checks that the list of unresponsive servers is bounded. */
class UnresponsiveServersTest {

    @Test
    void forgetsOldestEntryWhenTooManyServersAreUnresponsive() {
        UnresponsiveServers silent = new UnresponsiveServers(ClientObserver.NONE);
        for (int i = 0; i < UnresponsiveServers.MAX; i++) {
            silent.add("s" + i);
        }
        assertThat(silent.all()).hasSize(UnresponsiveServers.MAX).contains("s0");
        silent.add("s0");
        silent.add("one more");
        assertThat(silent.all())
                .hasSize(UnresponsiveServers.MAX)
                .contains("one more")
                .doesNotContain("s0");
    }
}
