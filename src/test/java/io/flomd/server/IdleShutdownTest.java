package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class IdleShutdownTest {
    private static final long TIMEOUT_SECONDS = 60;

    private final CountDownLatch over = new CountDownLatch(1);
    private final AtomicReference<String> broken = new AtomicReference<>();

    @Test
    void shutsDownOnceWhenServerBecomesIdle() throws InterruptedException {
        AtomicInteger checks = new AtomicInteger();
        try (IdleShutdown shutdown =
                new IdleShutdown(() -> checks.incrementAndGet() == 3, over::countDown, this::onBroken)) {
            shutdown.after(1);
            assertThat(over.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(checks).hasValue(3);
        assertThat(broken).hasNullValue();
    }

    @Test
    void ignoresNewIdleTimeoutAfterShutdownHasBegun() throws InterruptedException {
        try (IdleShutdown shutdown = new IdleShutdown(() -> true, over::countDown, this::onBroken)) {
            shutdown.after(1);
            assertThat(over.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
            shutdown.after(1);
        }
        assertThat(broken).hasNullValue();
    }

    @Test
    void reportsFatalErrorWhenIdleCheckFails() throws InterruptedException {
        requireBroken(
                () -> {
                    throw new IllegalStateException("planted");
                },
                over::countDown);
    }

    @Test
    void reportsFatalErrorWhenShutdownFails() throws InterruptedException {
        requireBroken(() -> true, () -> {
            throw new IllegalStateException("planted");
        });
    }

    private void requireBroken(BooleanSupplier isIdle, Runnable end) throws InterruptedException {
        try (IdleShutdown shutdown = new IdleShutdown(isIdle, end, this::onBroken)) {
            shutdown.after(100);
            assertThat(over.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(broken).hasValue("the idle shutdown: planted");
    }

    private void onBroken(String where, Throwable cause) {
        broken.set(where + ": " + cause.getMessage());
        over.countDown();
    }
}
