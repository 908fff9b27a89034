package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class NodeAddressChangeTest {
    /**
     * The time limit for reconnecting. It is below the 30 s for which Java and gRPC would each cache the old address by
     * default.
     */
    private static final long LIMIT_MILLIS = 20_000;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void reconnectsSoonWhenHostNameResolvesToNewAddress(@TempDir Path folder) throws Exception {
        SystemRequirements.requireAddresses("127.0.0.2", "127.0.0.3");
        Path hosts = folder.resolve("hosts");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        MovingNode.class.getName(),
                        hosts.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            List<String> said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            assertThat(said).hasSize(3).startsWith("before", "after");
            assertThat(Long.parseLong(said.get(2))).isLessThan(LIMIT_MILLIS);
        } finally {
            process.destroyForcibly();
        }
    }
}
