package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.access.AccessRules;
import io.flomd.network.Commands;
import io.flomd.resource.ResourceName;
import io.flomd.server.TestServer;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.ProcessTrees;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a scheduled job takes from the real process of flom: its signals and its local time. */
@Tag("slow")
class ScheduledProcessIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String JAVA = "java";

    /** Stops at once on a signal, with the status in its argument. A line on stdin finishes its work. */
    private static final String JOB = "trap \"exit $1\" HUP INT TERM USR1; echo >ready; read -r line";

    private volatile Runnable onReport = () -> {};
    private final TestServer server = new TestServer(
            LockLimits.INITIAL.with(TableLimit.LEASES, 100), AccessRules.of(List.of()), (command, effects) -> {
                if (command instanceof LeaseCommand.TellJob told
                        && told.message().step().isReport()) {
                    onReport.run();
                }
            });

    @TempDir
    private Path dir;

    private FlomScript script;
    private Process flom;

    @BeforeEach
    void prepare() {
        SystemRequirements.requireProc();
        script = new FlomScript(dir, server.address().getPort());
    }

    @AfterEach
    void stop() {
        if (flom != null) {
            ProcessTrees.kill(flom);
        }
        server.close();
    }

    /** Starts flom as the leader of a process group, with this shell for its script or without the script. */
    private void start(String shell, String options, int statusOnSignal) throws IOException {
        SystemRequirements.requirePrograms("setsid");
        String program =
                shell.equals(JAVA) ? "\"$JAVA_HOME/bin/java\" -jar \"$FLOM_JAR\"" : shell + " " + FlomScript.PATH;
        flom = script.start("exec setsid %s -a 127.0.0.1 -p %d -r /job %s -- sh %s %d"
                .formatted(program, script.port(), options, script.write("job.sh", JOB), statusOnSignal));
        await().atMost(LIMIT).until(() -> Files.exists(dir.resolve("ready")));
    }

    private void signal(String name, boolean toGroup) {
        Commands.run(List.of("sh", "-c", "kill -" + name + (toGroup ? " -" : " ") + flom.pid()));
    }

    private void finishWork() throws IOException {
        flom.getOutputStream().write('\n');
        flom.getOutputStream().flush();
    }

    private JobRun lastRun() {
        return server.engine.query(
                table -> table.jobs().find(ResourceName.of("/job"), 0).lastEnded());
    }

    private String assertOutcome(int status) throws Exception {
        CommandRun run = script.await(flom);
        assertThat(run.exitStatus()).as(run.err()).isEqualTo(status);
        assertThat(lastRun().status()).isEqualTo(status);
        assertThat(lastRun().outcome()).isEqualTo(status == 0 ? JobRun.Outcome.SUCCEEDED : JobRun.Outcome.FAILED);
        return run.err();
    }

    @ParameterizedTest
    @CsvSource({
        "sh, TERM, false, 143",
        "sh, TERM, true, 143",
        "sh, INT, true, 130",
        "sh, HUP, false, 129",
        "bash, TERM, true, 143",
        "bash, INT, true, 130",
        "java, TERM, false, 143",
        "java, TERM, true, 143",
        "java, INT, true, 130",
        "java, HUP, true, 129"
    })
    void jobThatStopsCleanlyOnASignalHasFailed(String shell, String name, boolean toGroup, int status)
            throws Exception {
        start(shell, "--run-id=a --quiet", 0);
        signal(name, toGroup);
        assertThat(assertOutcome(status))
                .satisfiesAnyOf(
                        err -> assertThat(err).contains("after SIG" + name, "--trust-exit-status"),
                        err -> assertThat(err).contains("Bash has lost the exit status"));
    }

    /** With the lowest priority on one core, the script often wakes only after the same signal has ended its job. */
    @RepeatedTest(5)
    void bashDoesNotWaitForeverForAJobThatEndsWithItsSignal() throws Exception {
        SystemRequirements.requirePrograms("taskset", "renice", "pgrep");
        start("bash", "--run-id=a --quiet", 0);
        Commands.run(List.of("sh", "-ec", """
                cpu=$(taskset -cp $0 | sed 's/.*[^0-9]//')
                for process in $0 $(pgrep -g $0); do taskset -cp $cpu $process; done
                renice -n 19 -p $0
                """, Long.toString(flom.pid())));
        signal("TERM", true);
        assertOutcome(143);
    }

    @ParameterizedTest
    @CsvSource({
        "sh, TERM, '', 3",
        "sh, USR1, '', 0",
        "sh, TERM, --trust-exit-status, 0",
        "sh, HUP, --ignore-signal=SIGHUP, 0",
        "java, HUP, --ignore-signal=SIGHUP, 0"
    })
    void otherwiseTheStatusOfTheCommandStands(String shell, String name, String option, int status) throws Exception {
        start(shell, "--run-id=a " + option, status);
        signal(name, true);
        assertOutcome(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", JAVA})
    void signalAfterTheEndOfTheJobChangesNothing(String shell) throws Exception {
        start(shell, "--run-id=a", 0);
        onReport = () -> signal("TERM", true);
        finishWork();
        assertOutcome(0);
    }

    @Test
    void commandThatIsNotScheduledKeepsItsStatus() throws Exception {
        start("sh", "", 0);
        signal("TERM", false);
        assertThat(script.await(flom)).isEqualTo(new CommandRun(0, "", ""));
    }

    /** The sign in these names has opposite meanings for Java and for {@code date}, so the dates always differ. */
    @ParameterizedTest
    @CsvSource({"GMT+13, '', -13:00", "GMT+13, -Duser.timezone=GMT+13, +13:00"})
    void runHasTheLocalDateUnlessTheUserSetsTheZoneOfJava(String variable, String option, ZoneOffset zone)
            throws Exception {
        LocalDate before = LocalDate.now(zone);
        script.run("export TZ=" + variable + " FLOM_JAVA_OPTS=" + option, "flom -r /job --once-per=day true");
        assertThat(LocalDate.parse(lastRun().id().toString()))
                .isBetween(before, ZonedDateTime.now(zone).plusSeconds(5).toLocalDate());
    }
}
