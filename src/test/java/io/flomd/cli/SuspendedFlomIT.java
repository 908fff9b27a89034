package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.ServerSettings;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.testing.TcpRelay;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Suspends flom behind a proxy, while its job goes on. */
@Tag("slow")
class SuspendedFlomIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void reportsLossWhenJobFinishedAfterItsLockWasGivenAway(@TempDir Path dir) throws Exception {
        String job = "cd " + dir + " && touch started && while [ -e started ]; do sleep 0.05; done; touch done";
        ServerSettings settings =
                TestServer.with(TestServer.settings("127.0.0.1"), "keepalive", new ServerSettings.Keepalive(4, 1, 2));
        try (TestServer server = new TestServer(
                        settings,
                        () -> System.currentTimeMillis() * 1000,
                        LockLimits.INITIAL,
                        ZoneOffset.UTC,
                        (command, effects) -> {});
                TcpRelay proxy = new TcpRelay(0, server.address().getPort());
                FlomProcess first = FlomProcess.start(
                        dir,
                        "-a",
                        "127.0.0.1",
                        "-p",
                        Integer.toString(proxy.port()),
                        "-r",
                        "/job",
                        "--",
                        "sh",
                        "-c",
                        job)) {
            await().atMost(LIMIT).until(() -> Files.exists(dir.resolve("started")));
            first.signal("STOP");
            proxy.loseConnections();
            CommandRun next =
                    CommandRun.at(server.address().getPort(), "-r", "/job", "-o", "60s", "--", "rm", dir + "/started");
            assertThat(next.exitStatus()).isZero();
            await().atMost(LIMIT).until(() -> Files.exists(dir.resolve("done")));

            first.signal("CONT");

            CommandRun resumed = first.await();
            assertThat(resumed.exitStatus()).isEqualTo(99);
            assertThat(resumed.err()).contains("lost");
        }
    }
}
