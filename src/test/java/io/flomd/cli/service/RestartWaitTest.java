package io.flomd.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.CommandRun;
import io.flomd.cli.terminal.Output;
import io.flomd.restart.Place;
import io.flomd.restart.RestartNotes;
import io.flomd.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestartWaitTest {
    private static final Duration GRACE = Duration.ofMinutes(5);

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    private Path dir;

    private RestartNotes notes() {
        return new RestartNotes(List.of(dir), System::currentTimeMillis);
    }

    private CommandRun flom(String options) {
        return CommandRun.in(
                dir, Map.of("FLOMD_JAR", dir + "/none"), err, ("-d 5s " + options + " -- true").split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1 -p ", "127.0.0.1:", "localhost -p ", "127.0.0.2 -p ", "0.0.0.0 -p "})
    void startsNoServerHoweverTheAddressIsSpelled(String address) throws IOException {
        int port = FreePorts.one();
        notes().leave(List.of(Place.ofPort(port)), GRACE);
        CommandRun run = flom("-o 0 -a " + address + port);
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).containsOnlyOnce("is restarting").doesNotContain("being started");
    }

    @Test
    void waitingCommandStartsServerWhenTheNoteHasEnded() throws Exception {
        List<Place> socket = List.of(Place.ofSocket(dir.resolve("socket")));
        notes().leave(socket, GRACE);
        CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(() -> flom("-s " + dir + "/socket"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> err.toString(StandardCharsets.UTF_8).contains("retrying"));
        assertThat(err.toString(StandardCharsets.UTF_8)).doesNotContain("being started");
        notes().leave(socket, Duration.ofMillis(1));
        assertThat(run.get(1, TimeUnit.MINUTES).err()).contains("being started");
    }

    @Test
    void endsAfterTheGraceTimeEvenIfTheClockIsSetBack() throws IOException {
        RestartNotes notes = new RestartNotes(List.of(dir), () -> 0);
        List<Place> port = List.of(Place.ofPort(1));
        notes.leave(port, GRACE);
        RestartWait wait = new RestartWait(notes, port, new Output(err, err));
        assertThat(wait.isServerExpected(0)).isTrue();
        assertThat(wait.isServerExpected(GRACE.toNanos() - 1)).isTrue();
        assertThat(wait.isServerExpected(GRACE.toNanos())).isFalse();
    }
}
