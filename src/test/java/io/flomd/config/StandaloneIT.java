package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Most servers stand alone and use epoll: what others need must cost them neither time nor memory. Some systems would
 * even end a process that tries io_uring.
 */
class StandaloneIT {
    @TempDir
    private Path folder;

    @Test
    void itLoadsNothingOfTheReplicatedLogNorOfIoUring() throws Exception {
        Path log = folder.resolve("log");
        Path classes = folder.resolve("classes");
        // Of all listeners that there may be.
        Process process = ServiceProcess.ofPlainJar(
                        List.of("-Xlog:class+load:file=" + classes),
                        "--management.server.port=0",
                        "--flom.daemon.socket-name=" + folder.resolve("socket"))
                .redirectOutput(log.toFile())
                .start();
        try {
            await("the service to be up")
                    .atMost(Duration.ofSeconds(120))
                    .until(() -> Files.readString(log).contains("is up after"));
        } finally {
            process.destroyForcibly().waitFor();
        }
        List<String> loaded = Files.readAllLines(classes);
        assertThat(String.join("", loaded)).contains("io.flomd.engine.StandaloneEngine ");
        assertThat(loaded.stream()
                        .filter(line -> line.contains("org.apache.ratis") || line.contains("netty.channel.uring")))
                .isEmpty();
    }
}
