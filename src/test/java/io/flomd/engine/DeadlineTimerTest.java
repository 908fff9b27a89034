package io.flomd.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests when the timer calls the engine back. */
class DeadlineTimerTest {
    @Test
    void timerStillFiresAfterEarlierAttemptToSetItFailed() throws InterruptedException {
        AtomicBoolean fails = new AtomicBoolean(true);
        DeadlineTimer timer = new DeadlineTimer(() -> {
            if (fails.get()) {
                throw new IllegalStateException("planted");
            }
            return 1_000;
        });
        CountDownLatch due = new CountDownLatch(1);
        timer.start(due::countDown);
        try {
            assertThatThrownBy(() -> timer.set(500)).hasMessage("planted");
            fails.set(false);
            timer.set(900);
            assertThat(due.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            timer.close();
        }
    }

    @Test
    void keepsSoonestDeadlineWhenThreadsRace() throws InterruptedException {
        AtomicLong nowMicros = new AtomicLong();
        AtomicReference<DeadlineTimer> timer = new AtomicReference<>();
        Thread other = new Thread(() -> timer.get().set(3_600_000_000L));
        timer.set(new DeadlineTimer(() -> {
            if (other.getState() == Thread.State.NEW) {
                // Force a race: the other thread sees that no deadline is set yet, and then blocks until this thread
                // has set its earlier deadline.
                other.start();
                await().until(() -> other.getState() == Thread.State.BLOCKED);
            }
            return nowMicros.get();
        }));
        CountDownLatch due = new CountDownLatch(1);
        timer.get().start(due::countDown);
        try {
            timer.get().set(100_000);
            other.join();
            nowMicros.set(100_000);
            assertThat(due.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            timer.get().close();
        }
    }

    /**
     * Simulates the worst case, in which the engine's clock is slewing at its maximum rate and so runs faster than the
     * JDK's timers.
     */
    @Test
    void wakesUpOnTimeWhenClockRunsFast() {
        for (long left = 1; left < 10_000_000_000L; left = left * 3 + 1) {
            int naps = 0;
            long now = 0;
            while (now < left) {
                long nap = DeadlineTimer.waitMicros(left - now);
                now += nap + nap / SlewingClock.SLEW_PARTS;
                assertThat(now).isLessThanOrEqualTo(left + 100);
                naps++;
            }
            assertThat(naps).as("to %d", left).isLessThanOrEqualTo((int) (left / 1_000_000) + 8);
        }
    }

    @Test
    void doesNotFireEarlyWhenClockRunsSlow() throws InterruptedException {
        AtomicLong nowMicros = new AtomicLong();
        AtomicInteger looks = new AtomicInteger();
        // Simulates a very slow clock: each reading advances it by only a tenth of a millisecond.
        DeadlineTimer timer = new DeadlineTimer(() -> {
            looks.incrementAndGet();
            return nowMicros.getAndAdd(100);
        });
        CountDownLatch due = new CountDownLatch(1);
        AtomicLong calledMicros = new AtomicLong();
        timer.start(() -> {
            calledMicros.set(nowMicros.get());
            due.countDown();
        });
        try {
            timer.set(2_000);
            assertThat(due.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(calledMicros).hasValueGreaterThanOrEqualTo(2_000);
            assertThat(looks).hasValueGreaterThan(10);
        } finally {
            timer.close();
        }
    }
}
