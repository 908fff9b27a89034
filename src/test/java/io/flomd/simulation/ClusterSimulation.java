package io.flomd.simulation;

import io.flomd.cluster.TableReplica;
import io.flomd.raft.SimulatedClockCheck;
import io.flomd.table.LockTable;
import io.flomd.table.TableRules;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.Occurrences;
import io.flomd.testing.TestLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A deterministic simulation of a cluster, with clients that connect to random nodes and a period of random faults. The
 * same seed always produces the same events. After every event, the simulation checks that each client really holds the
 * locks that it believes it holds.
 */
final class ClusterSimulation implements Servers, LogWitness {
    /** What {@link #run(Occurrences)} notes besides the outcomes of requests. */
    enum Event {
        SESSION_LOST_WITH_NODE,
        LOCK_OF_LEASE,
        NODE_REPLACED,
        FAULT_OF_QUIESCENT_NODE,
        FAULT_OF_SOLE_VOTER
    }

    private static final int CLIENTS = 6;
    private static final int RARE_CLIENTS = 2;
    private static final int LEASED_CLIENTS = 3;
    private static final int EARLY_START_MICROS = 500_000;
    private static final long FAULTS_END_MICROS = 40_000_000;
    /** The time by which the last fault has been repaired. */
    private static final long HEALED_MICROS = 55_000_000;
    /**
     * The time by which all clients must have finished. It is long enough for each client to wait while every other
     * client holds a lock for the maximum time.
     */
    private static final long END_MICROS = 150_000_000;

    private static final long DAY_MICROS = 86_400_000_000L;
    private static final int MAX_HOLD_MICROS = 9_000_000;
    private static final int MAX_EVENTS = 2_000_000;
    private static final LockLimits LIMITS =
            TestLimits.of(100, 100, 100, 16, 1_000).with(TableLimit.LEASES, LEASED_CLIENTS);

    private final Scheduler scheduler = new Scheduler();
    private final Random random;
    private Occurrences seen = new Occurrences();
    private final ClusterTruth truth = new ClusterTruth(LIMITS, this::onLost);
    private final ClusterNode[] nodes;
    private final RaftNode[] logs;
    private final RaftLinks links;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<LeasedClient> leased = new ArrayList<>();
    private final Map<SimulatedLink, String> peers = new HashMap<>();
    private final Map<String, ClusterNode> nodesOfPeers = new HashMap<>();
    /** The only node into which faults are injected, or -1 if they are injected into all nodes. */
    private final int victim;

    private static final String REMOVER = "ada: a test";
    private static final int ASK_AGAIN_MICROS = 100_000;

    /** Whether a node is being replaced. While this is true, no other node may lose its disk. */
    private boolean isReplacing;

    /** The factor by which faults are shorter and more frequent than usual. */
    private int pace = 1;

    private int maxHoldMicros = MAX_HOLD_MICROS;
    private boolean reconfigures;
    private boolean upgrades;
    private boolean changesVoters;
    private boolean hasWrongClock;
    private String clientsAre = "client";

    /**
     * @param victim the only node that suffers faults, in which case the clients of other nodes must not be affected;
     *     -1 if all nodes suffer faults
     */
    ClusterSimulation(Random random, int size, int victim) {
        this.random = random;
        this.victim = victim;
        this.nodes = new ClusterNode[size];
        this.logs = new RaftNode[size];
        NodeTime[] times = new NodeTime[size];
        for (int node = 0; node < size; node++) {
            times[node] = new NodeTime(scheduler, random);
        }
        links = new RaftLinks(random, times);
        for (int node = 0; node < size; node++) {
            nodes[node] = new ClusterNode("n" + (node + 1), times[node], random, LIMITS, truth);
            start(node, new RaftDisk(), true);
        }
        List<String> names = Errand.someNames(random);
        for (int client = 0; client < CLIENTS; client++) {
            clients.add(new SimulatedClient(
                    scheduler,
                    random,
                    this,
                    () -> scheduler.nowMicros() < FAULTS_END_MICROS + 5_000_000
                            ? Errand.random(random, names, random.nextInt(4) == 0 ? maxHoldMicros : 300_000)
                            : null,
                    outcome -> seen.note(outcome)));
        }
        scheduler.after(3_000_000, this::injectFault);
    }

