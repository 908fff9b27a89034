package io.flomd.simulation;

import io.flomd.client.LockRequest;
import io.flomd.client.failover.PlayedHost;
import io.flomd.cluster.ClusterSettings;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.TableLimit;
import io.flomd.table.model.ViewQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the state machines of the Java client against real servers in virtual time: one persistent server, three nodes,
 * or three nodes behind a load balancer. Messages are lost, late and repeated, proxies die, connections are reset,
 * processes pause, servers restart, and an operator revokes locks.
 */
final class ClientSimulation implements LogWitness {
    private static final long SECOND = 1_000_000;
    private static final long BUSY_MICROS = 80 * SECOND;
    private static final long END_MICROS = 3_000 * SECOND;
    private static final LockLimits LIMITS = LockLimits.INITIAL.with(TableLimit.LEASES, 1_000);

    /** The time for a release. An attempt that is under way can take 10 seconds, and the network needs up to 2. */
    static final long DELIVERY_MICROS = 15 * SECOND;

    /** The time after which an engine has repeated what the log has dropped. */
    private static final long REPETITION_MICROS = 2_500_000;

    final List<SimulatedApplication.Outcome> outcomes = new ArrayList<>();

    private final Scheduler scheduler = new Scheduler();
    private final Random random;
    private final ClusterNode[] nodes;
    private final RaftNode[] logs;
    private final RaftDisk[] disks;
    private final RaftLinks links;
    private final boolean isBalanced;
    private final List<SimulatedApplication> applications = new ArrayList<>();

    private final List<PlainProcess> processes = new ArrayList<>();
    /** The locks that clients have received and the table has not freed, by their fencing tokens. */
    private final Map<Long, Hold> holds = new LinkedHashMap<>();

    private final Set<Long> freedTokens = new HashSet<>();
    private final List<Eviction> evictions = new ArrayList<>();
    /** What to record when a revocation takes effect, by its reason. */
    private final Map<String, Runnable> revocations = new HashMap<>();

    private int revocationsSoFar;
    /** The moments at which the simulated log has dropped something. */
    private final List<Long> drops = new ArrayList<>();
    /** Whether servers are only stopped in an orderly way, so that every release must arrive when they return. */
    boolean hasOnlyStops;
    /** Whether they also return in time, so that no job may notice. */
    boolean isOrdinaryDay;

    private final Set<Integer> stopping = new HashSet<>();
    private int faults;
    private boolean isOver;
    private @Nullable String violation;

    /** Which holders without a lease may lose their locks after a fault. */
    private enum Harm {
        NONE,
        ONE_HOST,
        ALL_HOSTS
    }

    private enum Fault {
        NETWORK_PAUSE(Harm.NONE),
        FROZEN_CLIENT(Harm.NONE),
        REVOCATION(Harm.NONE),
        CUT_OFF(Harm.ONE_HOST),
        STRANDED(Harm.ONE_HOST),
        LATE_ANSWERS(Harm.ONE_HOST),
        RESET(Harm.ONE_HOST),
        DEAD_PROXY(Harm.ONE_HOST),
        SLEEPING_HOST(Harm.ONE_HOST),
        FROZEN_NODE(Harm.ALL_HOSTS),
        KILLED_NODE(Harm.ALL_HOSTS),
        STOPPED_NODE(Harm.ALL_HOSTS),
        STOPPED_CLUSTER(Harm.ALL_HOSTS);

        final Harm harm;

        Fault(Harm harm) {
            this.harm = harm;
        }
    }

