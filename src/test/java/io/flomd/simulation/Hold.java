package io.flomd.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** One grant in the {@link ClientSimulation}, judged by the rows of guarantees.md for a dead proxy and a revocation. */
final class Hold {
    private static final long SECOND = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;

    /** The next job starts within 8 seconds if the time to stop is 5 seconds. */
    private static final long HANDOVER_MICROS = 3 * SECOND;
    /** The time that the simulated network may need for a notice or a release. */
    private static final long MESSAGE_MICROS = 2 * SECOND;

    final String name;
    final long token;
    final ClientHost host;
    /** The evictions of all locks of the connection or lease. The holds of one session share this list. */
    final List<Eviction> ofSession;
    /** The evictions of this lock. It is the same list for a connection, which ends with any of its locks. */
    final List<Eviction> ofLock;

    private final long stopMicros;

    private long noticedMicros = NEVER;
    private long releasedMicros = NEVER;
    private boolean isFree;

    Hold(String name, long token, ClientHost host, Duration stopTime, List<Eviction> ofSession, boolean isLeased) {
        this.name = name;
        this.token = token;
        this.host = host;
        this.stopMicros = stopTime.toNanos() / 1_000;
        this.ofSession = ofSession;
        this.ofLock = isLeased ? new ArrayList<>() : ofSession;
    }

    /** Returns the default time to stop, or one that may be longer than the session timeout. */
    static Duration someStopTime(Random random) {
        return Duration.ofSeconds(random.nextBoolean() ? 5 : 1 + random.nextInt(40));
    }

    /**
     * Records that the holder has learned of its loss, and returns for how long its work continues. Most work takes all
     * the time that it may.
     *
     * @param nanosToStop the time after which the session can end for silence
     */
    long onLost(long nowMicros, long nanosToStop, Random random) {
        noticedMicros = Math.min(noticedMicros, nowMicros);
        long nanos = Math.max(0, Math.min(nanosToStop, stopMicros * 1_000) - 2_000);
        return random.nextInt(4) == 0 ? random.nextLong(nanos + 1) : nanos;
    }

    /** Records that the work has ended, so that it needs no news of a loss any more. */
    void onWorkEnded(long nowMicros) {
        noticedMicros = Math.min(noticedMicros, nowMicros);
    }

    /** Records the moment from which the server may pass the lock on. */
    void onReleased(long micros) {
        releasedMicros = Math.min(releasedMicros, micros);
    }

    void onFreed() {
        isFree = true;
    }

    boolean isFree() {
        return isFree;
    }

    boolean isRevoked() {
        return evictions().anyMatch(eviction -> eviction.isRevocation);
    }

    /** Whether a second fault has kept the loss from the holder, so that its time to stop may have begun too late. */
    boolean hasMissedLoss() {
        return evictions().anyMatch(eviction -> eviction.wasHiddenBy(noticedMicros));
    }

    /** Checks that the holder learns of an eviction in time, and that the lock passes on in time. */
    void observe(long nowMicros, ClientSimulation world) {
        if (isFree || (ofSession.isEmpty() && ofLock.isEmpty())) {
            return;
        }
        // A holder that has given its lock up earlier may have no connection on which it could say that it has stopped.
        evictions()
                .filter(one -> !one.isDisturbed() && one.startMicros <= noticedMicros)
                .forEach(eviction -> {
                    long dueMicros = nowMicros - world.logDelayMicros(eviction.startMicros);
                    long sinceMicros = dueMicros - eviction.atMicros;
                    if (noticedMicros == NEVER && sinceMicros > MESSAGE_MICROS) {
                        world.fail("the holder of " + name + " has not learned of its loss");
                    } else if (sinceMicros > stopMicros + HANDOVER_MICROS) {
                        world.requireFree(this, "after its time to stop");
                    } else if (eviction.isRevocation
                            && dueMicros - MESSAGE_MICROS > Math.max(eviction.atMicros, releasedMicros)) {
                        world.requireFree(this, "after its revoked holder has stopped");
                    }
                });
    }

    private Stream<Eviction> evictions() {
        return Stream.concat(ofSession.stream(), ofLock.stream());
    }
}
