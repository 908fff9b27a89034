package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how a client without a lease closes if its server is slow to confirm a release. */
@MostlyWaits
class UnconfirmedReleaseTest {
    @ParameterizedTest
    @CsvSource({"1500, 0", "600000, 1"})
    void warnsOnlyIfServerStaysSilentWellBeyondTheCloseTimeout(int silentMillis, int count)
            throws InterruptedException {
        List<String> warnings = new CopyOnWriteArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onUnconfirmedRelease(String message) {
                warnings.add(message);
            }
        };
        try (ScriptedServer server = new ScriptedServer(
                        ScriptedServer.granted(7), new ScriptedServer.Pause(silentMillis), new ScriptedServer.Close());
                FlomClient client = new FlomClient(
                        ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.port())), observer)) {
            client.acquire(LockRequest.of("/a")).release();
        }

        assertThat(warnings).hasSize(count).allMatch(warning -> warning.contains("'/a'"));
    }
}
