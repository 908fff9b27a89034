package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of a cell. It lines up a holder and a successor for each client, causes the fault and watches the jobs. */
final class Trial {
    /** How long a holder must keep its lock. This outlasts a lease and the locks of a lost node. */
    private static final long KEEP_MILLIS = Timers.NODE_FAILURE + Judge.SLACK_MILLIS;

    /** How long a frozen holder must keep its lock. */
    private static final long FROZEN_KEEP_MILLIS = Timers.KEEPALIVE + 2 * Judge.SLACK_MILLIS;

    /** How often another host tries the crontab line, which must not run again. */
    private static final Duration CRONTAB_INTERVAL = Duration.ofSeconds(10);

    private final Map<Client, Job> holders = new EnumMap<>(Client.class);
    private final Map<Client, Job> successors = new EnumMap<>(Client.class);
    private final List<Client> queueing;
    private final Cell cell;
    private final Deployment site;
    private final Programs programs;
    private final Path folder;
    private long struck;
    private long stopFrom;
    private long nextFrom;
    private boolean isServing = true;
    private int extraElections;

    Trial(Cell cell, Deployment site, Programs programs, Path folder) {
        this.cell = cell;
        this.site = site;
        this.programs = programs;
        this.folder = folder;
        queueing = cell.clients().stream()
                .filter(client -> client != Client.CRONTAB)
                .toList();
    }

    /** Starts the clients and brings them to the cell's moment. */
    void lineUp() throws IOException {
        if (cell.proxied()) {
            site.startProxy();
        }
        if (cell.moment() == Moment.STARTING) {
            prepareNewJobs();
        } else {
            fillQueues();
        }
    }

    /** Prepares one short job for each client, and the crontab line on a second host. */
    private void prepareNewJobs() throws IOException {
        holders.put(Client.CRONTAB, job(Client.CRONTAB, site.holderHost, site.holderServers()));
        for (Client client : cell.clients()) {
            successors.put(client, job(client, site.successorHost, site.holderServers()));
        }
        jobs().forEach(Job::finish);
        successors.get(Client.SPRING).bootApplication();
        site.restoreLeader();
        if (!cell.fault().isOutage()) {
            site.awaitIdle();
        }
        site.markTerm();
    }

    private void fillQueues() throws IOException {
        List<Job> previous = new ArrayList<>();
        if (cell.moment() == Moment.GRANT) {
            String locks =
                    queueing.stream().map(client -> "-r " + client.lock()).collect(Collectors.joining(" "));
            previous.add(new Job(
                    site.successorHost, programs.flom(site.successorServers(), locks), folder.resolve("previous")));
            previous.forEach(Job::start);
            awaitRequests(1);
        }
        for (Client client : cell.clients()) {
            holders.put(client, job(client, site.holderHost, site.holderServers()));
        }
        holders.values().forEach(Job::start);
        holders.forEach((client, holder) -> {
            if (previous.isEmpty() || client == Client.CRONTAB) {
                holder.awaitToken();
            }
        });
        awaitRequests(previous.size() + 1);
        for (Client client : cell.clients()) {
            successors.put(client, job(client, site.successorHost, site.successorServers()));
        }
        successors.values().forEach(Job::finish);
        successors.values().forEach(Job::start);
        awaitRequests(previous.size() + 2);
        site.restoreLeader();
        site.markTerm();
        (cell.moment() == Moment.RELEASE ? holders.values() : previous).forEach(Job::finish);
    }

    private Job job(Client client, Host host, List<String> servers) throws IOException {
        return new Job(host, programs.command(client, servers), folder.resolve(Cell.word(client) + "-" + host.name()));
    }

