package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a waiting flom withdraws its request when it is terminated. Otherwise its lease would keep the request
 * queued.
 */
class CancelOnShutdownIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** The lease is much longer than the test, so its expiry cannot be what removes the request. */
    private static final String LEASE = "--lease=1h";

    @TempDir
    Path dir;

    private final TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 10));
    private final int port = server.address().getPort();

    @AfterEach
    void stop() {
        server.close();
    }

    private int waiters() {
        return server.view().resources().stream()
                .mapToInt(resource -> resource.waiters().size())
                .sum();
    }

    /** Waits until flom's request is queued, terminates flom, and checks that the request disappears. */
    private void assertThatItIsWithdrawn(Process flom) throws Exception {
        try {
            await().atMost(LIMIT).until(() -> waiters() == 1);
            flom.destroy();
            await().atMost(LIMIT).until(() -> waiters() == 0);
            assertThat(flom.waitFor()).isEqualTo(128 + 15);
        } finally {
            flom.destroyForcibly();
        }
    }

    private HeldLock hold(FlomClient holder) throws InterruptedException {
        return holder.acquire(LockRequest.of("foo"));
    }

    private FlomClient holder() {
        return new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", port)));
    }

    @Test
    void cancelsLockRequestWhenLauncherScriptIsTerminated() throws Exception {
        try (FlomClient holder = holder();
                HeldLock lock = hold(holder)) {
            assertThatItIsWithdrawn(
                    new FlomScript(dir, port).start("flom " + LEASE + " -r " + lock.resource() + " -- true"));
        }
    }

    @Test
    void cancelsLockRequestWhenJvmIsTerminated() throws Exception {
        try (FlomClient holder = holder();
                HeldLock lock = hold(holder)) {
            String[] words = {
                "-a",
                "127.0.0.1",
                "-p",
                Integer.toString(port),
                "-d",
                "0",
                "-r",
                lock.resource().text(),
                "--take=1h"
            };
            assertThatItIsWithdrawn(FlomProcess.start(dir, words).process());
        }
    }
}
