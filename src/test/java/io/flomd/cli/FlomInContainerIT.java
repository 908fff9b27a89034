package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.SystemRequirements;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the {@code flom} script as process 1 of a container. Process 1 receives only the signals for which it has
 * installed a handler.
 */
@Tag("system")
@Tag("together")
class FlomInContainerIT extends FlomScriptFixture {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @BeforeEach
    void requirePrograms() {
        SystemRequirements.requireNamespaces("unshare", "dash", "bash");
    }

    private String flom(String shell) {
        return "exec unshare --pid --fork --mount-proc --kill-child " + shell + " " + FlomScript.PATH
                + " -a 127.0.0.1 -p " + script.port() + " -d 0 -r foo -- ";
    }

    @ParameterizedTest
    @ValueSource(strings = {"dash", "bash"})
    void exitsWhenSignalArrivesWhileWaitingForLock(String shell) throws Exception {
        FlomScript other = new FlomScript(Files.createDirectory(dir.resolve("other")), script.port());
        Process holder = other.start("flom -r foo -- sh -c 'echo > held; while ! test -e go; do sleep 0.05; done'");
        await().atMost(LIMIT).until(() -> Files.exists(dir.resolve("other/held")));
        Process waiter = script.start(flom(shell) + "echo ran");
        await().atMost(LIMIT)
                .until(() -> server.view().resources().stream()
                        .anyMatch(resource -> !resource.waiters().isEmpty()));
        waiter.children().forEach(ProcessHandle::destroy);
        assertThat(script.await(waiter)).isEqualTo(new CommandRun(143, "", ""));
        Files.createFile(dir.resolve("other/go"));
        assertThat(other.await(holder).exitStatus()).isZero();
    }
}
