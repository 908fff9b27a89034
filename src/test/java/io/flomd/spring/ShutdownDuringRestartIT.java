package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.FlomApplication;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks that an application that shuts down during an orderly restart of its server delivers its releases. */
@Tag("slow")
class ShutdownDuringRestartIT {
    /** Far shorter than the grace time. */
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** Longer than the close timeout of the clients, and than the time that an interrupted job gets. */
    private static final Duration OUTAGE = Duration.ofSeconds(3);

    private static final LockRequest TASK = LockRequest.of("/task").waitingAtMost(LIMIT);

    private final int port = FreePorts.one();
    private ConfigurableApplicationContext server;

    @TempDir
    Path data;

    @BeforeEach
    void startServer() {
        server = SpringApplication.run(
                FlomApplication.class,
                "--server.port=0",
                "--flom.discovery.enabled=false",
                "--flom.daemon.unicast-port=" + port,
                "--flom.cluster.data-directory=" + data);
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    private FlomClient client(boolean hasLease) {
        return new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                .lease(hasLease ? Duration.ofSeconds(30) : null)
                .closeTimeout(Duration.ofMillis(100))
                .build());
    }

    private ApplicationContextRunner application(boolean hasLease, String shutdownTimeout) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(LifecycleAutoConfiguration.class))
                .withConfiguration(Starter.configurations())
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=" + shutdownTimeout)
                .withBean(FlomClient.class, () -> client(hasLease));
    }

    private CompletableFuture<Void> closeDuringOutage(ConfigurableApplicationContext application) {
        server.close();
        return CompletableFuture.runAsync(application::close, work -> new Thread(work).start());
    }

    private void assertStaysUntilReturn(CompletableFuture<Void> shutdown) throws InterruptedException {
        await().during(OUTAGE).atMost(LIMIT).until(() -> !shutdown.isDone());
        startServer();
        assertThat(shutdown).succeedsWithin(LIMIT);
        try (FlomClient successor = client(false)) {
            assertThat(successor.tryAcquire(TASK)).isPresent();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deliversReleaseWhenServerReturnsWithinShutdownTimeout(boolean hasLease) {
        application(hasLease, "3m").run(context -> {
            context.getBean(FlomClient.class).acquire(TASK);
            assertStaysUntilReturn(closeDuringOutage(context));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exitsAfterShutdownTimeoutWhenServerStaysAway(boolean hasLease) {
        application(hasLease, "1s").run(context -> {
            context.getBean(FlomClient.class).acquire(TASK);
            assertThat(closeDuringOutage(context)).succeedsWithin(LIMIT);
        });
    }

    @Test
    void exitsWithoutWaitingWhenItOnlyWaitedForALock() {
        application(true, "3m").run(context -> {
            try (FlomClient holder = client(true)) {
                holder.acquire(TASK);
                FlomClient own = context.getBean(FlomClient.class);
                CompletableFuture<?> waiting = own.acquireAsync(TASK);
                await().atMost(LIMIT).until(() -> own.leaseLeft().isPresent());
                assertThat(closeDuringOutage(context)).succeedsWithin(LIMIT);
                assertThat(waiting).failsWithin(LIMIT);
            }
        });
    }
}
