package io.flomd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were compiled against an earlier client library print the same output with today's library.
 * src/test/scripts/released-programs.sh compiles them and records their output.
 */
@Tag("slow")
class OldClientProgramsIT {
    private static final Path LIBRARY = Path.of("target", "flomd-client.jar");

    /** A program, with the output that it printed with the library of its release. */
    record Program(Release release, String name, String said) {
        @Override
        public String toString() {
            return release + " " + name;
        }
    }

    static Stream<Program> programs() {
        return Release.all().stream().flatMap(OldClientProgramsIT::programs);
    }

    private static Stream<Program> programs(Release release) {
        try {
            String said = Files.readString(release.file("programs.txt"));
            return Stream.of(said.split("(?m)^# "))
                    .skip(1)
                    .map(part -> part.split("\n", 2))
                    .map(part -> new Program(release, part[0], part[1]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("programs")
    void programBuiltForOldReleaseStillWorks(Program program) throws IOException, InterruptedException {
        try (TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100))) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            program.release().file("programs.jar") + ":" + LIBRARY,
                            program.name(),
                            "127.0.0.1",
                            Integer.toString(server.address().getPort()))
                    .redirectErrorStream(true)
                    .start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(said).isEqualTo(program.said());
            assertThat(process.waitFor()).isZero();
        }
    }
}
