package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Creates the jobs of one cell, and brings them to the cell's moment. */
final class Lineup {
    final Cell cell;
    final List<Contest> contests = new ArrayList<>();

    private final Deployment site;
    private final Programs programs;
    private final Path folder;

    /** The locks for which clients wait. */
    private final List<String> queues;

    /** The job that holds all those locks until they are to be granted. */
    private final Job previous;

    Lineup(Cell cell, Deployment site, Programs programs, Path folder) throws IOException {
        this.cell = cell;
        this.site = site;
        this.programs = programs;
        this.folder = folder;
        List<Client> clients = cell.clients().stream().filter(programs::has).toList();
        List<String> first = cell.proxied() ? List.of(Deployment.PROXY_ADDRESS) : site.allServers();
        for (Client client : clients) {
            // A caller that waits for a run must also survive the failure of its own node.
            boolean sharesNode = cell.moment() == Moment.STARTING || (client == Client.ONCE_PER && !cell.proxied());
            contests.add(new Contest(
                    cell,
                    client,
                    job(client, "holder", site.holderHost, first),
                    job(client, "next", site.successorHost, sharesNode ? first : site.successorServers()),
                    job(client, "latecomer", site.successorHost, site.successorServers())));
        }
        queues = clients.stream()
                .filter(client -> client != Client.CRONTAB)
                .map(cell::lock)
                .toList();
        previous = new Job(
                site.successorHost,
                programs.flom(site.successorServers(), "-r " + String.join(" -r ", queues)),
                folder.resolve("previous"));
    }

    private Job job(Client client, String role, Host host, List<String> servers) throws IOException {
        boolean isLocal = site.needsServerHost(client);
        return new Job(
                isLocal ? site.nodes.host(site.holderNode) : host,
                programs.command(client, isLocal ? Programs.LOCALHOST : servers, cell.lock(client)),
                folder.resolve(Cell.word(client) + "-" + role));
    }

    /** Starts the processes that run before the fault. */
    void start() throws IOException {
        if (cell.proxied()) {
            site.startProxy();
        }
        for (Contest contest : contests) {
            contest.next().finish();
            contest.latecomer().finish();
            if (cell.moment() == Moment.STARTING && contest.client() == Client.SPRING) {
                contest.next().bootApplication();
            }
        }
        if (cell.moment() != Moment.STARTING) {
            fillQueues();
        }
    }

    private void fillQueues() {
        int ahead = cell.moment() == Moment.GRANT ? 1 : 0;
        if (ahead > 0) {
            previous.start();
            previous.awaitToken();
        }
        contests.forEach(contest -> contest.holder().start());
        for (Contest contest : contests) {
            if (ahead == 0 || contest.client() == Client.CRONTAB) {
                contest.holder().awaitToken();
            }
        }
        awaitRequests(ahead + 1);
        contests.forEach(contest -> contest.next().start());
        awaitRequests(ahead + 2);
    }

    private void awaitRequests(int count) {
        await().atMost(Job.START_LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .failFast(this::requireIntact)
                .untilAsserted(() -> {
                    List<String> lines = site.nodes.locks(site.holderNode);
                    for (String lock : queues) {
                        assertThat(lines.stream().filter(line -> line.contains(lock)))
                                .as(() -> lines + "\n" + output())
                                .hasSize(count);
                    }
                });
    }

    /** Fails if a client that should hold or await its lock has exited. The fault must not be blamed for that. */
    void requireIntact() {
        assertThat(contests)
                .withFailMessage(() -> "A client has exited before the fault:\n" + output())
                .noneMatch(contest -> contest.holder().hasExited()
                        || (contest.client() != Client.CRONTAB && contest.next().hasExited()));
    }

    /** Begins the handover that the fault is to interrupt. */
    void beforeFault() {
        previous.finish();
        if (cell.moment() == Moment.RELEASE) {
            contests.forEach(contest -> contest.holder().finish());
        }
    }

    /** Starts or ends the jobs that do so just after the fault. Two hosts start each scheduled job. */
    void afterFault() {
        for (Contest contest : contests) {
            if (cell.moment() == Moment.ENDING) {
                contest.holder().finish();
            } else if (cell.moment() == Moment.STARTING) {
                if (contest.client().isScheduled()) {
                    contest.holder().finish();
                    contest.holder().start();
                }
                contest.next().start();
            }
        }
    }

    /** Returns what the clients have printed. */
    String output() {
        return contests.stream().flatMap(Contest::jobs).map(Job::output).collect(Collectors.joining("\n"));
    }
}
