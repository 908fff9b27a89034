package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An instance of the sample application, as a process that takes part in an election. */
final class SampleInstance implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** The length of a timestamp such as 2026-01-01T00:00:00. */
    private static final int SECONDS = 19;

    private static final String LEADS = "has been granted leadership";

    private final Process process;
    private final Path log;

    /** @param log the file that receives the output of the process */
    SampleInstance(Path jar, int serverPort, Duration lease, Path log) throws IOException {
        this.log = log;
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                jar.toString(),
                "--flom.client.server=127.0.0.1:" + serverPort,
                "--flom.client.lease=" + lease,
                "--flom.client.leader.role=reports"));
        process = new ProcessBuilder(command)
                // Run the application in the log's folder. In the project directory, it would read the application.yml
                // of the flomd service.
                .directory(log.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    void awaitStart() {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(log()).contains("Started Application"));
    }

    void awaitLeadership() {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(log()).contains(LEADS));
    }

    boolean leads() {
        return log().contains(LEADS);
    }

    /**
     * Returns the times, truncated to seconds, at which this instance wrote reports. Seconds are precise enough,
     * because reports are five seconds apart.
     */
    List<String> reports() {
        return log().lines()
                .filter(line -> line.contains("The report is written"))
                .map(line -> line.substring(0, SECONDS))
                .toList();
    }

    /** Stops the process gracefully. */
    void stop() {
        process.destroy();
    }

    /** Kills the process. */
    void kill() {
        process.destroyForcibly();
    }

    private String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        kill();
    }
}
