package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.MostlyWaits;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a {@link HeldLock} reports when it is lost, and which of its methods need a lease. */
@MostlyWaits
class HeldLockTest extends ClientFixture {
    private static final LockRequest JOB = LockRequest.ofText("/job");

    private final FlomClient client = client(false);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void passesReasonToHolderWhenOperatorRevokesLock(boolean hasLease) throws Exception {
        HeldLock lock = client(hasLease).acquire(JOB);

        revoke(JOB);

        await().atMost(LIMIT).until(() -> lock.loss() != null);
        assertThatThrownBy(lock::release)
                .hasMessageContaining("an operator revoked")
                .hasMessageEndingWith(": a test says so");
    }

    /**
     * The test synchronizes on the first lock object, to check that this does not delay reporting the loss of the other
     * locks.
     */
    @Test
    void reasonForLossIsAvailableAsSoonAsLockIsLost() throws InterruptedException {
        HeldLock first = client.acquire(LockRequest.of("r"));
        HeldLock single = client.acquire(LockRequest.of("s"));
        HeldLock several = client.acquire(LockRequest.of("t").and(LockRequest.of("u")));
        synchronized (first) {
            server.close();
            for (HeldLock lock : List.of(single, several)) {
                await().pollInSameThread().until(() -> !lock.isHeld());
                assertThat(lock.loss()).isNotNull();
            }
        }
        assertThat(several.loss().detail()).endsWith("closed the connection");
    }

    @Test
    void notifiesHoldersBeforeReleasingLocksWhenClientCloses() throws Exception {
        List<LockLoss> losses = new CopyOnWriteArrayList<>();
        HeldLock lock = client.acquire(LockRequest.of("r"));
        HeldLock released = client.acquire(LockRequest.of("s"));
        lock.onLost(loss -> {
            // The listener must run while the server still holds the lock.
            assertThat(holders()).isPositive();
            losses.add(loss);
        });
        lock.onLost(loss -> {
            throw new IllegalStateException("a listener that fails");
        });
        released.onLost(losses::add);
        released.release();
        client.lock("view").lock();
        assertThatThrownBy(client::close).hasMessage("a listener that fails");
        client.close();
        assertThat(losses).extracting(LockLoss::kind).containsExactly(LockLoss.Kind.CLOSED_BY_CLIENT);
        assertThat(lock.loss()).isEqualTo(losses.get(0));
        assertThatThrownBy(lock::close).isInstanceOf(LockLostException.class).hasMessageContaining("closed");
        assertThatThrownBy(client.lock("view")::unlock).isInstanceOf(LockLostException.class);
        released.release();
        await().until(() -> holders() == 0);
    }

    @Test
    void refusesToExtendHoldTimeOfLockWhenClientHasNoLease() throws Exception {
        HeldLock lock = client.acquire(JOB);
        assertThatThrownBy(() -> lock.extend(LIMIT))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("requires a client with a lease");
        assertThat(lock.isHeld()).isTrue();
    }
}
