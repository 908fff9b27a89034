package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.ClusterNodes;
import io.flomd.network.Host;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a crontab line with {@code --keep} runs its job once in each period, although several hosts call it. */
@MostlyWaits
@Tag("system")
class ScheduledJobsIT {
    private static final int PERIODS = Boolean.getBoolean("full") ? 200 : 8;
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final int FAULT_PERIODS = 8;
    private static final Duration MIN_FAULT = PERIOD.multipliedBy(2);
    private static final int MINUTES = Integer.getInteger("minutes", 2);
    private static final int BUSY = 98;

    /** The time by which each host's clock is behind that of the previous host. */
    private static final long SKEW_MILLIS = 500;

    /** Like the 40 minutes of the manual's line, this wait outlasts the replacement of a leader. */
    private static final String KEEP_IF = " --keep-if=success -o " + Timers.LEADER_REPLACED + "ms";

    private static final List<String> FORMS = List.of("", KEEP_IF);

    /** A job of one second, which writes its steps as {@link Job} describes. */
    private static final String JOB = "exec >>$0; date '+%s%3N 0'; sleep 1; date '+%s%3N 0'; echo done";

    private static Programs programs;

    private final long seed = Long.getLong("seed", System.currentTimeMillis());
    private final Random random = new Random(seed);

    /** The calls of all hosts in one period. */
    private record Period(String lock, boolean repeatsFailures, List<Job> calls) {
        boolean hasOutcome() {
            return calls.stream().anyMatch(call -> call.trace().done())
                    || calls.stream().allMatch(Job::hasExited);
        }
    }

    /** The action that ends a fault, and its time in epoch milliseconds. */
    private record Repair(Runnable action, long time) {
        static final Repair NONE = new Repair(() -> {}, Long.MAX_VALUE);

        boolean isDue() {
            return System.currentTimeMillis() >= time;
        }
    }

    @BeforeAll
    static void compilePrograms(@TempDir Path folder) throws IOException {
        SystemRequirements.requireNamespaces("ip", "bridge", "sysctl", "curl", "gcc", "python3");
        programs = new Programs(folder);
    }

    /** Five hosts use one lock in consecutive minutes. Each job has ended before the slowest host calls it. */
    @Test
    @Tag("release")
    void jobRunsOncePerMinuteAcrossHostsWithSkewedClocks(@TempDir Path folder) throws IOException {
        try (Deployment site = new Deployment(ClusterNodes.Layout.IN_MEMORY, Fault.NONE, folder, programs)) {
            List<Host> hosts = IntStream.range(30, 35)
                    .mapToObj(number -> site.nodes.addHost("host" + number, "10.77.0." + number))
                    .toList();
            List<String> line = programs.flom(site.allServers(), "-r /minutely -o 0 --keep=50s", "sh", "-c", JOB);
            long began = System.currentTimeMillis();
            for (int minute = 0; minute < MINUTES; minute++) {
                List<Job> calls = new ArrayList<>();
                for (Host host : hosts) {
                    Pause.until(began + minute * 60_000L + calls.size() * SKEW_MILLIS);
                    Job job = new Job(host, line, folder.resolve(minute + "-" + host.name()));
                    job.start();
                    calls.add(job);
                }
                List<Call> ended = calls.stream().map(ScheduledJobsIT::awaitEnd).toList();
                assertThat(ended)
                        .as("the calls in minute %d", minute)
                        .allMatch(call -> call.exitedWith(call.job().ran() ? 0 : BUSY))
                        .filteredOn(call -> call.job().ran())
                        .hasSize(1);
            }
        }
    }

