package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.table.model.Compound;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests for several locks that the server grants atomically. */
@MostlyWaits
class SeveralLocksTest extends SeveralLocksContract {
    SeveralLocksTest() {
        super(new TestServer(LIMITS));
    }

    @Test
    void appliesKeepTimeToAllLocksInRequest() throws Exception {
        FlomClient client = client(true);
        HeldLock lock = client.acquire(A.and(B).holdFor(Duration.ofMinutes(1)).keepFor(Duration.ofSeconds(30)));
        assertThat(lock.tryExtend(Duration.ofMinutes(2))).isTrue();
        lock.release();
        assertThat(client(false).tryAcquire(A.notWaiting())).isEmpty();
        assertThat(client(false).tryAcquire(B.notWaiting())).isEmpty();
    }

    @Test
    void allLocksExpireAfterMaximumHoldTime() throws Exception {
        HeldLock lock = client(true).acquire(A.and(B).holdFor(Duration.ofMillis(100)));

        await().atMost(LIMIT).until(() -> held().isEmpty());

        assertThat(lock.isHeld()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failsWaitingRequestWhenOneOfItsLocksIsRevoked(boolean hasLease) throws Exception {
        client(false).acquire(B);
        CompletableFuture<HeldLock> both =
                client(hasLease).acquireAsync(A.and(B).withPriority(1));
        await().atMost(LIMIT).until(() -> waiters() == 1);

        revoke(A);

        assertThat(both).failsWithin(LIMIT).withThrowableThat().withMessageContaining("an operator has removed");
        assertThat(held()).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newRequestReplacesWaiterWithSameGroupNameAndOverlappingLocks(boolean hasLease) throws Exception {
        HeldLock busy = client(false).acquire(B);
        CompletableFuture<HeldLock> older =
                client(hasLease).acquireAsync(A.and(B).withGroup("main"));
        await().atMost(LIMIT).until(() -> waiters() == 1);

        HeldLock newer = client(hasLease).acquire(A.withGroup("main"));

        assertThat(older).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(ReplacedException.class);
        assertThat(newer.isHeld()).isTrue();
        assertThat(busy.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsHolderOfBlockingLockWhileWaiting(boolean hasLease) throws Exception {
        HeldLock busy = client(false).acquire(B.withReason("has b"));
        List<String> reports = new CopyOnWriteArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public boolean seesWaits() {
                return true;
            }

            @Override
            public void onWaiting(LockRequest request, @Nullable String holder, int position) {
                reports.add(position + " " + holder);
                busy.release();
            }
        };
        try (FlomClient client = new FlomClient(client(hasLease).settings(), observer)) {
            client.acquire(A.and(B)).release();
        }
        assertThat(reports.get(0)).startsWith("1 ").endsWith("(has b)");
    }

    @Test
    void reusesOneConnectionForSuccessiveRequestsForSeveralLocks() throws Exception {
        FlomClient client = client(false);
        for (int i = 0; i < 3; i++) {
            client.acquire(A.and(B)).release();
        }
        assertThat(client.pool.connections()).hasSize(1);
    }

    @Test
    void receivesLongElementNamesOfResourceSetsWithoutTruncation() throws Exception {
        LockRequest sets = LockRequest.of("a" + "x".repeat(399) + ".y");
        for (String first : List.of("b", "c")) {
            sets = sets.and(LockRequest.of(first + "x".repeat(399) + ".y"));
        }

        assertThat(client(false).acquire(sets).elements()).hasSize(3).allMatch(element -> element.length() == 400);
    }

    @Test
    void locksInOneRequestSharePriorityButKeepTheirOwnModes() {
        LockRequest both = A.and(B.withPriority(3).withReason("second"))
                .withMode(LockMode.PR)
                .withGroup("main");

        assertThat(both.parts()).extracting(LockRequest::mode).containsExactly(LockMode.PR, LockMode.EX);
        assertThat(both.parts()).allSatisfy(part -> {
            assertThat(part.priority()).isEqualTo(3);
            assertThat(part.group()).isEqualTo("main");
            assertThat(part.reason()).isEqualTo("second");
        });
        assertThat(A.withReason("one").and(B.withReason("two")).reason()).isEqualTo("one; two");
        assertRefused(() -> A.withGroup("x").and(B.withGroup("y")), "must have the same group");
    }

    @Test
    void rejectsRequestForSeveralLocksThatExceedsMessageSizeLimit() {
        LockRequest large = A.and(LockRequest.ofText("/" + "x".repeat(2_200))).keepFor(Duration.ofMinutes(1));

        assertRefused(() -> client(true).acquireUninterruptibly(large), "at most 16 locks and a size of 3000 bytes");
    }

    @Test
    void rejectsRequestWithDuplicateOrNestedResourceNames() {
        assertRefused(() -> A.and(A), "resource 'a' is named twice: name it once");
        assertRefused(
                () -> LockRequest.of("n[5]").and(LockRequest.of("n[5]").withQuantity(2)),
                "name it once, with the total quantity");
        assertRefused(
                () -> LockRequest.ofText("/a/b").and(B, LockRequest.ofText("/a")),
                "the lock on resource '/a' includes '/a/b': name only '/a'");
        assertRefused(() -> A.and(B.notWaiting()), "set them on the combined request, as in a.and(b).notWaiting()");
        assertRefused(() -> client(false).lock(A.and(B)), "use acquire");
    }

    private static void assertRefused(Runnable request, String why) {
        assertThatThrownBy(request::run)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void clientAndLockTableAgreeOnMaximumNumberOfLocksPerRequest() {
        assertThat(SeveralLocks.MAX_PARTS).isEqualTo(Compound.MAX_PARTS);
    }

    @Test
    void keepsOtherLockExclusiveWhenOneLockIsDowngraded() throws Exception {
        HeldLock both = client(true).acquire(A.and(B));
        both.parts().get(0).downgrade(LockMode.PR);
        FlomClient reader = client(false);
        assertThat(reader.tryAcquire(A.withMode(LockMode.PR).notWaiting())).isPresent();
        assertThat(reader.tryAcquire(B.withMode(LockMode.PR).notWaiting())).isEmpty();
    }

    @Test
    void appliesNewHoldTimeToAllLocksThatWereAcquiredTogether() throws Exception {
        FlomClient client = client(true);
        HeldLock both = client.acquire(A.and(B).holdFor(Duration.ofMinutes(1)));
        HeldLock first = both.parts().get(0);
        assertThat(first.tryExtend(Duration.ofMinutes(2))).isTrue();
        first.keepFor(Duration.ofHours(1));
        both.release();
        client.close();
        assertThat(client(false).tryAcquire(B.notWaiting())).isEmpty();
    }

    @Test
    void downgradesMoreLocksThanFitInOneMessage() throws Exception {
        LockRequest many = A;
        for (int i = 0; i < SeveralLocks.MAX_PARTS; i++) {
            many = many.and(LockRequest.ofText("/many/" + i));
        }
        FlomClient client = client(true);
        HeldLock all = client.acquire(many);
        all.downgrade(LockMode.PR);
        assertThat(all.parts()).extracting(HeldLock::mode).containsOnly(LockMode.PR);
        client(false).acquire(A.withMode(LockMode.PR).notWaiting()).release();
        assertThatThrownBy(() -> all.extend(LIMIT)).isInstanceOf(IllegalStateException.class);
        all.keepFor(Duration.ofHours(1));
        all.release();
        client.close();
        for (LockRequest part : many.parts()) {
            assertThat(client(false).tryAcquire(part.notWaiting()))
                    .as("%s", part)
                    .isEmpty();
        }
    }
}
