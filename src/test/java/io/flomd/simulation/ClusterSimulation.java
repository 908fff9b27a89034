package io.flomd.simulation;

import io.flomd.cluster.TableReplica;
import io.flomd.raft.PlayedClocks;
import io.flomd.table.LockLimits;
import io.flomd.table.LockTable;
import io.flomd.table.TableLimit;
import io.flomd.testing.TestLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Some nodes with one lock table, clients that connect to any of them, and what goes wrong for a while; the same random
 * numbers give the same course of events. After every event the simulation checks that each client is right about the
 * locks that it holds.
 */
final class ClusterSimulation implements Servers, LogWitness {
    private static final int CLIENTS = 6;
    private static final int RARE_CLIENTS = 2;
    private static final int LEASED_CLIENTS = 3;
    private static final long FAULTS_END_MICROS = 40_000_000;
    /** By then what was broken last is whole again. */
    private static final long HEALED_MICROS = 55_000_000;
    /** Time by which all clients have finished: the longest hold, times the clients that may wait for each other. */
    private static final long END_MICROS = 150_000_000;

    private static final long DAY_MICROS = 86_400_000_000L;
    private static final int MAX_HOLD_MICROS = 9_000_000;
    private static final int MAX_EVENTS = 2_000_000;
    private static final LockLimits LIMITS =
            TestLimits.of(100, 100, 100, 16, 1_000).with(TableLimit.LEASES, LEASED_CLIENTS);

    private final Scheduler scheduler = new Scheduler();
    private final Random random;
    private final ClusterTruth truth = new ClusterTruth(LIMITS, this::onLost);
    private final ClusterNode[] nodes;
    private final RaftNode[] logs;
    private final RaftLinks links;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<LeasedClient> leased = new ArrayList<>();
    private final Map<SimulatedLink, String> peers = new HashMap<>();
    private final Map<String, ClusterNode> nodesOfPeers = new HashMap<>();
    /** The one node that anything happens to; -1 if it happens to all. */
    private final int victim;

    private static final String REMOVER = "ada: a test";
    private static final int ASK_AGAIN_MICROS = 100_000;

    /** Whether a node is being replaced. The others keep their disks meanwhile. */
    private boolean isReplacing;

    private int replaced;
    private int maxHoldMicros = MAX_HOLD_MICROS;
    private boolean reconfigures;
    private boolean upgrades;
    private boolean hasWrongClock;
    private String clientsAre = "client";

    /**
     * @param victim the one node that anything happens to, so that no client of the others may notice; -1 if it happens
     *     to all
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
                    outcome -> {}));
        }
        scheduler.after(3_000_000, this::somethingGoesWrong);
    }

    /** Restarts nodes with another lease in their configuration, so that leases differ between nodes. */
    ClusterSimulation reconfigure() {
        reconfigures = true;
        return this;
    }