    /** Makes nodes restart with a random lease setting, so that the setting differs between nodes. */
    ClusterSimulation reconfigure() {
        reconfigures = true;
        return this;
    }

    /**
     * Makes the simulation replace running or lost nodes with empty nodes of the same name, as an administrator would.
     */
    ClusterSimulation replaceNodes() {
        scheduler.after(2_000_000 + random.nextInt(8_000_000), this::replaceOne);
        return this;
    }

    /** Makes the cluster shrink to one voter and grow again, repeatedly. Disks pause instead of being lost. */
    ClusterSimulation changeVoters() {
        changesVoters = true;
        changeVotersTowards(1);
        return this;
    }

    private void changeVotersTowards(int wanted) {
        for (int node = 0; node < nodes.length; node++) {
            RaftNode log = logs[node];
            nodes[node].time.arrive(0, () -> log.changeVotersTowards(wanted));
        }
        int opposite = wanted == 1 ? nodes.length : 1;
        int next = random.nextInt(15) == 0 ? opposite : wanted;
        if (scheduler.nowMicros() < FAULTS_END_MICROS) {
            scheduler.after(random.nextInt(1_000_000), () -> changeVotersTowards(next));
        }
    }

    private void replaceOne() {
        if (scheduler.nowMicros() > FAULTS_END_MICROS) {
            return;
        }
        if (mayLoseDisk()) {
            isReplacing = true;
            int node = random.nextInt(nodes.length);
            if (random.nextBoolean()) {
                stop(node);
            }
            removeNode(node);
        }
        scheduler.after(1_000_000 + random.nextInt(12_000_000), this::replaceOne);
    }

    /** Starts the removal of a node, and retries until the table records that the node may no longer have clients. */
    private void removeNode(int node) {
        nodes[node].endClients();
        if (logs[node].leads()) {
            // A leader cannot be removed, so stop it and let another node be elected.
            stop(node);
        }
        if (!isAgreed(node, REMOVER) || !othersHaveDisks(node)) {
            scheduler.after(ASK_AGAIN_MICROS, () -> removeNode(node));
            return;
        }
        stop(node);
        addEmptyNode(node);
    }

    private void stop(int node) {
        if (nodes[node].isRunning()) {
            nodes[node].kill();
            logs[node].close();
        }
    }

    private void addEmptyNode(int node) {
        if (isAgreed(node, "")) {
            // Stop the node again, because its old process may have been restarted in the meantime.
            stop(node);
            start(node, new RaftDisk(), false);
            isReplacing = false;
            seen.note(Event.NODE_REPLACED);
        } else {
            scheduler.after(ASK_AGAIN_MICROS, () -> addEmptyNode(node));
        }
    }

    /**
     * Asks the leader to record {@code removal} as the reason for removing a node, and returns whether the table has
     * already recorded it.
     */
    private boolean isAgreed(int node, String removal) {
        // Use only a leader of the latest term. A partitioned leader cannot change the members, and would report stale
        // state.
        long lastTerm =
                Arrays.stream(logs).mapToLong(log -> log.disk().term).max().orElseThrow();
        RaftNode leader = Arrays.stream(logs)
                .filter(log -> log.isReady() && log != logs[node] && log.disk().term == lastTerm)
                .findFirst()
                .orElse(null);
        if (leader == null) {
            return false;
        }
        boolean isWritten = leader.machine().removal(nodes[node].name).equals(removal);
        if (!isWritten) {
            leader.machine().setRemoval(nodes[node].name, removal);
        }
        return isWritten;
    }

    private boolean othersHaveDisks(int node) {
        return Arrays.stream(logs).allMatch(log -> log == logs[node] || log.hasVote());
    }

