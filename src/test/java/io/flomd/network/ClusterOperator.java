package io.flomd.network;

import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.LogStatus;
import io.flomd.cluster.RefusedChangeException;
import io.flomd.raft.NodeAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Operates a cluster of {@link ClusterHost}s with the commands that cluster.md documents, while {@link CheckingClients}
 * use it. Must be used by one thread.
 */
final class ClusterOperator implements AutoCloseable {

    static final String DONE = "done";

    private static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("patience", 240));
    private static final long PAUSE_NANOS = 100_000_000;
    private static final int MAX_FAULTS = 10;

    final SplitNetwork network = new SplitNetwork();
    final CheckingClients clients;

    /** All hosts that still exist, including those whose node was replaced or removed. */
    final List<ClusterHost> hosts = new CopyOnWriteArrayList<>();

    /** The hosts that should be the members, by node name. */
    final Map<String, ClusterHost> members = new TreeMap<>();

    private final Path root;
    private final long startNanos = System.nanoTime();
    private final List<String> history = new CopyOnWriteArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<String>> changes = new ArrayList<>();
    private int lastHost;

    interface Change {
        void make(ClusterAdmin admin) throws RefusedChangeException;
    }

    ClusterOperator(Path root, SplittableRandom random) {
        this.root = root;
        this.clients = new CheckingClients(random, () -> hosts, this::fault);
    }

    /** Adds a line to the history, which a failure prints. */
    void note(String event) {
        String line = String.format("%6.1f %s", (System.nanoTime() - startNanos) / 1e9, event);
        if (history.isEmpty() || !history.get(history.size() - 1).endsWith(" " + event)) {
            history.add(line);
        }
    }

    void fault(String fault) {
        if (faults.size() < MAX_FAULTS) {
            faults.add(fault);
            note("FAULT: " + fault);
        }
    }

    List<String> faults() {
        return faults;
    }

    String history() {
        return String.join("\n", history);
    }

    /**
     * Creates a host with an empty disk for the member with this name. If that member already has a host, the old host
     * is not stopped or changed.
     */
    ClusterHost provide(String name) {
        ClusterHost host = new ClusterHost("h" + ++lastHost, name, root, network);
        hosts.add(host);
        members.put(name, host);
        return host;
    }

    List<NodeAddress> list() {
        return members.values().stream().map(host -> host.address).toList();
    }

    /** Starts the host's node without changing its settings. */
    void start(ClusterHost host) {
        String refusal = host.start();
        if (refusal != null) {
            note(host + " does not start: " + refusal);
        }
    }

    /** Restarts the host with the current list of members. */
    void reconfigure(ClusterHost host) {
        host.stop();
        host.configure(list());
        start(host);
    }

    /** Returns the host whose node is the leader and has just granted a lock, or null if there is none. */
    @Nullable
    ClusterHost leader() {
        for (ClusterHost host : hosts) {
            EngineNode node = host.node();
            if (node != null && node.log.status().role() == LogStatus.Role.LEADER && clients.visit(host)) {
                return host;
            }
        }
        return null;
    }

    static List<String> voters(ClusterHost at) {
        EngineNode node = at.node();
        return node == null
                ? List.of()
                : node.log.status().members().stream()
                        .map(LogStatus.Member::name)
                        .toList();
    }

    CompletableFuture<String> put(ClusterHost at, ClusterHost added) {
        String address = added.address.address();
        return begin(at, "PUT " + added, admin -> admin.add(added.name, address));
    }

    CompletableFuture<String> delete(ClusterHost at, String name) {
        return begin(at, "DELETE " + name, admin -> admin.remove(name, "operator: a test"));
    }

    CompletableFuture<String> lead(ClusterHost at, String name) {
        return begin(at, "PUT leader " + name, admin -> admin.lead(name));
    }

    /** Asks a node to make a membership change. The result is {@link #DONE}, or the reason why the node refused. */
    private CompletableFuture<String> begin(ClusterHost at, String what, Change change) {
        EngineNode node = at.node();
        CompletableFuture<String> answer = CompletableFuture.supplyAsync(
                () -> {
                    String result = node == null ? "the node is down" : make(change, node);
                    note(what + " at " + at + ": " + result);
                    return result;
                },
                task -> new Thread(task, what).start());
        changes.add(answer);
        return answer;
    }

    private static String make(Change change, EngineNode node) {
        try {
            change.make(node.log);
            return DONE;
        } catch (RefusedChangeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    boolean isChanging() {
        return !changes.stream().allMatch(CompletableFuture::isDone);
    }

    String await(CompletableFuture<String> change) {
        await("the answer to a change", change::isDone);
        return change.join();
    }

    /**
     * Restores the intended membership with the documented commands. A recovery is never needed for this, because a
     * majority of the voters always has intact disks.
     */
    void repair() {
        note("repair");
        network.heal();
        correctClocks();
        for (ClusterHost host : hosts) {
            if (host.node() == null
                    || !host.list.containsAll(list().stream()
                            .filter(member -> !member.name().equals(host.name))
                            .toList())) {
                reconfigure(host);
            }
        }
        await("pending changes", () -> !isChanging());
        await("all members to serve clients", this::repairOneThing);
    }

    void correctClocks() {
        for (ClusterHost host : hosts) {
            if (host.clockErrorMicros != 0) {
                note("the clock of " + host + " is corrected");
                host.stop();
                host.clockErrorMicros = 0;
                start(host);
            }
        }
    }

    /** Performs the next repair step. Returns true if the cluster needs no more repairs. */
    private boolean repairOneThing() {
        hosts.forEach(this::start);
        ClusterHost at = hosts.stream().filter(clients::visit).findFirst().orElse(null);
        if (at == null) {
            return false;
        }
        boolean isWhole = true;
        for (ClusterHost member : members.values()) {
            if (!member.wasAdded || member.problem().contains("removed")) {
                isWhole = false;
                follow(await(put(at, member)), at, member);
            }
        }
        for (String voter : voters(at)) {
            if (!members.containsKey(voter)) {
                isWhole = false;
                follow(await(delete(at, voter)), at, null);
            }
        }
        return isWhole && members.values().stream().allMatch(clients::visit);
    }

    /** Follows the advice in the response to a change, as an operator would. */
    void follow(String answer, ClusterHost at, @Nullable ClusterHost added) {
        if (answer.endsWith("transfer leadership to another node first")) {
            voters(at).stream()
                    .filter(name -> !answer.startsWith(name + " "))
                    .anyMatch(name -> await(lead(at, name)).equals(DONE));
        } else if (answer.startsWith("flom.cluster.members of ")) {
            hosts.stream()
                    .filter(host -> answer.contains(" of " + host.name + " "))
                    .forEach(this::reconfigure);
        } else if (added != null && answer.endsWith("empty its data directory first")) {
            added.loseDisk();
            reconfigure(added);
        } else if (added != null && (answer.equals(DONE) || answer.endsWith("is already a member"))) {
            added.wasAdded = true;
        }
    }

    /** Waits until a former member reports that it was removed. */
    void awaitRemoved(ClusterHost host) {
        await(host + " to learn of its removal", () -> host.problem().startsWith("removed from the cluster by "));
    }

    /** Waits for the given time, while the clients keep checking the cluster. */
    void pause(long millis) {
        long endNanos = System.nanoTime() + Duration.ofMillis(millis).toNanos();
        await("the end of a pause", () -> System.nanoTime() - endNanos >= 0);
    }

    /** Waits for a condition, and meanwhile reports processes that have exited. */
    void await(String what, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            for (ClusterHost host : hosts) {
                EngineNode node = host.node();
                if (node != null && node.fatalError() != null) {
                    fault(host + " has exited: " + node.fatalError());
                    host.crash();
                }
            }
            if (System.nanoTime() - endNanos > 0) {
                throw new AssertionError("waited in vain for " + what + "\n" + history() + "\n" + state());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private String state() {
        return hosts.stream()
                .map(host -> {
                    EngineNode node = host.node();
                    return host + " at " + host.address.address() + ": " + host.problem()
                            + (node == null ? "" : "; " + node.engine.status().unready() + "; " + node.log.status());
                })
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() throws InterruptedException {
        clients.close();
        hosts.forEach(ClusterHost::stop);
    }
}
