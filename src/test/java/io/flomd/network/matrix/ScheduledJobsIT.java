package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.ClusterNodes;
import io.flomd.network.Host;
import io.flomd.network.matrix.PeriodJudge.Call;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three hosts run the crontab line with {@code --keep} and its {@code --keep-if} form against three nodes under random
 * faults. Each period has its own lock, because a real period is far longer than a lease and these are not.
 */
@Tag("system")
class ScheduledJobsIT {
    private static final int PERIODS = Boolean.getBoolean("full") ? 200 : 8;
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final int FAULT_PERIODS = 8;

    /** Like the 40 minutes of the manual's line, this wait outlasts the replacement of a leader. */
    private static final String KEEP_IF = " --keep-if=success -o " + Timers.LEADER_REPLACED + "ms";

    /** A job of one second, which writes its steps as {@link Job} describes. */
    private static final String JOB = "exec >>$0; date '+%s%3N 0'; sleep 1; date '+%s%3N 0'; echo done";

    private final long seed = Long.getLong("seed", System.currentTimeMillis());
    private final Random random = new Random(seed);

    /** The calls of all hosts in one period. */
    private record Period(String lock, boolean repeatsFailures, List<StartedCall> calls) {}

    private record StartedCall(Job job, CompletableFuture<Long> exited) {
        Call awaitEnd() {
            await().atMost(Job.START_LIMIT).pollDelay(Duration.ZERO).until(exited::isDone);
            return new Call(job.trace(), job.message(), exited.join());
        }
    }

    @Test
    void eachPeriodHasOneSuccessfulRunWhileAnyServerCanServe(@TempDir Path folder) throws IOException {
        SystemRequirements.requireNamespaces("ip", "bridge", "sysctl", "curl", "gcc");
        Programs programs = new Programs(Files.createDirectory(folder.resolve("programs")));
        Cell cell = new Cell(ClusterNodes.Layout.THREE_NODES, false, Fault.LEADER_KILLED, Moment.RELEASE);
        try (Deployment site = new Deployment(cell, folder, programs);
                ServiceProbe probe = new ServiceProbe(site.nodes)) {
            probe.awaitGrant();
            List<Host> hosts = List.of(site.holderHost, site.successorHost, site.nodes.addHost("third", "10.77.0.23"));
            List<Period> periods = new ArrayList<>();
            Runnable repair = () -> {};
            for (int period = 0; period < PERIODS; period++) {
                long end = System.nanoTime() + PERIOD.toNanos();
                for (String form : List.of("", KEEP_IF)) {
                    periods.add(start(programs, site, hosts, folder.resolve("job" + periods.size()), form));
                }
                if (period % FAULT_PERIODS == 1) {
                    awaitMoment(end - random.nextLong(PERIOD.toNanos()));
                    repair = strike(site.nodes, hosts);
                } else if (period % FAULT_PERIODS == FAULT_PERIODS / 2) {
                    repair.run();
                }
                awaitMoment(end);
            }
            periods.forEach(period -> period.calls.forEach(StartedCall::awaitEnd));
            judge(periods, new PeriodJudge(probe.awaitGrant()));
        }
    }

    private static void awaitMoment(long nanos) {
        await().pollInterval(Duration.ofMillis(10)).until(() -> System.nanoTime() - nanos >= 0);
    }

    private Period start(Programs programs, Deployment site, List<Host> hosts, Path file, String form)
            throws IOException {
        String options = programs.crontabOptions.replaceFirst("-r \\S+", "-r /" + file.getFileName()) + form;
        List<StartedCall> calls = new ArrayList<>();
        for (Host host : hosts) {
            List<String> servers = new ArrayList<>(site.holderServers());
            Collections.shuffle(servers, random);
            Job job =
                    new Job(host, programs.flom(servers, options, "sh", "-c", JOB), Path.of(file + "-" + host.name()));
            job.start();
            calls.add(new StartedCall(job, job.exitMillis()));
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

    private void judge(List<Period> periods, PeriodJudge judge) {
        Map<Integer, Integer> periodsByRuns = new TreeMap<>();
        SoftAssertions softly = new SoftAssertions();
        for (Period period : periods) {
            List<Call> calls = period.calls.stream().map(StartedCall::awaitEnd).toList();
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
        softly.assertAll();
        assertThat(periodsByRuns).containsKey(1);
    }
}
