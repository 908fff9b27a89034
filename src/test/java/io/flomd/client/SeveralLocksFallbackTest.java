package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.resource.LockMode;
import io.flomd.testing.MostlyWaits;
import io.flomd.wire.FlomMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Checks the fallback for the original FLoM daemon, which cannot grant several locks atomically. The client must
 * acquire the locks one at a time or refuse the request.
 */
@MostlyWaits
class SeveralLocksFallbackTest extends ClientFixture {
    private static final LockRequest A = LockRequest.ofText("a");
    private static final LockRequest B = LockRequest.ofText("b");

    @AutoClose
    private final RequestRewriter daemon;

    SeveralLocksFallbackTest() throws IOException {
        daemon = new RequestRewriter(server.address(), SeveralLocksFallbackTest::asFlomReadsIt);
    }

    /** FLoM ignores unknown attributes. A request with options or a lease has a name that FLoM refuses. */
    private static FlomMessage.LockRequest asFlomReadsIt(FlomMessage.LockRequest request) {
        return new FlomMessage.LockRequest(
                request.peerId(),
                request.options() == null && request.lease() == null ? request.name() : RequestRewriter.INVALID_NAME,
                request.mode(),
                request.mayWait(),
                request.quantity(),
                request.mayCreate(),
                request.lifespanMillis(),
                false);
    }

    @Override
    ClientSettings.Builder settings() {
        return ClientSettings.builder(daemon.address());
    }

    @Test
    void acquiresAndReleasesAllLocks() throws Exception {
        try (HeldLock lock = client(false).acquire(B.and(A, LockRequest.of("red.green")))) {
            assertThat(held()).containsExactlyInAnyOrder("a", "b", "red.green");
            assertThat(lock.elements()).containsExactly("red");
            assertThat(lock.token()).isEmpty();
        }
        await().atMost(LIMIT).until(() -> held().isEmpty());
    }

    @Test
    void holdsNoLockIfOneIsBusy() throws Exception {
        client(false).acquire(B);

        assertThat(client(false).tryAcquire(A.and(B).notWaiting())).isEmpty();
        assertThat(client(false).tryAcquire(A.and(B).waitingAtMost(Duration.ofMillis(300))))
                .isEmpty();

        await().atMost(LIMIT).untilAsserted(() -> assertThat(held()).containsExactly("b"));
    }

    @Test
    void acquiresTheLocksInTheOrderOfTheirNames() throws Exception {
        HeldLock busy = client(false).acquire(B);
        CompletableFuture<HeldLock> both = client(false).acquireAsync(B.and(A));
        await().atMost(LIMIT).until(() -> waiters() == 1);
        assertThat(held()).containsExactlyInAnyOrder("a", "b");

        busy.release();

        assertThat(both.get(60, TimeUnit.SECONDS).isHeld()).isTrue();
    }

    @Test
    void losesTheWholeRequestWithOneLock() throws Exception {
        HeldLock both = client(false).acquire(A.and(B));

        revoke(A);

        await().atMost(LIMIT).until(() -> !both.isHeld());
        assertThat(held()).containsExactly("b");
        assertThatThrownBy(both::release).isInstanceOf(LockLostException.class);
    }

    @Test
    void refusesSeveralLocksInAGroup() {
        assertThatThrownBy(() -> client(false).tryAcquire(A.and(B).withGroup("main")))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining("upgrade the server to flomd 1.3.0 or later")
                .hasMessageEndingWith("in a group");
        assertThat(held()).isEmpty();
    }

    @Test
    void ignoresAnOptionalParentOnlyIfTheLockIsFree() throws Exception {
        String key = UUID.randomUUID().toString();
        client(false).acquire(A);

        assertThat(client(false).acquire(B.underKeyIfHeld(key)).isHeld()).isTrue();
        assertThatThrownBy(() -> client(false).acquire(A.underKeyIfHeld(key)))
                .hasMessageEndingWith("under another lock");
    }

    @Test
    void keepsLockExclusiveInsteadOfDowngradingIt() throws Exception {
        HeldLock lock = client(false).acquire(A);

        assertThatThrownBy(() -> lock.downgrade(LockMode.PR)).hasMessageContaining("cannot downgrade the lock");

        assertThat(lock.mode()).isEqualTo(LockMode.EX);
        assertThat(client(false).tryAcquire(A.withMode(LockMode.PR).notWaiting()))
                .isEmpty();
    }
}
