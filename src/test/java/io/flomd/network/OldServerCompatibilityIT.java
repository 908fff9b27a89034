package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.CommandRun;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the current client library against the server of each earlier release, and checks that it behaves like the
 * library of that release. There is one exception: if an old server cannot handle a request safely, the current library
 * must refuse the request.
 */
@Tag("system")
@Tag("release")
@Tag("together")
class OldServerCompatibilityIT {
    private static final Path RELEASES = Path.of("src/test/resources/api");
    private static final Path LIBRARY = Path.of("target", "flomd-client.jar");
    private static final Duration START_LIMIT = Duration.ofMinutes(3);
    private static final String WORKS_UNDER_A_LOCK = "Options";
    /** The release whose library offered requests under another lock before its server had child locks. */
    private static final String WITHOUT_CHILD_LOCKS = "a51e15c";

    @ParameterizedTest
    @ValueSource(strings = {"90356f7", "b0aaaf1", "3db6ca8", "a51e15c", "14b7b1b", "72a7151", "b342fa7"})
    void currentLibraryWorksWithServerOfEarlierRelease(String release) throws IOException {
        int port = FreePorts.one();
        List<String> command = new ArrayList<>(List.of(Jvm.program()));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(OtherBuilds.earlier(release));
        command.addAll(
                List.of("--server.port=0", "--flom.discovery.enabled=false", "--flom.daemon.unicast-port=" + port));
        try (RunningProcess server = RunningProcess.start(release, command)) {
            await("a server that listens: " + release)
                    .atMost(START_LIMIT)
                    .until(() -> !server.isAlive() || isListening(port));
            assertThat(server.isAlive()).as(server::text).isTrue();
            CommandRun job = CommandRun.at(port, "-r", "/nightly", "--once-per=day", "true");
            if (Files.readString(RELEASES.resolve(release).resolve("command.txt"))
                    .contains("--once-per")) {
                assertThat(job.exitStatus()).as(job.err()).isZero();
            } else {
                assertThat(job.exitStatus()).isEqualTo(99);
                assertThat(job.err()).containsAnyOf("requires flomd 1.2.0", "leases");
            }
            // The file lists each program, followed by its output with the library of that release.
            for (String recorded : Files.readString(RELEASES.resolve(release).resolve("programs.txt"))
                    .split("(?m)^# ")) {
                if (!recorded.isEmpty()) {
                    String name = recorded.lines().findFirst().orElseThrow();
                    if (name.equals(WORKS_UNDER_A_LOCK) && release.equals(WITHOUT_CHILD_LOCKS)) {
                        requireRefusal(release, recorded, port);
                    } else {
                        assertThat(name + "\n" + Commands.run(command(release, name, port)))
                                .isEqualTo(recorded);
                    }
                }
            }
        }
    }

    private static boolean isListening(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    /**
     * Checks that the program prints its recorded output until it makes a nested lock request. The library must refuse
     * that request with an explanation.
     */
    private static void requireRefusal(String release, String recorded, int port) {
        try (RunningProcess program = RunningProcess.start(release, command(release, WORKS_UNDER_A_LOCK, port))) {
            assertThat(program.awaitEnd(START_LIMIT)).isNotZero();
            assertThat(program.text())
                    .contains(recorded.lines().skip(1).limit(5).toList())
                    .contains("runs FLoM or an earlier release", "for a request under another lock");
        }
    }

    private static List<String> command(String release, String program, int port) {
        return List.of(
                Jvm.program(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                RELEASES.resolve(release).resolve("programs.jar") + ":" + LIBRARY,
                program,
                "127.0.0.1",
                Integer.toString(port));
    }
}