    ClientSimulation(Random random) {
        this.random = random;
        int size = random.nextInt(3) == 0 ? 3 : 1;
        isBalanced = size > 1 && random.nextBoolean();
        NodeTime[] times = new NodeTime[size];
        Arrays.setAll(times, node -> new NodeTime(scheduler, random));
        links = new RaftLinks(random, times);
        logs = new RaftNode[size];
        disks = new RaftDisk[size];
        nodes = new ClusterNode[size];
        ClusterTruth unused = new ClusterTruth(LIMITS, peer -> {});
        for (int node = 0; node < size; node++) {
            disks[node] = new RaftDisk();
            nodes[node] = new ClusterNode("n" + (node + 1), times[node], random, LIMITS, unused);
            nodes[node].checkInterval = Duration.ZERO;
            nodes[node].lossGrace = ClusterSettings.LOSS_GRACE;
            Map<ResourceName, Long> tokens = new HashMap<>();
            nodes[node].observer = (command, effects) -> onEffects(effects, tokens);
        }
    }

    ClientSimulation run() {
        IntStream.range(0, nodes.length).forEach(this::start);
        boolean isOnlySlow = random.nextInt(10) == 0;
        hasOnlyStops = !isOnlySlow && random.nextInt(3) == 0;
        isOrdinaryDay = hasOnlyStops && random.nextBoolean();
        for (int i = 0; i < 3; i++) {
            SimulatedApplication application =
                    new SimulatedApplication(scheduler, random, this, !isBalanced && random.nextBoolean());
            application.host.answerDelayMicros = isOnlySlow ? random.nextLong(9 * SECOND) : 0;
            applications.add(application);
            random.longs(2, 0, BUSY_MICROS)
                    .forEach(at -> application.host.time.arrive(at, () -> startProcess(application.host)));
            random.longs(3, 0, BUSY_MICROS).forEach(at -> application.host.time.arrive(at, application::startJob));
        }
        random.longs(isOnlySlow ? 0 : 1 + random.nextInt(8), 0, BUSY_MICROS)
                .forEach(at -> scheduler.after(at, () -> strike(someFault())));
        // The rows for these faults are judged in full only if no other fault is near, so they occur more often.
        random.longs(isOnlySlow || hasOnlyStops ? 0 : random.nextInt(4), 0, BUSY_MICROS)
                .forEach(at -> scheduler.after(
                        at, () -> strike(random.nextInt(4) == 0 ? Fault.DEAD_PROXY : Fault.REVOCATION)));
        observe();
        while (!isOver && violation == null) {
            scheduler.runNext();
        }
        if (violation != null) {
            throw new AssertionError(violation);
        }
        return this;
    }

    /** Records a violation. It is not thrown here, because an engine would catch it. */
    void fail(String what) {
        violation = violation == null ? "at " + scheduler.nowMicros() / 1_000 + " ms, " + what : violation;
    }

    List<String> addresses() {
        return isBalanced
                ? List.of("balancer")
                : Stream.of(nodes).map(node -> node.name).toList();
    }

    ClusterNode nodeAt(String address, int earlierConnections) {
        return nodes[
                isBalanced ? earlierConnections % nodes.length : addresses().indexOf(address)];
    }

    /**
     * Returns how long a working server must be reachable for a renewal. An attempt that is under way can take 3
     * seconds, and so can one at the dead node of a cluster. The simulated network needs up to 2 seconds.
     */
    long renewalMicros() {
        return (nodes.length == 1 ? 5 : 8) * SECOND;
    }

    boolean isWorkingOn(LockRequest request) {
        return applications.stream()
                .flatMap(application -> application.jobs.stream())
                .anyMatch(job -> job.isWorking() && job.request.resource().equals(request.resource()));
    }

    boolean isWorkingOn(String name) {
        return processes.stream().anyMatch(process -> process.isWorkingOn(name));
    }

    void onClosed(PlayedHost.Socket socket, long delayMicros) {
        processes.forEach(process -> process.onClosed(socket, delayMicros));
    }

    void onGranted(Hold hold) {
        if (freedTokens.contains(hold.token)) {
            hold.onFreed();
        } else {
            holds.put(hold.token, hold);
        }
    }

