package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ThrottledExecutorTest {
    @Test
    void restsLongerThanItWorksButNeverForLong() {
        assertThat(ThrottledExecutor.pauseNanos(0)).isZero();
        assertThat(ThrottledExecutor.pauseNanos(1_000_000)).isEqualTo(4_000_000);
        assertThat(ThrottledExecutor.pauseNanos(2_500_000)).isEqualTo(10_000_000);
        assertThat(ThrottledExecutor.pauseNanos(3_600_000_000_000L)).isEqualTo(10_000_000);
    }

    @Test
    void doesOneThingAfterTheOtherOnItsThread() throws Exception {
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
