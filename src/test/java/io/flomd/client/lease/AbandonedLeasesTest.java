package io.flomd.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.ClientSettings;
import io.flomd.client.ServerAddress;
import io.flomd.client.failover.Failover;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AbandonedLeasesTest {
    private static final ClientSettings SETTINGS = ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", 1));

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void leavesOldestLeaseToExpireBeyondTheLimit(int surplus) {
        AbandonedLeases leases = new AbandonedLeases(SETTINGS, new Failover(SETTINGS), attempt -> new SilentLink());
        for (int i = 0; i < AbandonedLeases.MAX_LEASES + surplus; i++) {
            leases.add("lease" + i, List.of(), 0);
        }
        LeaseLink link = new SilentLink();

        leases.ask(link, 0);

        assertThat(link.unanswered)
                .map(LeaseLink.Message::secret)
                .hasSize(AbandonedLeases.MAX_LEASES)
                .startsWith("lease" + surplus);
    }
}