    /** Reports a lock that is overdue. A node that starts from a snapshot misses effects, so the tables decide. */
    void requireFree(Hold hold, String when) {
        boolean isTaken = Stream.of(nodes)
                .filter(ClusterNode::isReady)
                .flatMap(node -> node.engine().view(ViewQuery.all(1_000)).view().resources().stream())
                .flatMap(resource -> resource.holders().stream())
                .anyMatch(holder -> holder.token() == hold.token);
        if (isTaken) {
            fail(hold.name + " stays taken " + when);
        }
    }

    /** Begins to watch an eviction that the server notices after at most this delay. */
    Eviction evict(boolean isRevocation, ClientHost host, long delayMicros) {
        long now = scheduler.nowMicros();
        Eviction eviction = new Eviction(isRevocation, now, delayMicros, host, renewalMicros());
        evictions.add(eviction);
        return eviction;
    }

    /** Returns by how much the random drops of the log can have delayed a command of this moment, and its results. */
    long logDelayMicros(long sinceMicros) {
        return REPETITION_MICROS
                * drops.stream()
                        .filter(at -> at > sinceMicros - REPETITION_MICROS)
                        .count();
    }

    private void startProcess(ClientHost host) {
        PlainProcess process = new PlainProcess("/own" + processes.size(), host, scheduler, random, this);
        processes.add(process);
        process.session.connect();
    }

    private void start(int node) {
        logs[node] = new RaftNode(node, logs, nodes[node].time, links, random, this, disks[node], true);
        nodes[node].start(logs[node]);
    }

    private Fault someFault() {
        return hasOnlyStops
                ? (random.nextBoolean() ? Fault.STOPPED_NODE : Fault.STOPPED_CLUSTER)
                : Fault.values()[random.nextInt(Fault.values().length)];
    }

    private void strike(Fault fault) {
        SimulatedApplication victim = applications.get(random.nextInt(applications.size()));
        int node = random.nextInt(nodes.length);
        ClientHost host = victim.host;
        host.mayLoseConnections |= fault.harm == Harm.ONE_HOST;
        applications.forEach(one -> one.host.mayLoseConnections |= fault.harm == Harm.ALL_HOSTS);
        switch (fault) {
            case CUT_OFF -> fault(host::cutOff, host::heal);
            case STRANDED -> fault(host::strand, host::heal);
            case LATE_ANSWERS ->
                fault(() -> host.cutOffAfterLateAnswers(random.nextLong(20 * SECOND)), host::heal, 50 * SECOND);
            case NETWORK_PAUSE -> fault(() -> host.pause(3 * SECOND), () -> {}, 3 * SECOND);
            case RESET -> fault(host::resetOne, () -> {}, 0);
            case DEAD_PROXY -> fault(host.isDirect ? host::resetOne : host::killProxy, () -> {}, 0);
            case REVOCATION -> revoke(nodes[node]);
            case FROZEN_CLIENT, SLEEPING_HOST -> pause(victim, fault == Fault.SLEEPING_HOST);
            case FROZEN_NODE -> fault(nodes[node].time::freeze, nodes[node].time::thaw);
            case STOPPED_NODE -> stop(List.of(node));
            case STOPPED_CLUSTER ->
                stop(IntStream.range(0, nodes.length).boxed().toList());
            case KILLED_NODE -> {
                if (nodes[node].isRunning() && !stopping.contains(node)) {
                    fault(() -> kill(node), () -> start(node));
                }
            }
        }
    }

