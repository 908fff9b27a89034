package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RatisNodeTest {
    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES)
    void shutsDownEvenIfLogCannotBeClosed() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch never = new CountDownLatch(1);
        RatisNode.closeWithin(Duration.ofMillis(50), () -> {
            begun.countDown();
            Uninterruptibles.awaitUninterruptibly(never);
        });
        assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
        never.countDown();
    }
}