    private void awaitRequests(int count) {
        await().atMost(Job.START_LIMIT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            List<String> lines = site.nodes.locks(site.holderNode);
            for (Client client : queueing) {
                assertThat(lines.stream().filter(line -> line.contains(client.lock())))
                        .as(() -> lines + "\n" + output())
                        .hasSize(count);
            }
        });
    }

    /** Causes the fault. A short outage also ends here, while no other cell takes the CPU to start its processes. */
    void strike(Random random) throws IOException {
        Pause.until(System.currentTimeMillis() + random.nextInt(cell.moment().windowMillis));
        long began = System.currentTimeMillis();
        cell.fault().strike(site, List.copyOf(holders.values()));
        // A full disk does no harm until a write fails.
        struck = cell.fault() == Fault.DISK_FILLS ? System.currentTimeMillis() : began;
        stopFrom = struck;
        nextFrom = struck;
        if (cell.moment() == Moment.STARTING) {
            jobs().forEach(Job::start);
        } else if (cell.moment() == Moment.ENDING) {
            holders.values().forEach(Job::finish);
        }
        if (cell.fault().isShortOutage()) {
            endOutage();
        }
    }

    private void endOutage() throws IOException {
        isServing = new Outage(site).end(cell.fault(), struck);
        nextFrom = System.currentTimeMillis();
    }

    /** Waits until every promise has been kept or is overdue, and then lets the remaining jobs finish. */
    void watch() throws IOException {
        if (cell.fault().isOutage() && !cell.fault().isShortOutage()) {
            endOutage();
        }
        if (!isServing) {
            return;
        }
        boolean frozen = cell.fault() == Fault.CLIENT_FROZEN;
        for (Client client : queueing) {
            Promise promise = FailureTable.promise(cell, client);
            long millis = promise.mustSurvive()
                    ? Math.max(frozen ? FROZEN_KEEP_MILLIS : KEEP_MILLIS, promise.nextMillis() + Judge.SLACK_MILLIS)
                    : promise.nextMillis() + Judge.SLACK_MILLIS;
            watchUntil(nextFrom + millis, successors.get(client)::hasStarted);
        }
        extraElections = site.extraElections();
        site.resume();
        if (frozen) {
            stopFrom = System.currentTimeMillis();
        }
        holders.forEach((client, holder) -> {
            Promise promise = FailureTable.promise(cell, client);
            // The slack is doubled, so that a holder that is overdue has time to show it.
            watchUntil(
                    stopFrom + (promise.mustSurvive() ? 0 : promise.stopMillis()) + 2 * Judge.SLACK_MILLIS,
                    holder::hasExited);
        });
        holders.values().forEach(Job::finish);
        repeatCrontabLine(Duration.ZERO);
        Pause.until(System.currentTimeMillis() + KEEP_MILLIS, () -> {
            replaceFailedWaiters();
            return jobs().allMatch(Job::hasExited)
                    && queueing.stream().map(successors::get).allMatch(Job::hasStarted);
        });
    }

    private void watchUntil(long deadline, Callable<Boolean> condition) {
        Pause.until(deadline, () -> {
            replaceFailedWaiters();
            repeatCrontabLine(CRONTAB_INTERVAL);
            return condition.call();
        });
    }

    /** The judge counts each waiter that failed. Its replacement shows whether the lock is safe and becomes free. */
    private void replaceFailedWaiters() {
        queueing.forEach(client -> successors.get(client).retryAfter(Duration.ofSeconds(1)));
    }

    /** Cron does not repeat a line that failed, so a repetition must not make up for a job that never ran. */
    private void repeatCrontabLine(Duration interval) {
        if (holders.get(Client.CRONTAB).hasStarted()) {
            successors.get(Client.CRONTAB).retryAfter(interval);
        }
    }

    Set<Finding> findings() {
        Set<Finding> findings = new LinkedHashSet<>();
        for (Client client : cell.clients()) {
            violations(client).forEach(violation -> findings.add(new Finding(client, violation)));
        }
        return findings;
    }

    /** Judges the return of the only server. */
    Set<Violation> serverViolations() {
        return Judge.outage(cell.fault(), isServing ? OptionalLong.of(nextFrom - struck) : OptionalLong.empty());
    }

    private Set<Violation> violations(Client client) {
        Judge judge = new Judge(
                FailureTable.promise(cell, client), cell.moment(), new Timeline(stopFrom, nextFrom, extraElections));
        Trace next = successors.get(client).trace();
        return client == Client.CRONTAB
                ? judge.scheduled(holder(client), next, Exemptions.mayRunAgain(cell))
                : judge.queued(holder(client), next);
    }

    private Trace holder(Client client) {
        return holders.containsKey(client) ? holders.get(client).trace() : Trace.ABSENT;
    }

    /** Returns the figures of the servers and of each client. */
    String describe() {
        return "  outage: %d ms; extra elections: %d %s\n"
                        .formatted(nextFrom - struck, extraElections, serverViolations())
                + cell.clients().stream().map(this::describe).collect(Collectors.joining("\n"));
    }

    private String describe(Client client) {
        Trace holder = holder(client);
        Trace next = successors.get(client).trace();
        return "  %-15s holder (%s): %s; next: %s; overlap: %d ms %s %s"
                .formatted(
                        Cell.word(client),
                        FailureTable.promise(cell, client).mustSurvive() ? "must survive" : "must stop",
                        holder.describe(struck),
                        next.describe(struck),
                        Judge.overlap(holder, next),
                        violations(client),
                        Exemptions.fencing(cell, client).orElse(""));
    }

    /** Returns what the clients and the servers have printed. */
    String output() {
        return Stream.concat(
                        jobs().map(Job::output), site.nodes.names().stream().map(site.nodes::log))
                .collect(Collectors.joining("\n"));
    }

    private Stream<Job> jobs() {
        return Stream.concat(holders.values().stream(), successors.values().stream());
    }
}
