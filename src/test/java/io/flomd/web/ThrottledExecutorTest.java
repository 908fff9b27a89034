package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThrottledExecutorTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "1000000, 4000000", "2500000, 10000000", "3600000000000, 10000000"})
    void pausesAfterEachTaskInProportionToHowLongItRan(long taskNanos, long pauseNanos) throws Exception {
        AtomicLong clock = new AtomicLong(123);
        ThrottledExecutor worker = new ThrottledExecutor("throttled", clock::get, clock::addAndGet);
        try {
            Future<Long> endOfFirst = worker.submit(() -> clock.addAndGet(taskNanos));
            Future<Long> startOfSecond = worker.submit(clock::get);

            assertThat(startOfSecond.get(1, TimeUnit.MINUTES) - endOfFirst.get())
                    .isEqualTo(pauseNanos);
        } finally {
            worker.shutdownNow();
        }
    }

    @Test
    void skipsPauseBetweenTasksOnceExecutorIsShutDown() throws Exception {
        List<Long> pauses = new CopyOnWriteArrayList<>();
        ThrottledExecutor worker = new ThrottledExecutor("throttled", () -> 0, pauses::add);

        worker.execute(worker::shutdown);

        assertThat(worker.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(pauses).isEmpty();
    }

    @Test
    void runsAllTasksOnOneNamedDaemonThread() throws Exception {
        ThrottledExecutor worker = new ThrottledExecutor("looking");
        try {
            Callable<Thread> who = Thread::currentThread;
            Thread first = worker.submit(who).get(1, TimeUnit.MINUTES);
            assertThat(first.getName()).isEqualTo("looking");
            assertThat(first.isDaemon()).isTrue();
            assertThat(worker.submit(who).get(1, TimeUnit.MINUTES)).isSameAs(first);
        } finally {
            worker.shutdownNow();
        }
        assertThat(worker.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }
}
