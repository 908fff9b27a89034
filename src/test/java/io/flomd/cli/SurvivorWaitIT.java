package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a command whose child belongs to another user, as under sudo. */
@Tag("system")
@Tag("together")
class SurvivorWaitIT {
    @Test
    void keepsLockBeyondTheHoldTimeUntilUnkillableProcessEnds(@TempDir Path folder) throws Exception {
        SystemRequirements.requireNamespaces("setpriv");
        try (TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 9))) {
            int port = server.address().getPort();
            FlomScript script = new FlomScript(folder, port);
            // Without the capability to kill, root may signal only its own processes. The child outlasts the hold time
            // of six seconds that flom requests.
            Path job = script.write(
                    "job.sh",
                    "flom -r /backup --hold=1s --kill-after=1ms -- sh -c 'setpriv --reuid 65534 sh -c \"echo started; sleep 9; echo ended\"; true'");
            Process first = script.start("exec setpriv --bounding-set -kill --inh-caps -kill sh " + job);
            Path out = folder.resolve("out");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(out).contains("started"));
            assertThat(CommandRun.at(port, "-r", "/backup", "-o", "1m", "grep", "-q", "ended", out.toString())
                            .exitStatus())
                    .isZero();
            CommandRun run = script.await(first);
            assertThat(run.err()).containsOnlyOnce("keeping the lock until they end");
            assertThat(run.exitStatus()).isEqualTo(95);
        }
    }
}
