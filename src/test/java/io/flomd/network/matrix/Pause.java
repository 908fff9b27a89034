package io.flomd.network.matrix;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Waits where time is the input, or where the judge and not a timeout must report that something is overdue. */
final class Pause {
    private Pause() {}

    /** Waits until a time in epoch milliseconds. */
    static void until(long deadline) {
        poll(deadline, Duration.ofMillis(5), () -> false);
    }

    /** Waits until a time in epoch milliseconds, or until a condition holds. */
    static void until(long deadline, Callable<Boolean> condition) {
        poll(deadline, Duration.ofMillis(200), condition);
    }

    /** Waits for at most this many milliseconds for a condition that is cheap to check and should hold very soon. */
    static void briefly(long millis, Callable<Boolean> condition) {
        poll(System.currentTimeMillis() + millis, Duration.ofMillis(20), condition);
    }

    private static void poll(long deadline, Duration interval, Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(10))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(interval)
                .until(() -> condition.call() || System.currentTimeMillis() >= deadline);
    }
}
