package io.flomd.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.ClientSettings;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.failover.Failover;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.Refusals;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WaitNoticeTest {
    private static final long SECOND = 1_000_000_000;

    /** A network in which no connection is ever established. */
    private static final class PacketLoss implements LeaseSession.Environment {
        @Override
        public String newSecret() {
            return "secret";
        }

        @Override
        public LeaseLink connect(Failover.Attempt attempt) {
            return new SilentLink();
        }
    }

    @Test
    void describesNoWaitWhenAnotherConnectionHasEndedTheOutage() {
        ClientSettings settings = ClientSettings.builder(ServerAddress.tcp("127.0.0.1", 1))
                .lease(Duration.ofSeconds(30))
                .build();
        Failover failover = new Failover(settings);
        LeaseSession session = new LeaseSession(settings, settings.lease(), failover, new PacketLoss());
        session.open(new Patience(Patience.Limits.of(LockRequest.of("r"), settings), null, settings, 0, 0), 0);
        assertThat(session.describeWait(3 * SECOND)).contains("not connected");

        failover.searchForCall().onUnreachable(Refusals.silence("a"));
        failover.searchForCall().onAnswer("a");
        assertThat(session.describeWait(4 * SECOND)).isNull();

        failover.searchForCall().onUnreachable(Refusals.silence("a"));
        assertThat(session.describeWait(5 * SECOND)).contains("did not answer");
    }
}
