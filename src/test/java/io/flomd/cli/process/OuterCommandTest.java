package io.flomd.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.MostlyWaits;
import io.flomd.testing.SystemRequirements;
import java.io.BufferedReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a nested {@code flom} detects that the outer command is waiting for it. The test JVM acts as the outer
 * flom, and {@code sleep} acts as the nested one.
 */
@MostlyWaits
class OuterCommandTest {
    private static final String MARK =
            "1.a:" + ProcessTree.newMark(ProcessHandle.current().pid());
    private static final String INNER = "sh -c 'echo $$ >&2; exec sleep 600'";

    @BeforeAll
    static void requireProc() {
        SystemRequirements.requireProc();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exec " + INNER,
                INNER + "; true",
                "(" + INNER + "; true); true",
                "sleep 600 & " + INNER + "; true",
                INNER + " | cat | cat; true",
                "text=$(" + INNER + "); true",
                INNER + " & wait"
            })
    void nestedFlomDetectsThatOuterFlomIsWaitingForIt(String command) throws IOException {
        assertThat(waiting(command, MARK)).isEqualTo(MARK);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                INNER + " & sleep 600",
                "(" + INNER + "; true) & sleep 600; true",
                "(" + INNER + " | cat) & sleep 600 | cat",
                "(" + INNER + " &)"
            })
    void doesNotAssumeOuterFlomWaitsForFlomRunningInBackground(String command) throws IOException {
        assertThat(waiting(command, null)).isNull();
    }

    @Test
    void findsNoEnclosingFlomWhenProcessWasNotStartedByFlom() {
        assertThat(OuterCommand.waiting(ProcessHandle.current().pid(), null)).isNull();
    }

    /**
     * Runs the shell command and returns the result of {@link OuterCommand#waiting}.
     *
     * @param expected the result to wait for, because the shell needs time to start all its processes
     */
    private static @Nullable String waiting(String command, @Nullable String expected) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", command).start();
        try (BufferedReader lines = shell.errorReader()) {
            long inner = Long.parseLong(lines.readLine());
            await().until(() ->
                    String.valueOf(OuterCommand.waiting(inner, MARK)).equals(String.valueOf(expected)));
            String result = OuterCommand.waiting(inner, MARK);
            ProcessHandle.of(inner).ifPresent(ProcessHandle::destroy);
            return result;
        } finally {
            shell.descendants().forEach(ProcessHandle::destroy);
            shell.destroy();
        }
    }
}
