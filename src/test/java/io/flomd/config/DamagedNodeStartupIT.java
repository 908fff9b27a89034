package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.FreePorts;
import io.flomd.testing.LiveFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a node with damaged data. Some Raft threads are already running when the damage is found, and they must not
 * keep the process alive.
 */
@Tag("slow")
class DamagedNodeStartupIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    private Path directory;

    @Test
    void exitsWithOneLineExplanationWhenDataDirectoryIsUnreadable() throws Exception {
        String[] settings = {
            "--flom.cluster.members=n1=127.0.0.1:" + FreePorts.one(),
            "--flom.cluster.node=n1",
            "--flom.cluster.data-directory=" + directory.resolve("data")
        };
        Process first = start(settings);
        try {
            await("the log has begun")
                    .atMost(LIMIT)
                    .until(() -> find("raft-meta").isPresent()
                            && Files.readString(directory.resolve("data/node")).contains("state=MEMBER"));
        } finally {
            first.destroyForcibly().waitFor();
        }
        Path meta = find("raft-meta").orElseThrow();
        Path snapshot = meta.resolveSibling("../sm/snapshot.1_1000000").normalize();

        Files.writeString(snapshot, "flomsnp\u0002");
        assertRefused(settings, snapshot + " was written by a later release in snapshot format version 2");
        Files.writeString(snapshot, "flomsnp\u0001");
        assertRefused(settings, snapshot + " is damaged at offset 0: the header is truncated");
        Files.delete(snapshot);
        Files.writeString(meta, "nothing=1\n");
        assertRefused(settings, "cannot be opened: java.io.IOException: 'term' not found");
    }

    private Process start(String... settings) throws IOException {
        return ServiceProcess.ofJar(List.of("-Xmx200m"), settings)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    private void assertRefused(String[] settings, String reason) throws Exception {
        Process node = start(settings);
        try {
            boolean hasEnded = node.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(hasEnded)
                    .as("the process has ended; its log:\n" + text())
                    .isTrue();
            assertThat(node.exitValue()).as(text()).isEqualTo(1);
            assertThat(text().lines())
                    .anyMatch(line -> line.startsWith("flom.cluster: ") && line.contains(reason))
                    .noneMatch(line -> line.startsWith("\tat "));
        } finally {
            node.destroyForcibly();
        }
    }

    private String text() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    private Optional<Path> find(String name) {
        return LiveFolder.all(directory).stream()
                .filter(file -> file.endsWith(name))
                .findFirst();
    }
}
