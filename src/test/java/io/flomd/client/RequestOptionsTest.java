package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.SystemRequirements;
import io.flomd.wire.ReturnCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the options of a request take effect at the server, with and without a lease. */
@MostlyWaits
class RequestOptionsTest extends ClientFixture {
    private static final LockRequest DEPLOY = LockRequest.ofText("deploy");

    private CompletableFuture<HeldLock> queue(FlomClient client, LockRequest request, int waiting) {
        CompletableFuture<HeldLock> lock = client.acquireAsync(request);
        await().atMost(LIMIT).until(() -> waiters() == waiting);
        return lock;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void grantsHigherPriorityRequestFirst(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        HeldLock first = client.acquire(DEPLOY);
        List<String> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> nightly = queue(client, DEPLOY, 1).thenAccept(lock -> {
            order.add("nightly");
            lock.release();
        });
        CompletableFuture<Void> hotfix = queue(client, DEPLOY.withPriority(9), 2)
                .thenAccept(lock -> {
                    order.add("hotfix");
                    lock.release();
                });
        first.release();
        CompletableFuture.allOf(nightly, hotfix).get(60, TimeUnit.SECONDS);
        assertThat(order).containsExactly("hotfix", "nightly");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newRequestReplacesWaitingRequestWithSameGroupName(boolean hasLease) throws Exception {
        SystemRequirements.requireProc();
        FlomClient client = client(hasLease);
        HeldLock first = client.acquire(DEPLOY.withGroup("main"));
        CompletableFuture<HeldLock> second = queue(client, DEPLOY.withGroup("main"), 1);
        CompletableFuture<HeldLock> third =
                client(hasLease).acquireAsync(DEPLOY.withGroup("main").withReason("build 3"));
        assertThatThrownBy(() -> second.get(60, TimeUnit.SECONDS))
                .cause()
                .isInstanceOfSatisfying(
                        ReplacedException.class,
                        replaced -> assertThat(replaced.successor()).contains("@", "build 3"))
                .hasMessageContaining("replaced by a newer request of the same group at server 127.0.0.1:");
        first.release();
        third.get(60, TimeUnit.SECONDS).release();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acquiresElementsOfResourceSetByNameOrByQuantity(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        LockRequest device = LockRequest.of("red.green.blue");
        HeldLock green = client.acquire(device.withElement("green"));
        assertThat(green.elements()).containsExactly("green");
        assertThat(client.tryAcquire(device.withElement("green").notWaiting())).isEmpty();
        HeldLock others = client.acquire(device.withQuantity(2));
        assertThat(others.elements()).containsExactlyInAnyOrder("red", "blue");
        assertThat(others.element()).isEqualTo(others.elements().get(0));
        assertThatThrownBy(() -> client.acquire(device.withQuantity(4)))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining("it has fewer than 4 elements");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void showsLockReasonToOtherClients(boolean hasLease) throws Exception {
        client(hasLease).acquire(DEPLOY.withReason("hotfix of the invoice"));
        FlomClient other = client(hasLease);
        assertThat(other.holder(DEPLOY).orElseThrow()).contains("hotfix of the invoice");
        assertThatThrownBy(() -> other.acquire(DEPLOY.notWaiting())).hasMessageContaining("hotfix of the invoice");
    }

    /**
     * The original FLoM server exits if it reads more than 511 bytes. Before sending a longer request, the client
     * therefore checks which kind of server it is connected to.
     */
    @Test
    void explainsRefusalWhenOriginalServerDoesNotSupportOptions() throws Exception {
        for (String reason : List.of("hotfix", "\u7dca\u6025".repeat(100))) {
            try (ScriptedServer old = new ScriptedServer(
                            ScriptedServer.first(ReturnCode.INVALID_RESOURCE_NAME.code()), new ScriptedServer.Close());
                    FlomClient client =
                            new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", old.port())))) {
                assertThatThrownBy(() -> client.acquire(DEPLOY.withReason(reason)))
                        .isInstanceOf(LockNotAcquiredException.class)
                        .hasMessageContaining(
                                "its access rules deny this client the lock; if the server is too old for the options of this request, upgrade the server to flomd 1.3.0 or later");
                assertThat(old.received())
                        .hasSize(1)
                        .allSatisfy(message -> assertThat(message.getBytes(StandardCharsets.UTF_8))
                                .hasSizeLessThan(512));
            }
        }
    }

    @Test
    void holderNameStaysVisibleWhenLockReasonIsVeryLong() throws Exception {
        SystemRequirements.requireProc();
        client(false).acquire(DEPLOY.withReason("\u7dca\u6025".repeat(100)));
        assertThat(client(false).holder(DEPLOY).orElseThrow()).contains("@");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void warnsWhenClientsDisagreeOnSemaphoreSize(boolean hasLease) throws Exception {
        HeldLock five = client(hasLease).acquire(LockRequest.of("licences[5]"));
        assertThat(five.warning()).isNull();
        HeldLock four = client(hasLease).acquire(LockRequest.of("licences[4]"));
        assertThat(four.warning()).contains("'licences[5]' is also in use");
    }
}