    /**
     * Replaces nodes, which may run or be lost, by others of the same name with empty disks, as an administrator does.
     */
    ClusterSimulation replaceNodes() {
        scheduler.after(2_000_000 + random.nextInt(8_000_000), this::replaceOne);
        return this;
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
            takeAway(node);
        }
        scheduler.after(1_000_000 + random.nextInt(12_000_000), this::replaceOne);
    }

    /** Asks until the table has no clients of that node, and takes none. */
    private void takeAway(int node) {
        nodes[node].endClients();
        if (logs[node].leads()) {
            // Another node has to lead before this one can be removed.
            stop(node);
        }
        if (!isAgreed(node, REMOVER) || !othersHaveDisks(node)) {
            scheduler.after(ASK_AGAIN_MICROS, () -> takeAway(node));
            return;
        }
        stop(node);
        takeBack(node);
    }

    private void stop(int node) {
        if (nodes[node].isRunning()) {
            nodes[node].kill();
            logs[node].close();
        }
    }

    private void takeBack(int node) {
        if (isAgreed(node, "")) {
            // The old process may have been restarted meanwhile.
            stop(node);
            start(node, new RaftDisk(), false);
            isReplacing = false;
            replaced++;
        } else {
            scheduler.after(ASK_AGAIN_MICROS, () -> takeBack(node));
        }
    }

    /** Asks the leader to write that about a node into the table. @return whether the table has it */
    private boolean isAgreed(int node, String removal) {
        // One that is cut off could not change the members, but says what it knew.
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

    /** How many nodes were replaced. */
    int replaced() {
        return replaced;
    }

    /** Makes clients so rare that nodes become quiescent between their requests, and lets them hold locks longer. */
    ClusterSimulation withRareClients() {
        maxHoldMicros = 3 * MAX_HOLD_MICROS;
        clients.subList(RARE_CLIENTS, CLIENTS).forEach(client -> client.pauseUpTo((int) FAULTS_END_MICROS * 2));
        clients.subList(0, RARE_CLIENTS).forEach(client -> client.pauseUpTo((int) FAULTS_END_MICROS / 2));
        return this;
    }

    /** Lets clients with leases take part, who go to any node with each question. */
    ClusterSimulation withLeases() {
        for (int id = 1; id <= LEASED_CLIENTS; id++) {
            leased.add(new LeasedClient(
                    id,
                    scheduler,
                    random,
                    (key, question, answer) -> nodes[random.nextInt(nodes.length)].ask(key, question, answer),
                    FAULTS_END_MICROS));
        }
        return this;
    }

    /** Starts nodes with an earlier release, which does not know the newest level, and restarts them with this one. */
    ClusterSimulation upgrade() {
        for (int node = 0; node < nodes.length; node++) {
            nodes[node].kill();
            logs[node].close();
            nodes[node].maxLevel = LockTable.NEWEST_LEVEL - 1;
            start(node, logs[node].disk(), true);
        }
        upgrades = true;
        for (int each = 0; each < nodes.length; each++) {
            int node = each;
            scheduler.after(random.nextInt(35_000_000), () -> restart(node, logs[node].disk(), logs[node].hasVote()));
        }
        return this;
    }

    /** Starts the victim with a clock that is a day ahead of the others. */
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

    /** Starts nodes with a log on disk. */
    ClusterSimulation continueLog(List<RaftDisk.Entry> entries) {
        for (int node = 0; node < nodes.length; node++) {
            nodes[node].kill();
            logs[node].close();
            RaftDisk disk = new RaftDisk();
            entries.forEach(disk::append);
            disk.term = entries.get(entries.size() - 1).term();
            start(node, disk, true);
        }
        // Clients of the same name are in the log.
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
        if (hasWrongClock) {
            logs[node].onElected = elected -> new RaftClocks(logs, links).compare(node, nodes[node].time);
        }
        nodes[node].start(logs[node]);
    }

    /**
     * Runs until all clients have done what they wanted.
     *
     * @throws AssertionError if an invariant does not hold after an event, or there is no end
     */
    ClusterSimulation run() {
        for (int events = 0; !areDone(); events++) {
            if (events == MAX_EVENTS || scheduler.nowMicros() > END_MICROS * maxHoldMicros / MAX_HOLD_MICROS) {
                clients.forEach(SimulatedClient::checkEnd);
                throw new AssertionError("nothing happens any more, but a lease waits");
            }
            step();
        }
        // Clients may be done before the last fault is.
        long quietMicros = Math.max(scheduler.nowMicros(), HEALED_MICROS) + 6_000_000;
        while (scheduler.nowMicros() < quietMicros) {
            step();
        }
        for (ClusterNode node : nodes) {
            if (!node.isReady() || node.connections() > 0 || node.level() != LockTable.NEWEST_LEVEL) {
                throw new AssertionError(node + " is not as before: " + Arrays.toString(nodes));
            }
        }
        return this;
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

    private void somethingGoesWrong() {
        if (scheduler.nowMicros() > FAULTS_END_MICROS) {
            heal();
            return;
        }
        int node = victim >= 0 ? victim : random.nextInt(nodes.length);
        boolean all = victim < 0;
        switch (random.nextInt(all ? 11 : 7)) {
            case 0 -> freeze(node);
            case 1 -> sleep(node);
            case 2 -> restart(node, logs[node].disk(), logs[node].hasVote());
            case 3 -> cutOff(node, true, true);
            case 4 -> cutOff(node, true, false);
            case 5 -> cutOff(node, false, true);
            case 6 -> loseDisk(node);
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
        // In a quiet cluster one thing goes wrong after the other, in others much does at once.
        scheduler.after(all ? random.nextInt(6_000_000) : 16_000_000, this::somethingGoesWrong);
    }

    private void freeze(int node) {
        if (nodes[node].isRunning()) {
            nodes[node].time.freeze();
            scheduler.after(random.nextInt(10_000_000), nodes[node].time::thaw);
        }
    }

    private void sleep(int node) {
        if (nodes[node].isRunning()) {
            nodes[node].time.sleep();
            scheduler.after(random.nextInt(10_000_000), nodes[node].time::thaw);
        }
    }

    private void restart(int node, RaftDisk disk, boolean votes) {
        if (nodes[node].isRunning()) {
            nodes[node].kill();
            RaftNode ended = logs[node];
            ended.close();
            scheduler.after(random.nextInt(3_000_000), () -> {
                // The node may have been replaced meanwhile.
                if (logs[node] == ended) {
                    start(node, disk, votes);
                }
            });
        }
    }

    /** Only one node may lose its disk at a time: more than that no log survives. */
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

    /** Cuts two nodes off from each other; the rest reach both. */
    private void bridge() {
        int one = random.nextInt(nodes.length);
        int other = (one + 1) % nodes.length;
        links.cut(one, other);
        links.cut(other, one);
        healLater();
    }

    private void healLater() {
        scheduler.after(random.nextInt(12_000_000), links::heal);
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
        // Whose connection was ended will see it, and whose node is frozen will when it thaws.
        return truth.holds(peer, name) || !nodesOfPeers.get(peer).serves(peer);
    }

    private void onLost(String peer) {
        ClusterNode node = nodesOfPeers.get(peer);
        if (node == null) {
            // Of a log that was there before.
            return;
        }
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
                        > 2 * PlayedClocks.TOLERANCE.toNanos() / 1_000) {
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

    /** What was put into the log. */
    List<RaftDisk.Entry> log() {
        return truth.log();
    }

    /** How many locks clients have had by leases. */
    int leasedLocks() {
        return leased.stream().mapToInt(LeasedClient::locks).sum();
    }
}