    /** Revokes one of the locks that this node lists, or the session of its holder. */
    private void revoke(ClusterNode node) {
        if (holds.isEmpty() || !node.isReady() || node.time.isFrozen()) {
            return;
        }
        Hold hold = List.copyOf(holds.values()).get(random.nextInt(holds.size()));
        boolean endsSession = random.nextBoolean();
        String reason = "revocation " + ++revocationsSoFar;
        revocations.put(reason, () -> (endsSession ? hold.ofSession : hold.ofLock).add(evict(true, hold.host, 0)));
        for (LockView.Resource resource :
                node.engine().view(ViewQuery.all(1_000)).view().resources()) {
            for (LockView.Holder holder : resource.holders()) {
                if (holder.token() != hold.token || holder.session().isKept()) {
                    continue;
                }
                if (endsSession) {
                    node.engine().revoke(holder.session(), reason);
                } else {
                    node.engine().revoke(holder.session(), holder.name(), holder.request(), reason);
                }
            }
        }
    }

    /** Stops nodes within a few seconds. Unless the day is ordinary, they may be killed or return too late. */
    private void stop(List<Integer> chosen) {
        if (hasOnlyStops && (faults > 0 || !Stream.of(nodes).allMatch(ClusterNode::isReady))) {
            return;
        }
        long spreadMicros = random.nextBoolean() ? 1 : 8 * SECOND;
        for (int node : chosen) {
            if (nodes[node].isRunning() && stopping.add(node)) {
                faults++;
                nodes[node].time.arrive(random.nextLong(spreadMicros), () -> stop(node));
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the node exits when the future completes
    private void stop(int node) {
        ClusterNode server = nodes[node];
        observeClients(false);
        if (!hasOnlyStops && random.nextInt(3) == 0) {
            server.time.after(random.nextInt(40_000), () -> leave(node, server::kill));
        }
        server.time.after(5 * SECOND, () -> leave(node, server::exit));
        if (random.nextBoolean()) {
            // A server with a drain timeout promises its leases first.
            server.engine().promiseLeases();
        }
        server.engine().drainLeases();
        server.engine().promise().thenRun(() -> server.time.after(1_000, () -> leave(node, server::exit)));
    }

    private void leave(int node, Runnable exit) {
        exit.run();
        logs[node].close();
        long graceMicros = ClusterNode.RESTART_GRACE.toNanos() / 1_000;
        if (!hasOnlyStops && random.nextInt(3) == 0) {
            // This client has heard the promise, but may be unable to return when the server does.
            ClientHost absent = applications.get(random.nextInt(applications.size())).host;
            scheduler.after(SECOND, () -> fault(absent::cutOff, absent::heal, random.nextLong(2 * graceMicros)));
        }
        scheduler.after(random.nextLong(isOrdinaryDay ? graceMicros / 2 : graceMicros * 3 / 2), () -> {
            // A promise must not depend on the wall clock.
            nodes[node].time.setWall(nodes.length == 1 ? random.nextLong(-3_600 * SECOND, 3_600 * SECOND) : 0);
            stopping.remove(node);
            start(node);
            if (!hasOnlyStops) {
                disturbReturn(applications.get(random.nextInt(applications.size())).host);
            }
            // Clients get time to return before the next stop of an ordinary day.
            scheduler.after(10 * SECOND, () -> faults--);
        });
    }

    /** A promise ends in several steps, between any two of which the network may fail. */
    private void disturbReturn(ClientHost host) {
        switch (random.nextInt(3)) {
            case 0 -> fault(() -> host.losesAnswers = true, () -> host.losesAnswers = false, 5 * SECOND);
            case 1 -> scheduler.after(random.nextLong(8 * SECOND), () -> fault(host::cutOff, host::heal));
            default -> {}
        }
    }

    private void pause(SimulatedApplication victim, boolean sleeps) {
        NodeTime time = victim.host.time;
        if (time.isFrozen()) {
            return;
        } else if (!sleeps) {
            fault(time::freeze, time::thaw);
        } else {
            long asleepMicros = time.wallMicros();
            fault(time::sleep, () -> {
                time.wake();
                long sleptNanos = (time.wallMicros() - asleepMicros) * 1_000;
                victim.session.wake(sleptNanos);
                processes.stream().filter(one -> one.host == victim.host).forEach(one -> one.session.wake(sleptNanos));
                time.thaw();
            });
        }
    }

    private void kill(int node) {
        nodes[node].kill();
        logs[node].close();
    }

    private void fault(Runnable begin, Runnable end) {
        fault(begin, end, random.nextLong((random.nextBoolean() ? 10 : 70) * SECOND));
    }

    private void fault(Runnable begin, Runnable end, long micros) {
        faults++;
        begin.run();
        observeClients(false);
        scheduler.after(micros, () -> {
            faults--;
            observeClients(false);
            end.run();
        });
    }

    private void observeClients(boolean isServed) {
        applications.forEach(application -> application.observe(isServed));
        processes.forEach(process -> process.observe(isServed));
        long now = scheduler.nowMicros();
        boolean areNodesHealthy =
                stopping.isEmpty() && Stream.of(nodes).allMatch(node -> node.isReady() && !node.time.isFrozen());
        for (SimulatedApplication application : applications) {
            ClientHost host = application.host;
            host.disturbedMicros =
                    areNodesHealthy && host.isHealthy() && !host.isStranded() ? host.disturbedMicros : now;
        }
        evictions.forEach(eviction -> eviction.observe(now));
        holds.values().forEach(hold -> hold.observe(now, this));
    }

    private void observe() {
        Stream.of(nodes).forEach(ClusterNode::check);
        long ready = Stream.of(nodes)
                .filter(node -> node.isReady() && !node.time.isFrozen())
                .count();
        observeClients(ready > nodes.length / 2);
        applications.forEach(application -> application.host.checkKeepalive());
        isOver = scheduler.nowMicros() > BUSY_MICROS && faults == 0 && isEverythingReleased();
        if (scheduler.nowMicros() > END_MICROS) {
            fail("a request or a lease has not ended: "
                    + applications.stream().map(one -> one.jobs).toList() + processes);
        }
        scheduler.after(SECOND / 4, this::observe);
    }

    private boolean isEverythingReleased() {
        return processes.stream().allMatch(PlainProcess::isOver)
                && applications.stream().allMatch(one -> one.jobs.isEmpty() && one.session.isAtRest())
                && Stream.of(nodes)
                        .allMatch(node -> node.isReady()
                                && node.engine().counts().leases() == 0
                                && node.engine().counts().holders(ResourceType.HIERARCHICAL, LockMode.EX) == 0
                                && node.engine().query(LockTable::absence).sessions() == 0);
    }

    /** @param tokens the latest grant of each lock on the node that reports the effects */
    private void onEffects(List<LockEffect> effects, Map<ResourceName, Long> tokens) {
        effects.forEach(this::recordRevocation);
        for (LockEffect effect : effects) {
            if (effect instanceof LockEffect.Granted granted) {
                tokens.put(granted.resource(), granted.token());
            } else if (effect instanceof LockEffect.Released released && tokens.containsKey(released.resource())) {
                onFreed(tokens.get(released.resource()));
            } else if (effect instanceof LockEffect.SessionEnded ended
                    && ended.session().isLease()) {
                applications.forEach(application -> application.onSessionEnded(ended.session()));
            }
        }
    }

    private void recordRevocation(LockEffect effect) {
        String reason = effect instanceof LockEffect.Revoked revoked
                ? revoked.reason()
                : effect instanceof LockEffect.SessionEnded ended ? ended.reason() : null;
        Runnable record = revocations.remove(reason);
        if (record != null) {
            record.run();
        }
    }

    private void onFreed(long token) {
        freedTokens.add(token);
        Hold hold = holds.remove(token);
        if (hold != null) {
            hold.onFreed();
            processes.forEach(process -> process.onFreed(hold));
            applications.forEach(application -> application.onFreed(hold));
        }
    }

    @Override
    public void onDropped() {
        drops.add(scheduler.nowMicros());
    }

    @Override
    public void onCommitted(long index, long term, byte[] entry) {}

    @Override
    public void onApplied(int node, long index) {}
}
