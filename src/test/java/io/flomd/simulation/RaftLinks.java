package io.flomd.simulation;

import java.util.Random;

/**
 * The simulated network between nodes. Messages are delayed and reordered, and each direction of each link can be cut
 * separately.
 */
final class RaftLinks {
    private static final int USUAL_DELAY_MICROS = 1_000;
    private static final int RARE_DELAY_MICROS = 150_000;

    private final Random random;
    private final NodeTime[] times;
    private final boolean[][] cut;

    RaftLinks(Random random, NodeTime[] times) {
        this.random = random;
        this.times = times;
        this.cut = new boolean[times.length][times.length];
    }

    /** Delivers a message to another node after a random delay, unless the link is cut. */
    void send(int from, int to, Runnable arrival) {
        send(from, to, delay(), arrival);
    }

    /** Delivers a message to another node after the given delay, unless the link is cut. */
    void send(int from, int to, long delayMicros, Runnable arrival) {
        times[to].arrive(delayMicros, () -> {
            if (!cut[from][to]) {
                arrival.run();
            }
        });
    }

    long delay() {
        return 50 + random.nextInt(random.nextInt(100) == 0 ? RARE_DELAY_MICROS : USUAL_DELAY_MICROS);
    }

    void cut(int from, int to) {
        cut[from][to] = true;
    }

    void heal() {
        for (boolean[] row : cut) {
            java.util.Arrays.fill(row, false);
        }
    }
}
