package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.ClientToken;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.conformance.Rule;
import io.flomd.engine.LockEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RemovedTokenTest {
    private static final LockRequest JOB = LockRequest.of("/job").notWaiting();
    private static final LockRequest NEXT = LockRequest.of("/next").notWaiting();
    private static SecuredServer server;

    private final String old = UUID.randomUUID().toString();
    private final AtomicReference<String> current = new AtomicReference<>(old);

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = new SecuredServer(
                folder, "--flom.discovery.enabled=false", "--flom.cluster.data-directory=" + folder.resolve("data"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void addToken() throws IOException {
        server.setTokens(old, SecuredServer.TOKEN);
        await().atMost(SecuredServer.LIMIT).until(() -> server.status("GET", "/locks", old, "") == 403);
    }

    private void removeToken() throws IOException {
        server.setTokens(SecuredServer.TOKEN);
        await().atMost(SecuredServer.LIMIT).until(() -> server.status("GET", "/locks", old, "") == 401);
    }

    private static FlomClient client(boolean hasLease, Supplier<String> token) {
        return new FlomClient(ClientSettings.builder(server.address())
                .clientToken(new ClientToken(server.authority, token))
                .lease(hasLease ? Duration.ofMinutes(5) : null)
                .tryTimeout(SecuredServer.LIMIT)
                .build());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Rule("LK-384")
    void grantsNoNewLockButLetsHolderFinish(boolean hasLease) throws Exception {
        try (FlomClient client = client(hasLease, current::get);
                FlomClient other = client(false, () -> SecuredServer.TOKEN)) {
            HeldLock job = client.acquire(JOB);
            // Nobody presents the token again, so the server has to notice the removal by itself.
            server.setTokens(SecuredServer.TOKEN);
            await().atMost(SecuredServer.LIMIT)
                    .untilAsserted(
                            () -> assertThatThrownBy(() -> client.acquire(NEXT).release())
                                    .isNotInstanceOf(LockNotAcquiredException.class)
                                    .hasMessageContaining("the token has been removed"));

            assertThat(job.isHeld()).isTrue();
            assertThatThrownBy(() -> other.acquire(JOB)).isInstanceOf(LockNotAcquiredException.class);
            job.release();
            other.acquire(JOB.waitingAtMost(SecuredServer.LIMIT)).release();

            current.set(SecuredServer.TOKEN);
            await().atMost(SecuredServer.LIMIT)
                    .ignoreException(FlomException.class)
                    .untilAsserted(() -> client.acquire(NEXT).release());
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void failsNoCallDuringRotation(boolean hasLease, boolean isHolding) throws Exception {
        try (FlomClient client = client(hasLease, current::get)) {
            HeldLock job = client.acquire(JOB);
            current.set(SecuredServer.TOKEN);
            removeToken();
            if (!isHolding) {
                job.release();
            }

            assertThat(client.acquire(NEXT).isHeld()).isTrue();
            assertThat(job.isHeld()).isEqualTo(isHolding);
        }
    }

    @Test
    void letsHttpClientOnlyRenewAndRelease() throws Exception {
        String lease = "/api/v1/lease";
        assertThat(server.status("PUT", lease + "/locks/1", old, "ttl=5m&resource=/first"))
                .isEqualTo(200);
        removeToken();

        assertThat(server.status("PUT", lease + "/locks/2", old, "resource=/second"))
                .isEqualTo(401);
        assertThat(server.status("PUT", lease, old, "")).isEqualTo(200);
        assertThat(server.status("DELETE", lease + "/locks/1", old, "")).isEqualTo(200);
        assertThat(server.status("DELETE", lease, old, "")).isEqualTo(200);
        assertThat(server.status("POST", lease, old, "")).isEqualTo(401);
    }

    @Test
    void opensNoLeaseOnLockPort() throws IOException {
        removeToken();
        try (FlomClient client = client(true, current::get)) {
            assertThatThrownBy(() -> client.acquire(JOB)).hasMessageContaining("the token has been removed");
            assertThat(server.context.getBean(LockEngine.class).counts().leases())
                    .isZero();
        }
    }
}
