package io.flomd.client.connection;

import static io.flomd.testing.ScriptedServer.first;
import static io.flomd.testing.ScriptedServer.later;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.ServerAddress;
import io.flomd.client.connection.ConnectionRequest.State;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Await;
import io.flomd.testing.ScriptedServer.Close;
import io.flomd.testing.ScriptedServer.Step;
import io.flomd.wire.FlomMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Checks that answers are matched to the right request, even after a request was withdrawn. */
class ConnectionRequestTest {
    private static final String NAME = "r";
    private static final FlomMessage.LockRequest REQUEST =
            new FlomMessage.LockRequest(null, NAME, 5, true, 1, true, 0, true);

    private static Connection connect(ScriptedServer server) {
        return new Connector(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.port())), ClientObserver.NONE)
                .connect(new ConnectAttempt());
    }

    private static State decisionOf(ConnectionRequest question) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        question.awaitEndOf(State.SENT, deadline, true);
        question.awaitEndOf(State.QUEUED, deadline, true);
        return question.state();
    }

    @Test
    void matchesDelayedRepliesToTheCorrectRequest() throws Exception {
        Step[] script = {first(1), new Await(), new Await(), later(24, 0), first(2), later(24, 1), later(32, 4)};
        try (ScriptedServer server = new ScriptedServer(script)) {
            Connection connection = connect(server);
            ConnectionRequest withdrawn = connection.ask(REQUEST);
            connection.send(new FlomMessage.Unlock(NAME, true));
            ConnectionRequest next = connection.ask(REQUEST);
            assertThat(decisionOf(next)).isEqualTo(State.REFUSED);
            assertThat(next.wasQueued()).isTrue();
            assertThat(withdrawn.state()).isEqualTo(State.HELD);
            connection.close();
        }
    }

    @Test
    void doesNotTreatOutOfSequenceReplyAsGrant() throws Exception {
        try (ScriptedServer server = new ScriptedServer(first(1), first(0))) {
            Connection connection = connect(server);
            assertThat(decisionOf(connection.ask(REQUEST))).isEqualTo(State.REFUSED);
            connection.close();
        }
    }

    @Test
    void failsPendingRequestsWhenConnectionCloses() throws Exception {
        try (ScriptedServer server = new ScriptedServer(first(1), new Await(), new Close())) {
            Connection connection = connect(server);
            ConnectionRequest queued = connection.ask(REQUEST);
            ConnectionRequest unanswered = connection.ask(REQUEST);
            assertThat(decisionOf(unanswered)).isEqualTo(State.DISCONNECTED);
            assertThat(decisionOf(queued)).isEqualTo(State.DISCONNECTED);
            assertThatThrownBy(queued::requireConnection).isInstanceOf(ConnectionEndedException.class);
        }
    }
}
