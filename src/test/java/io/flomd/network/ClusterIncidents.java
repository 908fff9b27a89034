package io.flomd.network;

import io.flomd.raft.NodeAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Random failures and membership changes, which accumulate until the operator repairs the cluster. They are limited
 * only by the rules that cluster.md sets for operators:
 *
 * <ul>
 *   <li>A majority of the voters keeps its disks, unless the cluster is recovered.
 *   <li>Nodes that were declared lost in a recovery do not run where they cannot reach the survivor.
 *   <li>A node that lists only itself can be reached by its cluster, or must not bootstrap.
 *   <li>A cluster of one node has the right time.
 * </ul>
 */
final class ClusterIncidents {

    private static final int MAX_MEMBERS = 5;
    private static final long DAY_MICROS = Duration.ofDays(1).toNanos() / 1_000;

    /** Long enough for both sides of a partition to elect a leader, if they can. */
    private static final int PARTITION_MILLIS = 6_000;

    private final ClusterOperator operator;
    private final Random random;
    private final Path root;

    /** The member list with which the cluster was bootstrapped. Hosts with outdated settings still use it. */
    private List<NodeAddress> firstList = List.of();

    /**
     * The host that the last incident affected. The next incident is more likely to affect this host than any other.
     */
    private @Nullable ClusterHost troubled;

    private @Nullable Backup backup;
    private int lastNode;

    /** @param sequence last value of the sequence that the copy is known to contain */
    private record Backup(Path copy, long sequence) {}

    ClusterIncidents(ClusterOperator operator, Random random, Path root) {
        this.operator = operator;
        this.random = random;
        this.root = root;
    }

    /** Bootstraps a cluster of three or five nodes, or a single-node cluster that then grows to three. */
    void bootstrap() {
        int founders = any(List.of(1, 1, 3, 3, 3, 5));
        operator.note(founders + " founders");
        while (lastNode < founders) {
            operator.provide("n" + ++lastNode).wasAdded = true;
        }
        firstList = operator.list();
        operator.repair();
        troubled = operator.members.get("n1");
        while (lastNode < 3) {
            operator.provide("n" + ++lastNode);
        }
        operator.repair();
        awaitChecks();
    }

    /** Runs one random incident. */
    void next() {
        bringBackOldHosts();
        List<Runnable> incidents = List.of(
                this::partition,
                this::partition,
                this::partition,
                this::crash,
                this::powerFailure,
                this::move,
                this::setClock,
                this::backUp,
                operator::repair,
                () -> withLeader(this::loseDisk),
                () -> withLeader(this::loseDisk),
                () -> withLeader(this::loseDisk),
                () -> withLeader(this::replace),
                () -> withLeader(this::replace),
                () -> withLeader(this::replace),
                () -> withLeader(this::add),
                () -> withLeader(this::remove),
                () -> withLeader(this::remove),
                () -> withLeader(this::remove),
                () -> withLeader(this::requestRecoveryByMistake),
                this::recover,
                this::restore);
        List<Runnable> stresses = List.of(this::partition, () -> withLeader(this::remove));
        // A cluster is most fragile while a node has an empty disk or a replaced node still exists. In that state,
        // prefer incidents that put the majority at risk.
        boolean isFragile =
                !oldHosts().isEmpty() || operator.members.values().stream().anyMatch(host -> !host.wasAdded);
        any(isFragile && random.nextBoolean() ? stresses : incidents).run();
        operator.pause(random.nextInt(1_000));
    }

    /** Repairs the cluster, and checks that every former member learns that it was removed. */
    void finish() {
        operator.repair();
        oldHosts().stream().filter(host -> host.wasAdded).forEach(operator::awaitRemoved);
    }

    /**
     * Adds one member to a repaired cluster and removes one, while a lease holds a lock. The random incidents of a seed
     * may not complete any such change.
     */
    void exchangeMember() {
        Runnable add = () -> operator.note(operator.provide("n" + ++lastNode) + " is added");
        Runnable remove = () -> operator.note(operator.members.remove(victim().name) + " is removed");
        awaitChecks();
        for (Runnable change : operator.members.size() < MAX_MEMBERS ? List.of(add, remove) : List.of(remove, add)) {
            change.run();
            operator.repair();
            awaitChecks();
        }
    }

    private void awaitChecks() {
        Map<CheckingClients.Check, Integer> before = operator.clients.checks();
        operator.await(
                "the clients to make every check after " + before,
                () -> !operator.faults().isEmpty() || operator.clients.haveCheckedAllSince(before));
    }

    private List<ClusterHost> oldHosts() {
        return operator.hosts.stream()
                .filter(host -> !operator.members.containsValue(host))
                .toList();
    }

    private void bringBackOldHosts() {
        for (ClusterHost host : oldHosts()) {
            if (host.node() == null && random.nextInt(4) > 0) {
                if (random.nextInt(4) == 0) {
                    host.move();
                    host.configure(host.list);
                }
                operator.note("the old host returns: " + host);
                operator.start(host);
            }
        }
    }

