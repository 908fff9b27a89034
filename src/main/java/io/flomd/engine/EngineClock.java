package io.flomd.engine;

import java.time.Instant;

/** Gives an engine its two times: wall-clock time for display and deadlines, and monotonic time for leases. */
@FunctionalInterface
public interface EngineClock {
    EngineClock WALL = () -> {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    };

    /** Microseconds since the epoch. */
    long nowMicros();

    /** Monotonic time, in microseconds since an arbitrary moment. */
    default long monotonicMicros() {
        return System.nanoTime() / 1_000;
    }

    /** The host's time of day, in milliseconds since the epoch. It jumps whenever the host's clock is set. */
    default long wallMillis() {
        return nowMicros() / 1_000;
    }
}
