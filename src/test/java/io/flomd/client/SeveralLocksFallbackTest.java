package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.access.AccessRules;
import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.table.LockTable;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the fallback for servers that cannot grant several locks atomically (table level below 4). The client must
 * acquire the locks one at a time or refuse the request.
 */
@MostlyWaits
class SeveralLocksFallbackTest extends SeveralLocksContract {
    SeveralLocksFallbackTest() {
        super(new TestServer(LockTable.LEVEL_3, LIMITS, AccessRules.of(List.of()), (command, effects) -> {}));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reacquiresFirstLockIfItIsRevokedWhileWaitingForTheSecond(boolean hasLease) throws Exception {
        HeldLock busy = client(false).acquire(B);
        CompletableFuture<HeldLock> both = client(hasLease).acquireAsync(A.and(B));
        await().atMost(LIMIT).until(() -> waiters() == 1);
        revoke(A);
        await().atMost(LIMIT).until(() -> !held().contains("a") && waiters() == 1);
        busy.release();
        HeldLock lock = both.get(60, TimeUnit.SECONDS);
        assertThat(lock.isHeld()).isTrue();
        assertThat(held()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void refusesAdvancedMultiLockOptionsWhenServerIsTooOld() throws Exception {
        FlomClient client = client(true);
        HeldLock parent = client.acquire(LockRequest.ofText("/prod"));
        Map<String, LockRequest> unsafe = Map.of(
                "with a maximum hold time", A.and(B).holdFor(Duration.ofMinutes(1)),
                "that are kept", A.and(B).keepFor(Duration.ofMinutes(1)),
                "in a group", A.and(B).withGroup("main"),
                "under another lock", LockRequest.ofText("/prod/db").under(parent));

        unsafe.forEach((option, request) -> {
            assertThatThrownBy(() -> client.tryAcquire(request))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining("runs FLoM or an earlier release")
                    .hasMessageEndingWith(option);
            assertThat(client.acquireAsync(request))
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withMessageContaining(option);
        });
        assertThat(held()).containsExactly("/prod");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void throwsDeadlockExceptionWhenReaderRequestsWriteLockFromOldServer(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        HeldLock read = client.acquire(A.withMode(LockMode.PR).ownedByThread());

        assertThatThrownBy(() -> client.acquire(A.ownedByThread().beside(read))).isInstanceOf(DeadlockException.class);
        client.acquire(B.ownedByThread().beside(read)).release();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsLockExclusiveWhenServerDoesNotSupportDowngrade(boolean hasLease) throws Exception {
        HeldLock lock = client(hasLease).acquire(A);

        assertThatThrownBy(() -> lock.downgrade(LockMode.PR)).hasMessageContaining("cannot downgrade the lock");

        assertThat(lock.mode()).isEqualTo(LockMode.EX);
        assertThat(lock.isHeld()).isTrue();
        assertThat(client(false).tryAcquire(A.withMode(LockMode.PR).notWaiting()))
                .isEmpty();
        lock.release();
        await().atMost(LIMIT).until(() -> held().isEmpty());
    }

    @Test
    void refusesChildLockWhenServerDoesNotSupportChildLocks() throws Exception {
        FlomClient owner = client(true);
        owner.acquire(A);
        String key = owner.key().orElseThrow();

        client(false).acquire(B.underKeyIfHeld(key));

        assertThatThrownBy(() -> client(false).acquire(A.underKeyIfHeld(key)))
                .hasMessageEndingWith("under another lock");
    }

    @Test
    void cannotShortenLeaseOnOlderServerVersion() throws Exception {
        FlomClient client = client(true);
        client.acquire(A);
        String key = client.leave(Duration.ofHours(1));

        assertThatThrownBy(() -> client(false).extend(key, Duration.ofMinutes(1)))
                .hasMessageContaining("cannot shorten the time")
                .hasMessageContaining("3600000 ms");
    }
}