    private void partition() {
        List<ClusterHost> hosts = shuffled(operator.hosts);
        List<ClusterHost> side = hosts.subList(0, random.nextInt(4) == 0 ? 1 : hosts.size() / 2);
        List<ClusterHost> restarted =
                hosts.stream().filter(host -> random.nextInt(3) == 0).toList();
        operator.note("the network separates " + side + ", and these restart: " + restarted);
        operator.network.heal();
        operator.network.separate(side.stream().map(host -> host.hostName).toList());
        restarted.forEach(ClusterHost::stop);
        restarted.forEach(operator::start);
        operator.pause(PARTITION_MILLIS);
        if (random.nextInt(4) > 0) {
            operator.note("the network heals");
            operator.network.heal();
        }
    }

    private void crash() {
        ClusterHost host = victim();
        operator.note(host + " crashes");
        host.crash();
    }

    private void powerFailure() {
        operator.note("all hosts lose power, and start in any order");
        operator.hosts.forEach(ClusterHost::crash);
        shuffled(operator.hosts).forEach(operator::start);
    }

    private void move() {
        ClusterHost host = victim();
        operator.note(host + " moves with its disk");
        host.stop();
        host.move();
        operator.reconfigure(host);
    }

    private void setClock() {
        operator.correctClocks();
        withLeader(leader -> {
            if (ClusterOperator.voters(leader).size() >= 3) {
                ClusterHost host = victim();
                host.clockErrorMicros = random.nextInt(4) == 0 ? -DAY_MICROS : DAY_MICROS;
                operator.note("the clock of " + host + " is set by " + host.clockErrorMicros / DAY_MICROS + " day");
                if (random.nextInt(4) > 0) {
                    operator.reconfigure(host);
                }
            }
        });
    }

    /**
     * Wipes a node's disk and restarts the node. The node often restarts with the member list that was used to
     * bootstrap the cluster.
     */
    private void loseDisk(ClusterHost leader) {
        ClusterHost host = victim();
        if (!canSpare(host, leader)) {
            return;
        }
        boolean isKnown = host.wasAdded && firstList.contains(host.address);
        boolean isOutdated =
                firstList.stream().anyMatch(first -> first.name().equals(host.name)) && random.nextInt(4) > 0;
        operator.note(host + " loses its disk" + (isOutdated ? ", and starts with the first list" : ""));
        host.loseDisk();
        host.configure(isOutdated ? firstList : operator.list());
        host.bootstrap = host.list.size() > 1 || isKnown;
        if (host.list.size() == 1 && host.bootstrap) {
            operator.network.heal();
            // A real host takes a while to boot, so the other members are already calling it when it starts.
            operator.pause(3_000);
            operator.start(host);
            operator.await(
                    host + " to hear from its cluster", () -> host.problem().startsWith("the cluster already exists"));
        } else {
            operator.start(host);
        }
    }

    /**
     * Replaces a member with a new host at another address. The member's old host may be down, and may return later.
     */
    private void replace(ClusterHost leader) {
        ClusterHost old = victim();
        if (canSpare(old, leader)) {
            boolean isDown = random.nextInt(4) > 0;
            operator.note(old + (isDown ? " is down and" : " still runs and") + " is replaced at another address");
            if (isDown) {
                old.crash();
            }
            add(leader, old.name);
        }
    }

    private void add(ClusterHost leader) {
        if (operator.members.size() < MAX_MEMBERS) {
            add(leader, "n" + ++lastNode);
        }
    }

    private void add(ClusterHost leader, String name) {
        ClusterHost added = operator.provide(name);
        operator.note(added + " is added");
        operator.reconfigure(added);
        ClusterHost at = entrance(leader);
        String answer = maybeInterrupt(operator.put(at, added), leader, added);
        if (answer != null) {
            operator.follow(answer, at, added);
        }
    }

    /** Removes a random member without checking that a majority will remain. The cluster must check that itself. */
    private void remove(ClusterHost leader) {
        ClusterHost host = victim();
        if (operator.members.size() < 3 || ClusterOperator.voters(leader).size() < 3) {
            return;
        }
        operator.note(host + " is removed");
        String answer = maybeInterrupt(operator.delete(entrance(leader), host.name), leader, host);
        boolean isRefused =
                answer != null && (answer.contains(" was not removed: ") || answer.contains(" is the leader; "));
        // If the removal was interrupted, decide at random whether the operator will repeat the DELETE request or add
        // the node again.
        if (ClusterOperator.DONE.equals(answer) || (!isRefused && random.nextBoolean())) {
            operator.members.remove(host.name);
        } else if (!isRefused) {
            host.wasAdded = false;
        }
    }

    /**
     * Sometimes interrupts a membership change. Returns the cluster's answer, or null if the change was interrupted.
     */
    private @Nullable String maybeInterrupt(CompletableFuture<String> change, ClusterHost leader, ClusterHost changed) {
        if (random.nextInt(3) > 0) {
            return operator.await(change);
        }
        operator.pause(random.nextInt(4) == 0 ? random.nextInt(4_000) : random.nextInt(800));
        if (random.nextInt(4) == 0) {
            operator.note("meanwhile the network separates " + leader);
            operator.network.separate(List.of(leader.hostName));
        } else {
            ClusterHost host = random.nextInt(3) == 0 ? changed : leader;
            operator.note("meanwhile " + host + " crashes and restarts");
            host.crash();
            operator.start(host);
        }
        return null;
    }

