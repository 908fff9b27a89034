package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.engine.LockEngine;
import io.flomd.observability.LockServiceHealth;
import io.flomd.server.FlomServer;
import io.flomd.table.WholeTable;
import io.flomd.table.model.LeaseKey;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("slow")
class PersistentServerTest {
    private static final LockRequest JOB = LockRequest.of("/job").notWaiting();

    @TempDir
    private Path directory;

    private ConfigurableApplicationContext start() {
        ConfigurableApplicationContext server =
                StartTest.start("--flom.discovery.enabled=false", "--flom.cluster.data-directory=" + directory);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> server.getBean(LockServiceHealth.class).status().isReady());
        return server;
    }

    private static FlomClient client(ConfigurableApplicationContext server) {
        return new FlomClient(ClientSettings.builder(new ServerAddress.Tcp(
                        "127.0.0.1", server.getBean(FlomServer.class).port()))
                .lease(Duration.ofMinutes(1))
                .build());
    }

    @Test
    void servesLeaseWhileDrainingAndRemembersItsKeepTimeAfterRestart() throws InterruptedException {
        try (ConfigurableApplicationContext server = start();
                FlomClient client = client(server)) {
            HeldLock lock = client.acquire(JOB);
            LockEngine engine = server.getBean(LockEngine.class);
            engine.drainLeases().join();
            assertThat(engine.isRefusedWhileDraining(new LeaseKey(1, 2), 0)).isTrue();
            lock.keepFor(Duration.ofMinutes(50));
            lock.release();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> engine.query(WholeTable::view)
                            .resources()
                            .get(0)
                            .holders()
                            .get(0)
                            .session()
                            .isKept());
        }
        try (ConfigurableApplicationContext server = start();
                FlomClient client = client(server)) {
            assertThat(client.tryAcquire(JOB)).isEmpty();
        }
    }
}
