package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were compiled against the client library of the latest release print the same output with today's
 * library. src/test/scripts/released-programs.sh compiles them and records their output.
 */
@Tag("slow")
class OldClientProgramsIT {
    private static final Path LIBRARY = Path.of("target", "flomd-client.jar");

    @ParameterizedTest
    @MethodSource("io.flomd.compatibility.Release#programs")
    void programBuiltForOldReleaseStillWorks(Release.Program program) throws IOException, InterruptedException {
        try (TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100))) {
            Process process = new ProcessBuilder(
                            program.command(LIBRARY, server.address().getPort()))
                    .redirectErrorStream(true)
                    .start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(said).isEqualTo(program.output());
            assertThat(process.waitFor()).isZero();
        }
    }
}
