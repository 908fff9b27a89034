package io.flomd.raft;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Collects the times that a simulated node receives from the other members after its election, and acts on the decision
 * of {@link ClockComparison}.
 */
public final class SimulatedClockCheck {
    public static final Duration TOLERANCE = Duration.ofSeconds(10);

    private final int members;
    private final Runnable lead;
    private final Runnable handOver;
    private final Map<String, Long> differences = new HashMap<>();
    private boolean isDecided;

    public SimulatedClockCheck(int members, Runnable lead, Runnable handOver) {
        this.members = members;
        this.lead = lead;
        this.handOver = handOver;
        decide(false);
    }

    /** Records how far another member's clock is ahead of this node's clock. */
    public void add(String member, long aheadMicros) {
        differences.put(member, aheadMicros);
        decide(differences.size() == members - 1);
    }

    /** Called when no more members will answer. */
    public void end() {
        decide(true);
    }

    private void decide(boolean isComplete) {
        ClockComparison.Decision decision = new ClockComparison(members, differences).decide(TOLERANCE, isComplete);
        if (!isDecided && decision != ClockComparison.Decision.WAIT) {
            isDecided = true;
            (decision == ClockComparison.Decision.LEAD ? lead : handOver).run();
        }
    }
}
