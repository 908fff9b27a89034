package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.ClusterNodes.Layout;
import io.flomd.network.Host;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the table of scheduled jobs in guarantees.md with the README's crontab line. The line is not a client of
 * {@link FaultMatrixIT}, because its long lease would prolong every cell.
 */
@Tag("system")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class OncePerPeriodIT {
    private static final long LEASE_MILLIS = 120_000;
    private static final long SILENT_STOP_MILLIS = LEASE_MILLIS * 4 / 5 + Timers.KILL_AFTER;
    private static final int RUN_FAILED = 93;
    private static final int LOCK_LOST = 99;

    private static Programs programs;

    /** The day begins twelve hours away, so that all calls belong to one period. */
    private final String options = "-r /nightly --once-per=day@"
            + LocalTime.now(ZoneId.systemDefault()).plusHours(12).truncatedTo(ChronoUnit.HOURS);

    @TempDir
    private Path folder;

    private Deployment site;
    private Job holder;
    private Job waiter;

    @BeforeAll
    static void compilePrograms(@TempDir Path shared) throws IOException {
        SystemRequirements.requireNamespaces("ip", "bridge", "sysctl", "curl", "gcc", "mount", "fallocate");
        programs = new Programs(shared);
    }

    @AfterEach
    void removeHosts() throws IOException {
        if (site != null) {
            site.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ONE_NODE, SERVER_CRASHES",
        "ONE_NODE, DISK_FILLS",
        "ONE_NODE, REBOOT",
        "THREE_NODES, LEADER_LOSES_POWER",
        "THREE_NODES, NODES_STOPPED_TOGETHER"
    })
    void runSucceedsOnceDespiteFaultOfServers(Layout layout, Fault fault) throws IOException {
        long struck = strikeDuringRun(layout, fault);
        if (fault.isOutage()) {
            assertThat(new Outage(site).end(fault, struck)).isTrue();
        }
        Pause.until(struck + LEASE_MILLIS + Judge.SLACK_MILLIS, holder::hasExited);
        assertThat(waiter.hasExited()).as(waiter::output).isFalse();
        holder.finish();

        assertThat(awaitExit(holder).status()).as(holder::output).hasValue(0);
        assertThat(holder.trace().done()).isTrue();
        assertThatOtherCallersOnlyReport(0);
    }

    @ParameterizedTest
    @CsvSource({"ONE_NODE, CLIENT_KILLED", "ONE_NODE, CLIENT_UNPLUGGED", "THREE_NODES, CLIENT_UNPLUGGED"})
    void runIsReportedAsLostAfterItsJobHasStopped(Layout layout, Fault fault) throws IOException {
        long struck = strikeDuringRun(layout, fault);
        awaitExit(waiter);
        long reported = System.currentTimeMillis() - struck;
        Trace job = awaitExit(holder);
        System.out.printf("%s, %s: %s; reported after %d ms%n", layout, fault, job.describe(struck), reported);

        assertThat(job.last() - struck).isLessThan(Math.min(reported, SILENT_STOP_MILLIS + Judge.SLACK_MILLIS));
        assertThat(reported)
                .isLessThan(LEASE_MILLIS + site.extraElections() * Timers.EXTRA_ELECTION + Judge.SLACK_MILLIS);
        if (fault == Fault.CLIENT_UNPLUGGED) {
            assertThat(job.status()).as(holder::output).hasValue(LOCK_LOST);
        }
        assertThat(waiter.message()).contains("lost");
        assertThatOtherCallersOnlyReport(RUN_FAILED);
    }

    /** Causes the fault while one host runs the job and another waits. Returns its time in epoch milliseconds. */
    private long strikeDuringRun(Layout layout, Fault fault) throws IOException {
        site = new Deployment(new Cell(layout, false, fault, Moment.HOLDING), folder, programs);
        holder = call("holder", site.holderHost, site.holderServers());
        holder.awaitToken();
        waiter = call("waiter", site.successorHost, site.holderServers());
        await().atMost(Job.START_LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(site.nodes.locks(site.holderNode))
                        .filteredOn(line -> line.contains("/nightly"))
                        .hasSize(2));
        site.restoreLeader();
        site.markTerm();
        fault.strike(site, List.of(holder));
        return System.currentTimeMillis();
    }

    private void assertThatOtherCallersOnlyReport(int status) throws IOException {
        awaitExit(waiter);
        for (Job caller : List.of(waiter, call("latecomer", site.successorHost, site.successorServers()))) {
            assertThat(awaitExit(caller).status()).as(caller::output).hasValue(status);
            assertThat(caller.hasStarted()).isFalse();
        }
    }

    private Job call(String name, Host host, List<String> servers) throws IOException {
        Job job = new Job(host, programs.flom(servers, options), folder.resolve(name));
        job.start();
        return job;
    }

    private static Trace awaitExit(Job job) {
        await().atMost(Job.START_LIMIT)
                .untilAsserted(() -> assertThat(job.hasExited()).as(job::output).isTrue());
        return job.trace();
    }
}