    /**
     * Three hosts run the line and its {@code --keep-if} form against three nodes under random faults. Each period has
     * its own lock, because a real period is far longer than a lease and these are not.
     */
    @Test
    void eachPeriodHasOneSuccessfulRunWhileAnyServerCanServe(@TempDir Path folder) throws IOException {
        try (Deployment site = new Deployment(ClusterNodes.Layout.THREE_NODES, Fault.LEADER_KILLED, folder, programs);
                ServiceProbe probe = new ServiceProbe(site.nodes)) {
            probe.awaitGrant();
            List<Host> hosts = List.of(site.holderHost, site.successorHost, site.nodes.addHost("third", "10.77.0.23"));
            List<Period> periods = new ArrayList<>();
            Repair repair = Repair.NONE;
            for (int period = 0; period < PERIODS; period++) {
                long end = System.currentTimeMillis() + PERIOD.toMillis();
                List<Period> previous =
                        List.copyOf(periods.subList(Math.max(0, periods.size() - FORMS.size()), periods.size()));
                for (String form : FORMS) {
                    periods.add(start(site, hosts, folder.resolve("job" + periods.size()), form));
                }
                if (period % FAULT_PERIODS == 1) {
                    Pause.until(end - random.nextLong(PERIOD.toMillis()));
                    Runnable action = strike(site.nodes, hosts);
                    repair = new Repair(action, Math.max(end, System.currentTimeMillis()) + MIN_FAULT.toMillis());
                }
                repair = awaitOutcome(previous, repair);
                Pause.until(end);
            }
            periods.forEach(period -> period.calls.forEach(ScheduledJobsIT::awaitEnd));
            judge(periods, new PeriodJudge(probe.awaitGrant()), site);
        }
    }

    /**
     * Waits for the outcome of these periods, so that a slow machine gets fewer calls per second. At a fixed rate, the
     * clients would pile up until the nodes lost their leases. The wait does not prolong the fault.
     *
     * @return the repair that is still to come
     */
    private static Repair awaitOutcome(List<Period> periods, Repair repair) {
        await("the outcome of a period")
                .atMost(Job.START_LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> repair.isDue() || periods.stream().allMatch(Period::hasOutcome));
        if (!repair.isDue()) {
            return repair;
        }
        repair.action.run();
        return awaitOutcome(periods, Repair.NONE);
    }

    private static Call awaitEnd(Job job) {
        await().atMost(Job.START_LIMIT).pollDelay(Duration.ZERO).until(job::hasExited);
        return job.call();
    }

    private Period start(Deployment site, List<Host> hosts, Path file, String form) throws IOException {
        String options = programs.crontabOptions("/" + file.getFileName()) + form;
        List<Job> calls = new ArrayList<>();
        for (Host host : hosts) {
            List<String> servers = new ArrayList<>(site.allServers());
            Collections.shuffle(servers, random);
            Job job =
                    new Job(host, programs.flom(servers, options, "sh", "-c", JOB), Path.of(file + "-" + host.name()));
            job.start();
            calls.add(job);
        }
        return new Period("/" + file.getFileName(), !form.isEmpty(), calls);
    }

    /** Causes a fault, and returns the action that ends it. */
    private Runnable strike(ClusterNodes nodes, List<Host> clients) {
        String node = random.nextInt(3) == 0 ? nodes.follower() : nodes.leader();
        int kind = random.nextInt(4);
        if (kind == 0) {
            nodes.kill(node);
            return () -> {
                nodes.start(node);
                nodes.awaitReady(node);
            };
        } else if (kind == 1) {
            nodes.freeze(node);
            return () -> nodes.thaw(node);
        }
        Host host = kind == 2 ? nodes.host(node) : clients.get(random.nextInt(clients.size()));
        nodes.isolate(host);
        return () -> nodes.reconnect(host);
    }

    private void judge(List<Period> periods, PeriodJudge judge, Deployment site) {
        Map<Integer, Integer> periodsByRuns = new TreeMap<>();
        SoftAssertions softly = new SoftAssertions();
        for (Period period : periods) {
            List<Call> calls =
                    period.calls.stream().map(ScheduledJobsIT::awaitEnd).toList();
            periodsByRuns.merge(
                    (int) calls.stream().filter(call -> call.job().done()).count(), 1, Integer::sum);
            if (calls.stream().noneMatch(call -> call.job().done())) {
                System.out.printf("No host ran %s: %s%n", period.lock, calls);
            }
            softly.assertThat(judge.judge(calls, period.repeatsFailures))
                    .as("-Dseed=%d: %s had the calls %s", seed, period.lock, calls)
                    .isEmpty();
        }
        System.out.printf("-Dseed=%d: periods by their number of successful runs: %s%n", seed, periodsByRuns);
        if (!softly.errorsCollected().isEmpty() || periodsByRuns.containsKey(0)) {
            System.out.printf("The probe got locks at %s.%n%s%n", judge.grants(), site.logs());
        }
        softly.assertAll();
        assertThat(periodsByRuns).containsKey(1);
    }
}
