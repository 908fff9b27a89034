package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.access.AccessRules;
import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests child locks, which are requested with {@link LockRequest#under}. */
@MostlyWaits
class ChildLocksTest extends ClientFixture {
    private static final LockRequest PROD = LockRequest.ofText("/prod");
    private static final LockRequest DB = LockRequest.ofText("/prod/db");

    ChildLocksTest() {
        super(new TestServer(
                LIMITS, AccessRules.of(List.of("deny what=replace resource=/prod/secret")), (command, effects) -> {}));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesChildLockStrongerThanItsParent(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        HeldLock reader = client.acquire(PROD.withMode(LockMode.PR));
        HeldLock unit = client.acquire(LockRequest.of("n[5]"));

        assertNotCovered(client, DB.under(reader), "has mode PR, which does not cover mode EX");
        assertNotCovered(
                client,
                LockRequest.of("n[5]").withQuantity(2).under(unit),
                "quantity 1, which does not cover quantity 2");
        client.acquire(DB.withMode(LockMode.PR).under(reader)).release();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesChildLockAfterParentIsReleased(boolean hasLease) throws Exception {
        HeldLock old = client(hasLease).acquire(PROD);
        old.release();
        client(hasLease).acquire(PROD);

        assertNotCovered(client(hasLease), DB.under(old), "the token does not hold '/prod/db'");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void childLockBlocksOtherClientsEvenAfterParentIsReleased(boolean hasLease) throws Exception {
        HeldLock parent = client(true).acquire(PROD);
        HeldLock child = client(hasLease).acquire(DB.under(parent));
        CompletableFuture<HeldLock> sibling = client(hasLease).acquireAsync(DB.under(parent));
        CompletableFuture<HeldLock> next = client(false).acquireAsync(DB);
        await().atMost(LIMIT).until(() -> waiters() == 2);

        parent.release();

        await().atMost(LIMIT).until(() -> child.loss() != null);
        assertThat(sibling).failsWithin(LIMIT).withThrowableThat().withMessageContaining("has ended");
        assertThat(waiters()).isOne();
        assertThatThrownBy(child::release)
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("the lock on '/prod' under which it runs has ended");
        assertThat(next.get(60, TimeUnit.SECONDS).token().orElseThrow())
                .isGreaterThan(child.token().orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void revokesChildLockImmediatelyWhenParentLockIsRevoked(boolean hasLease) throws Exception {
        HeldLock child = client(hasLease).acquire(DB.under(client(true).acquire(PROD)));

        revoke(PROD);

        client(false).acquire(DB);
        await().atMost(LIMIT).until(() -> child.loss() != null);
        assertThatThrownBy(child::release).hasMessageEndingWith("a test says so");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void childLockReportsTheResourceNameThatTheCallerRequested(boolean hasLease) throws Exception {
        LockRequest devices = LockRequest.of("red.green.blue");
        HeldLock green = client(true).acquire(devices.withElement("green"));
        HeldLock parent = client(true).acquire(PROD);
        FlomClient client = client(hasLease);

        HeldLock child = client.acquire(devices.under(green));

        assertThat(child.resource()).isEqualTo(devices.resource());
        assertThat(child.element()).isEqualTo("green");
        client.acquire(DB.under(parent)).release();
        assertThatThrownBy(() -> client.acquire(
                        LockRequest.ofText("/prod/secret").withGroup("main").under(parent)))
                .hasMessageContaining("an access rule denies it");
    }

    /**
     * The server stores a child lock under the internal name PARENT~TOKEN/CHILD. A request for that name must not
     * bypass the child lock.
     */
    @Test
    void childLockConflictsWithSameLockRequestedByItsInternalName() throws Exception {
        HeldLock parent = client(true).acquire(PROD);
        LockRequest filed = LockRequest.ofText("/prod~" + parent.token().orElseThrow() + "/db");

        try (HeldLock direct = client(false).acquire(filed)) {
            assertThat(direct.isHeld()).isTrue();
            assertThat(client(false).tryAcquire(DB.under(parent).notWaiting())).isEmpty();
        }
        client(false).acquire(DB.under(parent));
        assertThat(client(false).tryAcquire(filed.notWaiting())).isEmpty();
    }

    @Test
    void keepsChildLockForItsKeepTimeAfterParentIsReleased() throws Exception {
        FlomClient client = client(true);
        HeldLock parent = client.acquire(PROD);
        client.acquire(DB.under(parent).keepFor(Duration.ofHours(1))).release();

        parent.release();

        await().atMost(LIMIT).untilAsserted(() -> assertThat(held()).containsExactly("/prod/db"));
    }

    @Test
    void refusesDuplicateChildLock() throws Exception {
        FlomClient client = client(true);
        HeldLock both = client.acquire(PROD.and(LockRequest.ofText("/stage")));
        client.acquire(DB.under(both).withReason("first"));

        assertThat(client.tryAcquire(DB.under(both.parts().get(0)).notWaiting()))
                .isEmpty();
        assertThat(client.holder(DB.under(both))).get().asString().endsWith("(first)");
    }

    @Test
    void allowsPathOutsideParentLockOnlyIfParentIsOptional() throws Exception {
        FlomClient owner = client(true);
        owner.acquire(PROD);
        String key = owner.key().orElseThrow();
        LockRequest both = DB.and(LockRequest.ofText("/other"));

        assertNotCovered(client(false), both.underKey(key), "the key does not hold '/other'");
        client(false).acquire(both.underKeyIfHeld(key));

        assertThat(held()).contains("/other");
        assertThat(both.underKey(key).toString()).doesNotContain(key);
        assertThatThrownBy(() -> DB.underKey("short")).hasMessageEndingWith("this one has 5 characters");
    }

    private static void assertNotCovered(FlomClient client, LockRequest request, String why) {
        assertThatExceptionOfType(LockNotAcquiredException.class)
                .isThrownBy(() -> client.tryAcquire(request))
                .withMessageContaining(why)
                .satisfies(e -> assertThat(e.reason()).isEqualTo(LockNotAcquiredException.Reason.IMPOSSIBLE));
    }
}
