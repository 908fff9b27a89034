package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.table.LockTable;
import io.flomd.testing.Releases;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Hosts with the flom of the latest release and with the current one share daily jobs while the servers are upgraded.
 */
@Tag("system")
@Tag("release")
class JobUpgradeIT {
    /** These zones show the same time on consecutive days, so that the test need not wait for the next one. */
    private static final List<String> DAYS = List.of("Etc/GMT+12", "Etc/GMT-12");

    private static final String TOKEN = "operator-of-this-test-0123456789";
    private static final String OPERATOR = "--flom.admin.operator-token=" + TOKEN;
    private static final String YEARLY = "--once-per=0 3 1 1 *";

    /** The test runs in the middle of this period. */
    private final String period = "day@" + LocalTime.now(ZoneOffset.UTC).getHour() + ":00";

    @TempDir
    private Path root;

    private final List<Caller> callers = new ArrayList<>();
    private ClusterNodes nodes;
    private int jobs;

    private record Caller(Host host, Path jar) {}

    @ParameterizedTest
    @EnumSource(names = {"ONE_NODE", "THREE_NODES"})
    void noRunIsRepeatedOrSkipped(ClusterNodes.Layout layout) throws IOException {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl");
        try (ClusterNodes started =
                new ClusterNodes(root, layout, List.of(), OtherBuilds.earlier(Releases.LATEST), OPERATOR)) {
            nodes = started;
            callers.add(new Caller(
                    nodes.addHost("old", "10.77.0.21"), OtherBuilds.earlierPackage(Releases.LATEST, "flom.jar")));
            callers.add(new Caller(nodes.addHost("new", "10.77.0.22"), PackagedService.JARS.resolve("flom.jar")));
            assertSchedulesAreRefused();
            shareJobsAround(() -> upgrade("n1", "--flom.cluster.max-level=" + Releases.LATEST_TABLE_LEVEL));
            assertSchedulesAreRefused();
            shareJobsAround(() -> {
                nodes.names().forEach(this::upgrade);
                await().atMost(Duration.ofMinutes(2)).until(() -> nodes.level("n1") == LockTable.NEWEST_LEVEL);
            });
            shareJobsAround(() -> upgrade("n1"));
            assertPauseOutlastsARestart();
        }
    }

    private void assertSchedulesAreRefused() {
        assertThat(flom(callers.get(1), "-r/yearly", YEARLY, "true"))
                .contains("upgrade every server to flomd 2.0.0")
                .endsWith("status 99");
        assertThat(pause("/job0"))
                .contains("upgrade every server to flomd 2.0.0")
                .endsWith("status 99");
    }

    private void assertPauseOutlastsARestart() {
        assertThat(flom(callers.get(1), "-r/yearly", YEARLY, "true")).isEqualTo("status 0");
        assertThat(pause("/yearly")).endsWith("status 0");
        upgrade("n1");
        assertThat(flom(callers.get(1), "-r/yearly", "--once-per=month", "true"))
                .isEqualTo("status 92");
        assertThat(flom(callers.get(0), "-r/yearly", "--once-per=month", "true"))
                .contains("is paused until", "(disks)")
                .endsWith("status 98");
    }

    private String pause(String name) {
        Caller operator = new Caller(nodes.host("n1"), callers.get(1).jar);
        return flom(operator, "--show-url=http://127.0.0.1:8080", "--pause=" + name, "--for=1h", "--reason=disks");
    }

    /** Returns the output of the command, followed by its status. */
    private String flom(Caller caller, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "FLOM_TOKEN=" + TOKEN,
                "sh",
                "-c",
                "\"$@\" 2>&1; echo status $?",
                "sh",
                Jvm.program(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                caller.jar.toString(),
                "-a" + nodes.addresses("n1")));
        command.addAll(List.of(arguments));
        return caller.host.run(command.toArray(String[]::new)).strip();
    }

    private void upgrade(String node, String... settings) {
        assertThat(nodes.stop(node)).as(() -> nodes.log(node)).isZero();
        nodes.install(
                node,
                PackagedService.arguments(),
                Stream.concat(Stream.of(OPERATOR), Stream.of(settings)).toArray(String[]::new));
        nodes.start(node);
        nodes.awaitReady(node);
    }

    /** Each host runs a new job before the step. Afterwards both skip that day, and the other host runs the next. */
    private void shareJobsAround(Runnable step) {
        for (int first = 0; first < 2; first++) {
            callOnBothHosts(jobs + first, first, 0);
        }
        step.run();
        for (int first = 0; first < 2; first++) {
            callOnBothHosts(jobs + first, first, 0);
            callOnBothHosts(jobs + first, 1 - first, 1);
        }
        jobs += 2;
    }

    private void callOnBothHosts(int job, int first, int day) {
        Path work = root.resolve("job" + job);
        for (Caller caller : List.of(callers.get(first), callers.get(1 - first))) {
            String output = caller.host.run(
                    "env",
                    "TZ=" + DAYS.get(day),
                    Jvm.program(),
                    "-XX:TieredStopAtLevel=1",
                    "-jar",
                    caller.jar.toString(),
                    "-a" + nodes.addresses("n1"),
                    "-r/job" + job,
                    "--once-per=" + period,
                    "--",
                    "sh",
                    "-c",
                    "echo $TZ >>" + work);
            assertThat(output).isEmpty();
            assertThat(work).hasContent(String.join("\n", DAYS.subList(0, day + 1)));
        }
    }
}
