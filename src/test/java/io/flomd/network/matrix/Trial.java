package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of a cell. It lines up a holder and a successor for each client, causes the fault and watches the jobs. */
final class Trial {
    /** How long a holder must keep its lock. This outlasts a lease and the locks of a lost node. */
    private static final long KEEP_MILLIS = 50_000;

    /** How long a frozen holder must keep its lock. This outlasts the server's keepalive detection time. */
    private static final long FROZEN_KEEP_MILLIS = 130_000;

    private static final List<Client> QUEUEING = Stream.of(Client.values())
            .filter(client -> client != Client.CRONTAB)
            .toList();

    private final Map<Client, Job> holders = new EnumMap<>(Client.class);
    private final Map<Client, Job> successors = new EnumMap<>(Client.class);
    private final Map<Client, Promise> promises = new EnumMap<>(Client.class);
    private final Cell cell;
    private final Deployment site;
    private long struck;
    private long stopFrom;
    private long nextFrom;

    Trial(Cell cell, Deployment site, FailureTable table) {
        this.cell = cell;
        this.site = site;
        for (Client client : Client.values()) {
            promises.put(client, table.promise(cell, client));
        }
    }

    /** Starts the clients and brings them to the cell's moment. */
    void lineUp(Programs programs, Path folder) throws IOException {
        if (cell.proxied()) {
            site.startProxy();
        }
        List<Job> previous = new ArrayList<>();
        if (cell.moment() == Moment.GRANT) {
            String locks =
                    QUEUEING.stream().map(client -> "-r " + client.lock()).collect(Collectors.joining(" "));
            previous.add(new Job(
                    site.successorHost, programs.flom(site.successorServers(), locks), folder.resolve("previous")));
            awaitRequests(1);
        }
        for (Client client : Client.values()) {
            Path file = folder.resolve(Cell.word(client) + "-holder");
            holders.put(client, new Job(site.holderHost, programs.command(client, site.holderServers()), file));
        }
        holders.forEach((client, holder) -> {
            if (previous.isEmpty() || client == Client.CRONTAB) {
                holder.awaitToken();
            }
        });
        awaitRequests(previous.size() + 1);
        for (Client client : Client.values()) {
            Path file = folder.resolve(Cell.word(client) + "-next");
            Job next = new Job(site.successorHost, programs.command(client, site.successorServers()), file);
            next.finish();
            successors.put(client, next);
        }
        awaitRequests(previous.size() + 2);
        for (Job job : cell.moment() == Moment.RELEASE ? holders.values() : previous) {
            job.finish();
        }
    }

    private void awaitRequests(int count) {
        await().atMost(Job.START_LIMIT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            List<String> lines = site.nodes.locks(site.holderNode);
            for (Client client : QUEUEING) {
                assertThat(lines.stream().filter(line -> line.contains(client.lock())))
                        .as(() -> lines + "\n" + output())
                        .hasSize(count);
            }
        });
    }

    void strike(Random random) throws IOException {
        long due = System.currentTimeMillis() + random.nextInt(cell.moment().windowMillis);
        await().atMost(Job.START_LIMIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> System.currentTimeMillis() >= due);
        struck = System.currentTimeMillis();
        stopFrom = struck;
        nextFrom = struck;
        cell.fault().strike(site, List.copyOf(holders.values()));
        if (cell.fault() == Fault.SERVER_RESTARTS) {
            site.nodes.awaitReady(site.holderNode);
            nextFrom = System.currentTimeMillis();
        }
    }

    /** Waits until every promise has been kept or is overdue, and then lets the remaining jobs finish. */
    void watch() throws IOException {
        boolean frozen = cell.fault() == Fault.CLIENT_FROZEN;
        long keepMillis = frozen ? FROZEN_KEEP_MILLIS : KEEP_MILLIS;
        for (Client client : QUEUEING) {
            Promise promise = promises.get(client);
            long millis = promise.keepsLock() ? keepMillis : promise.nextMillis() + Judge.SLACK_MILLIS;
            watchUntil(nextFrom + millis, successors.get(client)::hasStarted);
        }
        site.resume();
        if (frozen) {
            stopFrom = System.currentTimeMillis();
        }
        // The slack is doubled, so that a holder that is overdue has time to show it.
        promises.forEach((client, promise) ->
                watchUntil(stopFrom + promise.stopMillis() + 2 * Judge.SLACK_MILLIS, holders.get(client)::hasExited));
        for (Job holder : holders.values()) {
            holder.finish();
        }
        successors.get(Client.CRONTAB).retryAfter(Duration.ZERO);
        watchUntil(
                System.currentTimeMillis() + KEEP_MILLIS,
                () -> jobs().allMatch(Job::hasExited)
                        && QUEUEING.stream().map(successors::get).allMatch(Job::hasStarted));
    }

    /** Waits for a condition or a deadline. Meanwhile, successors that have given up try again. */
    private void watchUntil(long deadline, Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(5)).pollDelay(Duration.ZERO).until(() -> {
            if (condition.call() || System.currentTimeMillis() > deadline) {
                return true;
            }
            successors.forEach(
                    (client, next) -> next.retryAfter(Duration.ofSeconds(client == Client.CRONTAB ? 10 : 1)));
            return false;
        });
    }

    Set<Violation> violations(Client client) {
        Judge judge = new Judge(promises.get(client), cell.moment(), stopFrom, nextFrom);
        Trace holder = holders.get(client).trace();
        Trace next = successors.get(client).trace();
        // A revocation is the documented way to run a scheduled job again.
        return client == Client.CRONTAB
                ? judge.scheduled(holder, next, cell.fault() == Fault.REVOCATION)
                : judge.queued(holder, next);
    }

    /** Returns one line with the figures of a client. */
    String describe(Client client) {
        Trace holder = holders.get(client).trace();
        Trace next = successors.get(client).trace();
        return "  %-10s holder: %s; next: %s; overlap: %d ms %s %s"
                .formatted(
                        Cell.word(client),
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
