package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code .ci/release} runs and remembers its steps, with steps whose commands the environment supplies. */
@Tag("system")
@Tag("together")
class ReleaseStepsIT {
    private static final String COMMIT =
            "git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m test";

    @TempDir
    private Path clone;

    @BeforeEach
    void createClone() throws IOException, InterruptedException {
        SystemRequirements.requirePrograms("bash", "git", "flock");
        Files.copy(Path.of("src/build/steps.sh"), clone.resolve("steps.sh"));
        Files.writeString(clone.resolve(".gitignore"), "target\n");
        Files.writeString(clone.resolve("release"), """
                set -euo pipefail
                source steps.sh
                steps=(build first second-step)
                step_build() { eval "${BUILD-}"; }
                step_first() { eval "${FIRST-}"; true; }
                step_second_step() { eval "${SECOND-}"; }
                run_steps "$@"
                """);
        run(0, "git init -q && git add . && " + COMMIT);
    }

    @Test
    void repeatsOnlyFailedStepAndKeepsItsFailureInReport() throws Exception {
        assertThat(run(1, "FIRST='echo the cause; false' bash release")).contains("have not passed: first\n");
        run(1, "bash release --report");
        assertThat(run(0, "bash release")).contains("== build", "== first").doesNotContain("== second-step");
        assertThat(run(0, "bash release --report"))
                .containsPattern("first +failed +\\d+:\\d\\d .*\nfirst +passed")
                .contains("1 of the attempts failed");
        assertThat(run(0, "cat target/release-results/*/first.1/log")).isEqualTo("the cause\n");
    }

    @Test
    void continuesWithStepThatWasInterrupted() throws Exception {
        run(137, "SECOND='kill -KILL $$' bash release");
        assertThat(run(0, "bash release"))
                .doesNotContain("== first")
                .containsPattern("second-step +unfinished.*\nsecond-step +passed");
    }

    @Test
    void beginsAgainForAnotherCommit() throws Exception {
        run(0, "bash release");
        assertThat(run(0, "bash release")).doesNotContain("==");
        assertThat(run(0, COMMIT + " && bash release first")).containsPattern("second-step +not run");
    }

    @Test
    void testsNothingWhenBuildFails() throws Exception {
        assertThat(run(1, "BUILD=false bash release")).doesNotContain("== first");
    }

    @Test
    void failsStepWhenOneOfItsParallelPartsFails() throws Exception {
        assertThat(run(1, "FIRST='together false true' bash release")).contains("false has failed.");
    }

    @Test
    void creditsCommitWithNoResultOfChangedSource() throws Exception {
        assertThat(run(2, "FIRST='touch changed' bash release")).contains("the working tree differs");
        assertThat(run(2, "bash release")).doesNotContain("==");
        assertThat(run(1, "bash release --report")).containsPattern("first +unfinished");
    }

    @Test
    void refusesUnknownStepAndSecondRunAtTheSameTime() throws Exception {
        assertThat(run(2, "bash release third")).contains("\"third\" is not a step", "build first second-step");
        assertThat(run(1, "FIRST='bash release build' bash release")).contains("is already running");
    }

    /** Runs a shell command in the clone, checks its exit status, and returns its output. */
    private String run(int status, String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("bash", "-c", command)
                .directory(clone.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }
}
