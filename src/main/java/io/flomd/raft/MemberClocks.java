package io.flomd.raft;

import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.MemberIds;
import io.flomd.cluster.ReplicatedStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Daemon;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's clock with the clocks of the other members. The comparison runs periodically, and whenever this
 * node wins an election.
 *
 * <p>The lock table uses the leader's time, so a node with a wrong clock must not act as the leader. An elected node
 * therefore starts to lead only after {@link ClockComparison} has approved its clock; otherwise it transfers
 * leadership. For the same reason, a node's time jumps forward only after a majority has confirmed the new time.
 * Thread-safe.
 */
final class MemberClocks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberClocks.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** How long a comparison waits for members to respond before it decides without them. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration RETRY = Duration.ofMillis(500);

    private static final byte[] NOTHING = {};

    private final RatisNode node;
    private final NodeLinks links;
    private final ReplicatedStateMachine machine;
    private final Duration tolerance;
    private final Runnable lead;
    private Consumer<List<String>> transferLeadership = members -> {};
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task ->
            Daemon.newBuilder().setName("flom-member-clocks").setRunnable(task).build());

    private volatile ClockComparison last = ClockComparison.NONE;
    private boolean isClockWrong;
    private boolean isRetryScheduled;

    /**
     * @param machine provides the time that this node would use as the leader
     * @param tolerance how far a leader's clock may differ from the median of all members
     * @param lead makes this node start acting as the leader, if it has been elected and has not started yet
     */
    MemberClocks(RatisNode node, NodeLinks links, ReplicatedStateMachine machine, Duration tolerance, Runnable lead) {
        this.node = node;
        this.links = links;
        this.machine = machine;
        this.tolerance = tolerance;
        this.lead = lead;
    }

    /**
     * Starts the periodic comparisons.
     *
     * @param transferTo transfers leadership to the first of the given members that accepts it
     */
    @SuppressWarnings("FutureReturnValueIgnored") // failures are logged
    void start(Consumer<List<String>> transferTo) {
        transferLeadership = transferTo;
        thread.scheduleWithFixedDelay(this::compare, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    void onElected() {
        if (last.decide(tolerance, false) == ClockComparison.Decision.LEAD) {
            lead.run();
        } else {
            execute(this::compare);
        }
    }

    ClusterAdmin.Clock clock() {
        ClockComparison latest = last;
        return new ClusterAdmin.Clock(latest.aheadMicros(), latest.problem("this node", 0, tolerance));
    }

    /** Returns why the clock of the member with this id disqualifies it as the leader, or null if it does not. */
    @Nullable
    String problem(String member) {
        ClockComparison latest = last;
        Long difference = latest.differences().get(member);
        return difference == null ? null : latest.problem(MemberIds.nameOf(member), difference, tolerance);
    }

    private void compare() {
        try {
            RaftServer.Division current = node.division();
            if (current != null) {
                new Round(current).begin();
            }
        } catch (RuntimeException e) {
            LOG.warn("cannot compare the members' clocks", e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // failures are logged
    private void scheduleRetry() {
        if (!thread.isShutdown() && !isRetryScheduled) {
            isRetryScheduled = true;
            thread.schedule(
                    () -> {
                        isRetryScheduled = false;
                        compare();
                    },
                    RETRY.toMillis(),
                    TimeUnit.MILLISECONDS);
        }
    }

    private void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            // This node is shutting down.
        }
    }

    /**
     * Acts on the responses so far: reports a wrong clock and, if this node has been elected, either starts to lead or
     * transfers leadership.
     *
     * @param isComplete whether all members have responded or timed out
     * @param hasMajority whether more than half of the members have responded, counting this node
     */
    private void conclude(ClockComparison comparison, boolean isComplete, boolean hasMajority) {
        if (isComplete) {
            last = comparison;
            logIfClockStateChanged(comparison.problem("this node", 0, tolerance));
        }
        if (node.divisionIfLeader() == null) {
            return;
        }
        if (!hasMajority) {
            // Too few members have reported their time. A majority has just elected this node and must be reachable, so
            // wait for more responses, or ask again, instead of deciding without them.
            if (isComplete) {
                scheduleRetry();
            }
            return;
        }
        switch (comparison.decide(tolerance, isComplete)) {
            case LEAD -> lead.run();
            case WAIT -> {
                // The next response or timeout triggers another decision.
            }
            case TRANSFER_LEADERSHIP -> {
                transferLeadership.accept(comparison.successors(tolerance));
                // Check again soon, because the transfer fails if the other members have not caught up with the log.
                scheduleRetry();
            }
        }
    }

    private void logIfClockStateChanged(@Nullable String problem) {
        if (problem != null && !isClockWrong) {
            LOG.warn("{}", problem);
        } else if (problem == null && isClockWrong) {
            LOG.info("this node can be the leader again: its clock agrees with the other members");
        }
        isClockWrong = problem != null;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    /** One round of requests for the time of all other members. Used only on {@link #thread}. */
    private final class Round {
        private final List<RaftPeer> others = new ArrayList<>();
        private final Map<String, Long> differences = new HashMap<>();
        private final long startMicros = machine.nowMicros();
        private int finished;
        private int answered;

        Round(RaftServer.Division current) {
            others.addAll(current.getRaftConf().getCurrentPeers());
            others.removeIf(peer -> peer.getId().equals(current.getId()));
        }

        void begin() {
            if (others.isEmpty()) {
                evaluate();
            }
            for (RaftPeer other : others) {
                long sentMicros = machine.nowMicros();
                links.to(node.addresses().of(other))
                        .callAsync(NodeMessages.CLOCK, NOTHING, ANSWER_TIMEOUT)
                        .whenComplete((answer, failure) -> {
                            long midpointMicros = (sentMicros + machine.nowMicros()) / 2;
                            execute(() -> onResponse(other, answer, midpointMicros));
                        });
            }
        }

        private void onResponse(RaftPeer other, byte @Nullable [] answer, long midpointMicros) {
            finished++;
            if (answer != null) {
                answered++;
                differences.put(other.getId().toString(), Long.parseLong(Utf8.decode(answer)) - midpointMicros);
            }
            evaluate();
        }

        private void evaluate() {
            int members = others.size() + 1;
            ClockComparison comparison = new ClockComparison(members, differences);
            if (comparison.agreesWithMajority(tolerance)) {
                machine.confirmTime(startMicros);
            }
            conclude(comparison, finished == others.size(), 1 + answered > members / 2);
        }
    }
}
