package io.flomd.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The clocks and timers of one simulated host. Its clocks drift, and its wall clock can be set. While its process is
 * frozen, timers and incoming events are deferred until it thaws. While the host is suspended, its monotonic clock
 * stops as well.
 */
final class NodeTime {
    private static final long START_MICROS = 1_700_000_000_000_000L;
    private static final int MAX_ERROR_PER_MILLE = 10;

    private final Scheduler scheduler;
    private final Random random;
    /** The clock drift, in microseconds per second. */
    private final long fastMicros;

    private final List<Runnable> heldTimers = new ArrayList<>();
    private final List<Runnable> heldArrivals = new ArrayList<>();
    private long wallErrorMicros;
    private long life;
    private boolean frozen;
    /** The total time for which the host has been suspended. */
    private long sleptMicros;
    /** When the current suspend began, or -1 if the host is awake. */
    private long asleepMicros = -1;
    /** When the last suspend ended. */
    private long wokenMicros = Long.MIN_VALUE / 2;

    private long thawedMicros = Long.MIN_VALUE / 2;

    NodeTime(Scheduler scheduler, Random random) {
        this.scheduler = scheduler;
        this.random = random;
        this.fastMicros = (random.nextInt(2 * MAX_ERROR_PER_MILLE + 1) - MAX_ERROR_PER_MILLE) * 1_000L;
    }

    long monotonicNanos() {
        return monotonicMicros() * 1_000;
    }

    private long monotonicMicros() {
        return paced((asleepMicros < 0 ? scheduler.nowMicros() : asleepMicros) - sleptMicros);
    }

    private long paced(long micros) {
        return micros + micros * fastMicros / 1_000_000;
    }

    long wallMicros() {
        return START_MICROS + paced(scheduler.nowMicros()) + wallErrorMicros;
    }

    void setWall(long errorMicros) {
        wallErrorMicros = errorMicros;
    }

    /** Runs an action after a delay that is measured by this host's clock, unless the process is killed first. */
    void after(long delayMicros, Runnable action) {
        long micros = delayMicros - delayMicros * fastMicros / 1_000_000;
        long dueMicros = scheduler.nowMicros() + micros - sleptMicros;
        plan(micros, () -> runTimer(dueMicros, action), heldTimers);
    }

    /** @param dueMicros when the timer is due, not counting the time for which the host was suspended */
    private void runTimer(long dueMicros, Runnable action) {
        long leftMicros = dueMicros - (scheduler.nowMicros() - sleptMicros);
        if (leftMicros > 0) {
            plan(leftMicros, () -> runTimer(dueMicros, action), heldTimers);
        } else {
            action.run();
        }
    }

    /** Delivers an external event, such as a message, after a delay. */
    void arrive(long delayMicros, Runnable action) {
        plan(delayMicros, action, heldArrivals);
    }

    private void plan(long delayMicros, Runnable action, List<Runnable> held) {
        long itsLife = life;
        scheduler.after(delayMicros, () -> {
            if (itsLife != life) {
                return;
            }
            if (frozen) {
                held.add(action);
            } else {
                action.run();
            }
        });
    }

    /** Discards all timers and events of the current process, and starts a new process. */
    void restart() {
        life++;
        wake();
        frozen = false;
        heldTimers.clear();
        heldArrivals.clear();
    }

    void freeze() {
        frozen = true;
    }

    /** Suspends the whole host, which also stops its monotonic clock. */
    void sleep() {
        freeze();
        if (asleepMicros < 0) {
            asleepMicros = scheduler.nowMicros();
        }
    }

    /** Lets the monotonic clock run again, while the process stays frozen. */
    void wake() {
        if (asleepMicros >= 0) {
            wokenMicros = scheduler.nowMicros();
            sleptMicros += wokenMicros - asleepMicros;
            asleepMicros = -1;
        }
    }

    /** Resumes the process. Whether deferred timers or deferred events run first is chosen at random. */
    void thaw() {
        if (frozen) {
            wake();
            frozen = false;
            thawedMicros = scheduler.nowMicros();
            boolean timersFirst = random.nextBoolean();
            List<Runnable> held = new ArrayList<>(timersFirst ? heldTimers : heldArrivals);
            held.addAll(timersFirst ? heldArrivals : heldTimers);
            heldTimers.clear();
            heldArrivals.clear();
            held.forEach(Runnable::run);
        }
    }

    /** Whether the host resumed from a suspend within the last {@code micros} microseconds. */
    boolean hasSleptWithin(long micros) {
        return scheduler.nowMicros() - wokenMicros < micros;
    }

    boolean isAsleep() {
        return asleepMicros >= 0;
    }

    boolean isFrozen() {
        return frozen;
    }

    /** Whether the process is frozen, or thawed so recently that it may not have noticed the pause yet. */
    boolean isOrWasJustFrozen() {
        return frozen || scheduler.nowMicros() - thawedMicros < 200_000;
    }
}
