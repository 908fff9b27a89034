package io.flomd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseReplyAttributes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plays sequences that are too rare for the simulation to find them reliably. */
class ConnectionSessionTest {
    private static final ConnectionSession.Endpoints ENDPOINTS =
            new ConnectionSession.Endpoints("server", "client", false);
    private static final FlomMessage RELEASE = new FlomMessage.Unlock("job", false);

    private final ConnectionSession session = new ConnectionSession(ENDPOINTS, 0);

    @Test
    void releaseArrivesIfTheNodeThatHasResumedItsSessionPromisesAgain() throws ConnectionEndedException {
        session.enableHeartbeats();
        promise(1);
        session.onSending(RELEASE, null, 0);
        session.close();
        assertThat(resume()).contains(RELEASE);

        session.onSending(RELEASE, null, 0);
        promise(2);

        assertThat(resume()).contains(RELEASE);
    }

    private void promise(long number) throws ConnectionEndedException {
        assertThat(session.onMessage(new FlomMessage.Ping(8, news(LeaseReplyAttributes.PROMISED, number), null), 0))
                .isInstanceOf(ConnectionEffect.Suspended.class);
    }

    private List<FlomMessage> resume() {
        FlomMessage.LockAnswer answer = new FlomMessage.LockAnswer(
                16, null, 0, null, null, null, news(LeaseReplyAttributes.RESUMED, 0), 0, null, null);
        return ((ConnectionEffect.Resumed) session.onResumeAnswer(new ConnectionSession(ENDPOINTS, 0), answer, 0))
                .messages();
    }

    private static LeaseReplyAttributes news(String state, long promise) {
        return new LeaseReplyAttributes(state, 0, 300_000, null, promise, "secret", false);
    }
}