    /** Makes clients so rare that nodes become quiescent between their requests, and lets them hold locks longer. */
    ClusterSimulation withRareClients() {
        maxHoldMicros = 3 * MAX_HOLD_MICROS;
        clients.subList(RARE_CLIENTS, CLIENTS).forEach(client -> client.pauseUpTo((int) FAULTS_END_MICROS * 2));
        clients.subList(0, RARE_CLIENTS).forEach(client -> client.pauseUpTo((int) FAULTS_END_MICROS / 2));
        return this;
    }

    /**
     * Makes faults brief, and makes faults and snapshots frequent. Nodes then install snapshots while their leases are
     * valid, and messages outlive the process or the term that sent them.
     */
    ClusterSimulation withBriefFaults() {
        pace = 8;
        Arrays.stream(logs).forEach(log -> log.snapshotSpacing /= pace);
        return this;
    }

    /** Adds clients that use leases and send each request to a random node. */
    ClusterSimulation withLeases() {
        return addLeasedClients(EARLY_START_MICROS);
    }

    /** Adds clients with leases that start so late that the nodes can become quiescent first. */
    ClusterSimulation withLateLeases() {
        return addLeasedClients((int) HEALED_MICROS);
    }

    private ClusterSimulation addLeasedClients(int maxStartMicros) {
        for (int id = 1; id <= LEASED_CLIENTS; id++) {
            leased.add(new LeasedClient(
                    id,
                    scheduler,
                    random,
                    (key, question, answer) -> nodes[random.nextInt(nodes.length)].ask(key, question, answer),
                    maxStartMicros,
                    FAULTS_END_MICROS));
        }
        return this;
    }

    /**
     * Simulates an upgrade: nodes start as an earlier release, and later restart as the current one. The earlier
     * release has the previous table level if that serves clients.
     */
    ClusterSimulation upgrade() {
        int oldLevel = Math.max(TableRules.LOWEST_SERVED_LEVEL, LockTable.NEWEST_LEVEL - 1);
        for (int node = 0; node < nodes.length; node++) {
            nodes[node].kill();
            logs[node].close();
            nodes[node].maxLevel = oldLevel;
            start(node, logs[node].disk(), true);
        }
        upgrades = true;
        for (int each = 0; each < nodes.length; each++) {
            int node = each;
            scheduler.after(random.nextInt(35_000_000), () -> restart(node, logs[node].disk(), logs[node].hasVote()));
        }
        return this;
    }

    /** Starts the node that is chosen for faults with a clock that is one day ahead of the other nodes' clocks. */
    ClusterSimulation withWrongClock() {
        hasWrongClock = true;
        for (int node = 0; node < nodes.length; node++) {
            nodes[node].kill();
            logs[node].close();
        }
        nodes[victim].time.setWall(DAY_MICROS);
        for (int node = 0; node < nodes.length; node++) {
            start(node, new RaftDisk(), true);
        }
        return this;
    }

    /** Starts all nodes with these entries already on disk. */
    ClusterSimulation continueLog(List<RaftDisk.Entry> entries) {
        for (int node = 0; node < nodes.length; node++) {
            nodes[node].kill();
            logs[node].close();
            RaftDisk disk = new RaftDisk();
            entries.forEach(disk::append);
            disk.term = entries.get(entries.size() - 1).term();
            start(node, disk, true);
        }
        // Use other client names, because the log already contains clients with the default ones.
        clientsAre = "later client";
        return this;
    }

    private void start(int node, RaftDisk disk, boolean votes) {
        if (reconfigures) {
            nodes[node].lease = ClusterNode.LEASE.multipliedBy(1 + random.nextInt(3));
        }
        if (upgrades) {
            nodes[node].maxLevel = LockTable.NEWEST_LEVEL;
        }
        logs[node] = new RaftNode(node, logs, nodes[node].time, links, random, this, disk, votes);
        logs[node].snapshotSpacing /= pace;
        if (hasWrongClock) {
            logs[node].onElected = elected -> new RaftClocks(logs, links).compare(node, nodes[node].time);
        }
        nodes[node].start(logs[node]);
    }