    /**
     * Requests a recovery although the cluster is healthy. The request must be refused and must have no later effect.
     */
    private void requestRecoveryByMistake(ClusterHost leader) {
        ClusterHost host = victim();
        if (host != leader && operator.members.containsValue(leader)) {
            operator.note(host + " is asked to continue alone by mistake");
            operator.network.heal();
            host.stop();
            host.requestRecovery();
            operator.reconfigure(host);
        }
    }

    private void backUp() {
        ClusterHost host = victim();
        if (host.wasAdded && host.isReady()) {
            operator.note(host + " is backed up");
            host.stop();
            Backup made = new Backup(root.resolve("backup-" + random.nextLong()), host.lastSequence);
            host.backUp(made.copy);
            backup = made;
            operator.start(host);
        }
    }

    /**
     * Simulates the loss of all members but one, and recovers the cluster from that survivor. The survivor's log may
     * lack the latest entries, and the lost hosts may return.
     */
    private void recover() {
        ClusterHost survivor = victim();
        if (!survivor.wasAdded || !survivor.isReady()) {
            return;
        }
        operator.note("all hosts but " + survivor + " are lost, and it continues alone");
        survivor.crash();
        operator.pause(random.nextInt(2) * 1_000L);
        List<ClusterHost> lost =
                operator.hosts.stream().filter(host -> host != survivor).toList();
        continueAlone(survivor, survivor.lastSequence);
        List<ClusterHost> returning = lost.stream()
                .filter(host -> host.wasAdded && random.nextBoolean())
                .toList();
        for (ClusterHost host : returning) {
            if (random.nextBoolean()) {
                operator.note("the lost host returns, and is asked to continue alone, too: " + host);
                host.requestRecovery();
                operator.reconfigure(host);
            } else {
                operator.note("the lost host returns: " + host);
            }
            operator.reconfigure(host);
        }
        returning.forEach(operator::awaitRemoved);
        rebuild(survivor);
    }

    /** All disks are lost, and the cluster is restored from the last backup. */
    private void restore() {
        if (backup == null) {
            backUp();
            operator.pause(1_000);
        }
        Backup last = backup;
        if (last != null) {
            ClusterHost host = victim();
            operator.note("all disks are lost, and the backup is restored to " + host);
            operator.hosts.forEach(ClusterHost::loseDisk);
            host.restore(last.copy);
            continueAlone(host, last.sequence);
            rebuild(host);
        }
    }

    private void continueAlone(ClusterHost survivor, long sequence) {
        for (ClusterHost host : operator.hosts) {
            host.crash();
            host.clockErrorMicros = 0;
        }
        operator.await("pending changes", () -> !operator.isChanging());
        operator.clients.onRecovery(sequence);
        survivor.requestRecovery();
        operator.reconfigure(survivor);
        survivor.wasAdded = true;
        survivor.lastSequence = sequence;
        operator.await(survivor + " to serve clients", () -> operator.clients.visit(survivor));
    }

    /** Empties the disks of all hosts except the survivor, and adds the other members to the cluster again. */
    private void rebuild(ClusterHost survivor) {
        operator.hosts.stream().filter(host -> host != survivor).forEach(ClusterHost::loseDisk);
        operator.hosts.removeAll(oldHosts());
        operator.repair();
    }

    /** Runs an incident that needs a working cluster, and repairs the cluster first if necessary. */
    private void withLeader(Consumer<ClusterHost> incident) {
        ClusterHost leader = operator.isChanging() ? null : operator.leader();
        if (leader == null || ClusterOperator.voters(leader).size() < 3) {
            operator.repair();
            leader = operator.leader();
        }
        if (leader != null) {
            incident.accept(leader);
        }
    }

    /** Whether a majority of the voters is known to have intact disks even if this host loses its disk. */
    private boolean canSpare(ClusterHost host, ClusterHost leader) {
        List<String> voters = ClusterOperator.voters(leader);
        long others = operator.members.values().stream()
                .filter(member -> member != host && member.wasAdded && voters.contains(member.name))
                .count();
        return 2 * others > voters.size();
    }

    /** Returns the node to which the operator sends a membership change. */
    private ClusterHost entrance(ClusterHost leader) {
        List<ClusterHost> ready =
                operator.hosts.stream().filter(ClusterHost::isReady).toList();
        return ready.isEmpty() ? leader : any(ready);
    }

    private ClusterHost victim() {
        ClusterHost last = troubled;
        ClusterHost next = last != null && operator.members.containsValue(last) && random.nextInt(3) == 0
                ? last
                : any(List.copyOf(operator.members.values()));
        troubled = next;
        return next;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<ClusterHost> shuffled(Collection<ClusterHost> hosts) {
        List<ClusterHost> copy = new ArrayList<>(hosts);
        Collections.shuffle(copy, random);
        return copy;
    }
}
