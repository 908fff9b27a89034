package io.flomd.testing;

import io.flomd.engine.EngineClock;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A clock that follows real time unless a test pauses it. While it is paused, no lease and no lock expires, however
 * long a busy machine takes for a step of the test. Thread-safe.
 */
public final class PausableClock implements EngineClock {
    private final Reading wall = new Reading(WALL::nowMicros);
    private final Reading monotonic = new Reading(WALL::monotonicMicros);
    private boolean isPaused;

    private final class Reading {
        private final LongSupplier real;
        private long pausedAtMicros;
        private long offsetMicros;

        Reading(LongSupplier real) {
            this.real = real;
        }

        long micros() {
            return (isPaused ? pausedAtMicros : real.getAsLong()) + offsetMicros;
        }

        void pause() {
            pausedAtMicros = real.getAsLong();
        }

        void resume() {
            offsetMicros -= real.getAsLong() - pausedAtMicros;
        }
    }

    /** Steps of a test, which may throw a checked exception. */
    @FunctionalInterface
    public interface Steps<E extends Exception> {
        void run() throws E;
    }

    /** Pauses the clock during the steps. It then continues from the time at which it stands. */
    public <E extends Exception> void whilePaused(Steps<E> steps) throws E {
        pause();
        try {
            steps.run();
        } finally {
            resume();
        }
    }

    public synchronized void advance(Duration time) {
        wall.offsetMicros += time.toNanos() / 1_000;
        monotonic.offsetMicros += time.toNanos() / 1_000;
    }

    @Override
    public synchronized long nowMicros() {
        return wall.micros();
    }

    @Override
    public synchronized long monotonicMicros() {
        return monotonic.micros();
    }

    private synchronized void pause() {
        wall.pause();
        monotonic.pause();
        isPaused = true;
    }

    private synchronized void resume() {
        wall.resume();
        monotonic.resume();
        isPaused = false;
    }
}