    /**
     * Runs until all clients have finished.
     *
     * @throws AssertionError if an invariant is violated after an event, or the clients never finish
     */
    ClusterSimulation run() {
        for (int events = 0; !areDone(); events++) {
            if (events == MAX_EVENTS || scheduler.nowMicros() > END_MICROS * maxHoldMicros / MAX_HOLD_MICROS) {
                clients.forEach(SimulatedClient::checkEnd);
                throw new AssertionError("nothing happens any more, but a lease waits");
            }
            step();
        }
        // Keep running, because the clients may finish before the last fault is repaired.
        long quietMicros = Math.max(scheduler.nowMicros(), HEALED_MICROS) + 6_000_000;
        while (scheduler.nowMicros() < quietMicros) {
            step();
        }
        for (ClusterNode node : nodes) {
            if (!node.isReady() || node.connections() > 0 || node.level() != LockTable.NEWEST_LEVEL) {
                throw new AssertionError(node + " is not as before: " + Arrays.toString(nodes));
            }
        }
        if (!Arrays.stream(logs).allMatch(RaftNode::hasVote)) {
            throw new AssertionError("a node that lost its disk has not regained its vote");
        }
        return this;
    }

    /** Runs the simulation, and notes what has happened in it. */
    void run(Occurrences occurrences) {
        seen = occurrences;
        run();
        seen.noteIf(leased.stream().anyMatch(client -> client.locks() > 0), Event.LOCK_OF_LEASE);
    }

    private boolean areDone() {
        return clients.stream().allMatch(SimulatedClient::isDone)
                && leased.stream().allMatch(LeasedClient::isDone);
    }

    private void step() {
        scheduler.runNext();
        for (ClusterNode node : nodes) {
            node.check();
        }
        clients.forEach(SimulatedClient::checkBelief);
        leased.forEach(client -> client.checkBelief(truth));
    }

    private void injectFault() {
        if (scheduler.nowMicros() > FAULTS_END_MICROS) {
            heal();
            return;
        }
        int node = victim >= 0 ? victim : random.nextInt(nodes.length);
        boolean all = victim < 0;
        if (nodes[node].isQuiescent()) {
            seen.note(Event.FAULT_OF_QUIESCENT_NODE);
        }
        if (logs[node].isSoleVoter()) {
            seen.note(Event.FAULT_OF_SOLE_VOTER);
        }
        switch (random.nextInt(all ? 11 : 7)) {
            case 0 -> freeze(node);
            case 1 -> sleep(node);
            case 2 -> restart(node, logs[node].disk(), logs[node].hasVote());
            case 3 -> cutOff(node, true, true);
            case 4 -> cutOff(node, true, false);
            case 5 -> cutOff(node, false, true);
            case 6 -> {
                if (changesVoters) {
                    logs[node].pauseDisk(random.nextInt(10_000_000 / pace));
                } else {
                    loseDisk(node);
                }
            }
            case 7 -> bridge();
            case 8 -> nodes[node].time.setWall((random.nextInt(7_200) - 3_600) * 1_000_000L);
            case 9 -> nodes[node].cutOne();
            default -> {
                if (random.nextInt(4) == 0) {
                    for (int every = 0; every < nodes.length; every++) {
                        restart(every, logs[every].disk(), logs[every].hasVote());
                    }
                }
            }
        }
        // If faults affect only one node, each fault is repaired before the next one is injected. Otherwise, faults may
        // overlap.
        scheduler.after(all ? random.nextInt(6_000_000 / pace) : 16_000_000, this::injectFault);
    }

    private void freeze(int node) {
        if (nodes[node].isRunning()) {
            nodes[node].time.freeze();
            scheduler.after(random.nextInt(10_000_000 / pace), nodes[node].time::thaw);
        }
    }

