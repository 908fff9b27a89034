package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.resource.LockMode;
import io.flomd.testing.MostlyWaits;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that downgrades and upgrades are atomic, so that no other client gets the lock in between. */
@MostlyWaits
class UpgradeAndDowngradeTest extends ClientFixture {
    private static final LockRequest WRITE = LockRequest.ofText("/pkg");
    private static final LockRequest READ = WRITE.withMode(LockMode.PR);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void admitsReadersButNoWriterAfterDowngrade(boolean hasLease) throws Exception {
        HeldLock lock = client(hasLease).acquire(WRITE);
        long token = lock.token().orElseThrow();
        CompletableFuture<HeldLock> writer = client(false).acquireAsync(WRITE);
        await().atMost(LIMIT).until(() -> waiters() == 1);

        lock.downgrade(LockMode.PR);

        assertThat(lock.mode()).isEqualTo(LockMode.PR);
        assertThat(lock.token()).hasValue(token);
        client(false).acquire(READ.notWaiting()).release();
        assertThat(waiters()).isOne();
        lock.release();
        assertThat(writer).succeedsWithin(LIMIT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void downgradeLeavesSemaphoreUnchanged(boolean hasLease) throws Exception {
        HeldLock lock = client(hasLease).acquire(WRITE.and(LockRequest.of("a"), LockRequest.of("n[1]")));

        lock.downgrade(LockMode.CR);

        assertThat(lock.parts()).extracting(HeldLock::mode).containsExactly(LockMode.CR, LockMode.CR, LockMode.EX);
        client(false)
                .acquire(READ.and(LockRequest.of("a").withMode(LockMode.PW)).notWaiting());
        assertThatThrownBy(() -> lock.downgrade(LockMode.PR))
                .hasMessageEndingWith("is not weaker than the current mode CR");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesToDowngradeParentLockBelowModeOfItsChild(boolean hasLease) throws Exception {
        HeldLock parent = client(hasLease).acquire(WRITE);
        HeldLock child = client(hasLease).acquire(WRITE.under(parent));

        assertThatThrownBy(() -> parent.downgrade(LockMode.PR))
                .hasMessageContaining("does not cover the requests under");

        assertThat(parent.isHeld()).isTrue();
        child.downgrade(LockMode.PR);
        parent.downgrade(LockMode.PR);
        client(false).acquire(READ.notWaiting());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void upgradeIsGrantedWhenOtherReadersHaveReleased(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        HeldLock own = client.acquire(READ.ownedByThread());
        HeldLock other = client(false).acquire(READ);
        CompletableFuture<HeldLock> urgent = client(false).acquireAsync(WRITE.withPriority(9));
        await().atMost(LIMIT).until(() -> waiters() == 1);
        assertThat(client.tryAcquire(WRITE.ownedByThread().beside(own).notWaiting()))
                .isEmpty();
        CompletableFuture<Void> left = CompletableFuture.runAsync(() -> {
            await().atMost(LIMIT).until(() -> waiters() == 2);
            other.release();
        });

        HeldLock write = client.acquire(WRITE.ownedByThread().beside(own));

        left.join();
        assertThat(urgent).isNotDone();
        write.release();
        own.release();
        assertThat(urgent).succeedsWithin(LIMIT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesSecondOfTwoConcurrentUpgrades(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        HeldLock own = client.acquire(READ.ownedByThread());
        CompletableFuture<Void> earlier = CompletableFuture.runAsync(() -> {
            HeldLock read = client.acquireUninterruptibly(READ.ownedByThread());
            client.acquireUninterruptibly(WRITE.ownedByThread().beside(read));
        });
        await().atMost(LIMIT).until(() -> waiters() == 1);

        assertThatThrownBy(() -> client.acquire(WRITE.ownedByThread().beside(own)))
                .isInstanceOf(DeadlockException.class);

        own.release();
        assertThat(earlier).succeedsWithin(LIMIT);
    }

    @Test
    void refusesUpgradeOfLockOwnedByAnotherTask() throws Exception {
        HeldLock foreign = client(false).acquire(READ);

        assertThatThrownBy(() -> client(false).acquire(WRITE.ownedByThread().beside(foreign)))
                .hasMessageContaining("belongs to another task");
    }
}
