package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

class HandshakeTasksTest {
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private final HandshakeTasks tasks = new HandshakeTasks(waiting::add, Runnable::run);

    @Test
    void serverProcessingTimeDoesNotCountTowardsHandshakeTimeout() {
        await().until(() -> tasks.clientMillis() >= 20);
        tasks.execute(() -> assertThat(tasks.clientMillis()).isZero());
        tasks.execute(() -> {});
        long begin = System.nanoTime();
        await().until(() -> System.nanoTime() - begin > 20_000_000);
        assertThat(tasks.clientMillis()).isZero();
        waiting.remove().run();
        assertThat(tasks.clientMillis()).as("one is left").isZero();
        waiting.remove().run();
        await().until(() -> tasks.clientMillis() > 0);
    }
}