    private void sleep(int node) {
        if (nodes[node].isRunning()) {
            nodes[node].time.sleep();
            scheduler.after(random.nextInt(10_000_000 / pace), nodes[node].time::thaw);
        }
    }

    private void restart(int node, RaftDisk disk, boolean votes) {
        if (nodes[node].isRunning()) {
            nodes[node].kill();
            RaftNode ended = logs[node];
            ended.close();
            scheduler.after(random.nextInt(3_000_000 / pace), () -> {
                // Do not restart the node if it has been replaced in the meantime.
                if (logs[node] == ended) {
                    start(node, disk, votes);
                }
            });
        }
    }

    /**
     * Wipes a node's disk, unless another node may currently be missing its data. The replicated log cannot survive the
     * loss of several disks at once.
     */
    private void loseDisk(int node) {
        if (mayLoseDisk()) {
            restart(node, new RaftDisk(), false);
        }
    }

    private boolean mayLoseDisk() {
        return !isReplacing
                && Arrays.stream(logs).allMatch(RaftNode::hasVote)
                && Arrays.stream(nodes).allMatch(ClusterNode::isRunning);
    }

    private void cutOff(int node, boolean in, boolean out) {
        for (int other = 0; other < nodes.length; other++) {
            if (other != node && out) {
                links.cut(node, other);
            }
            if (other != node && in) {
                links.cut(other, node);
            }
        }
        healLater();
    }

    /** Partitions two nodes from each other, while the other nodes can still reach both. */
    private void bridge() {
        int one = random.nextInt(nodes.length);
        int other = (one + 1) % nodes.length;
        links.cut(one, other);
        links.cut(other, one);
        healLater();
    }

    private void healLater() {
        scheduler.after(random.nextInt(12_000_000 / pace), links::heal);
    }

    private void heal() {
        links.heal();
        for (ClusterNode node : nodes) {
            node.time.thaw();
        }
    }

    @Override
    public SimulatedLink.End accept(SimulatedLink link) {
        String peer = clientsAre + " " + (peers.size() + 1);
        ClusterNode node = nodes[random.nextInt(nodes.length)];
        peers.put(link, peer);
        nodesOfPeers.put(peer, node);
        SimulatedLink.End end = node.accept(peer, link);
        if (end == null) {
            scheduler.after(0, () -> link.toClient().finish());
            return SimulatedLink.NOBODY;
        }
        return end;
    }

    @Override
    public boolean holds(SimulatedLink link, String name) {
        String peer = peers.get(link);
        // A client may wrongly believe that it holds the lock if its connection is about to close, or if its node is
        // frozen.
        return truth.holds(peer, name) || !nodesOfPeers.get(peer).serves(peer);
    }

    private void onLost(String peer) {
        ClusterNode node = nodesOfPeers.get(peer);
        if (node == null) {
            // This client is not part of the current run. It appears only in the log with which the simulation started.
            return;
        }
        seen.note(Event.SESSION_LOST_WITH_NODE);
        if (node.serves(peer)) {
            throw new AssertionError("the locks of " + peer + " are free, and " + node.name + " has not cut it off");
        }
        if (victim >= 0 && node != nodes[victim]) {
            throw new AssertionError(peer + " lost its locks, and nothing was wrong with " + node.name);
        }
    }

    @Override
    public void onCommitted(long index, long term, byte[] entry) {
        truth.onCommitted(index, term, entry);
        if (hasWrongClock
                && truth.nowMicros() - nodes[(victim + 1) % nodes.length].time.wallMicros()
                        > 2 * SimulatedClockCheck.TOLERANCE.toNanos() / 1_000) {
            throw new AssertionError("the locks have the wrong time of " + nodes[victim].name);
        }
    }

    @Override
    public void onApplied(int node, long index) {
        if (ClusterTruth.isCompared(index)) {
            nodes[node].check();
            truth.compare(index, TableReplica.checksum(logs[node].machine().segments()));
        }
    }
}
