package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.table.LockTable;
import io.flomd.table.model.LockView;
import io.flomd.table.model.StopTime;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import io.flomd.wire.StopAttributes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client states its stop time, and ends it by releasing its lost locks. The time is so long that it never runs out
 * during a test.
 */
@MostlyWaits
class StopTimeTest extends ClientFixture {
    private static final LockRequest REQUEST = LockRequest.of("r");

    private final ServerPlace proxy = new ServerPlace(server.address().getPort());

    @AfterEach
    void closeProxy() {
        proxy.close();
    }

    private ClientSettings.Builder throughProxy() {
        return ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", proxy.port()))
                .stopTime(ClientSettings.MAX_STOP_TIME);
    }

    private int stopping() {
        return server.engine.query(LockTable::stoppingLocks);
    }

    private LockView.Holder firstHolder() {
        return server.view().resources().get(0).holders().get(0);
    }

    private CompletableFuture<HeldLock> waiter() {
        CompletableFuture<HeldLock> next = client(false).acquireAsync(REQUEST);
        await().atMost(LIMIT).until(() -> waiters() == 1);
        return next;
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, false",
        "false, false, true",
        "false, true, false",
        "false, true, true",
        "true, false, false",
        "true, false, true",
        "true, true, false",
        "true, true, true"
    })
    void nextClientStartsWhenRevokedHolderReleases(boolean hasLease, boolean isCompound, boolean endsSession)
            throws Exception {
        try (FlomClient client = new FlomClient(
                throughProxy().lease(hasLease ? Duration.ofMinutes(5) : null).build())) {
            // A group makes the client send one request for both locks.
            HeldLock lock =
                    client.acquire(isCompound ? REQUEST.and(LockRequest.of("s")).withGroup("g") : REQUEST);
            CompletableFuture<HeldLock> next = waiter();

            if (endsSession) {
                server.engine.revoke(firstHolder().session(), "a test says so");
            } else {
                revoke(REQUEST);
            }

            await().atMost(LIMIT).until(() -> !lock.isHeld());
            assertThat(lock.loss().detail()).containsAnyOf("a test says so", "has terminated the lease");
            client.acquire(LockRequest.of("later")).release();
            assertThat(stopping()).isPositive();
            assertThat(waiters()).isOne();
            assertThatThrownBy(lock::release).isInstanceOf(LockLostException.class);
            assertThat(next).succeedsWithin(LIMIT);
            await().atMost(LIMIT).until(() -> held().equals(List.of("r")));
        }
    }

    @Test
    void revokedConnectionKeepsItsLocksUntilTheLastOneIsReleased() throws Exception {
        try (FlomClient client = new FlomClient(throughProxy().build())) {
            HeldLock revoked = client.acquire(REQUEST);
            HeldLock other = client.acquire(LockRequest.of("s"));
            revoke(REQUEST);
            await().atMost(LIMIT).until(() -> !other.isHeld() && stopping() == 2);

            assertThatThrownBy(revoked::release).isInstanceOf(LockLostException.class);
            assertThat(client(false).tryAcquire(LockRequest.of("s").notWaiting()))
                    .isEmpty();
            assertThatThrownBy(other::release).isInstanceOf(LockLostException.class);
            await().atMost(LIMIT).until(() -> holders() == 0);
        }
    }

    @Test
    void lockStaysWhenItsProxyDies() throws Exception {
        try (FlomClient client = new FlomClient(throughProxy().build())) {
            HeldLock lock = client.acquire(REQUEST);
            CompletableFuture<HeldLock> next = waiter();

            proxy.end();

            await().atMost(LIMIT).until(() -> !lock.isHeld() && stopping() == 1);
            assertThat(waiters()).isOne();
            assertThat(next).isNotDone();
        }
    }

    @Test
    void grantThatCrossesItsWithdrawalIsFreeAtOnce() throws Exception {
        HeldLock busy = client(false).acquire(REQUEST);
        try (FlomClient client = new FlomClient(throughProxy().build())) {
            client.acquire(LockRequest.of("first")).release();
            CompletableFuture<HeldLock> withdrawn = client.acquireAsync(REQUEST);
            await().atMost(LIMIT).until(() -> waiters() == 1);
            proxy.holdAnswers();
            busy.release();
            await().atMost(LIMIT).until(() -> waiters() == 0);

            withdrawn.cancel(true);

            await().atMost(LIMIT).until(() -> holders() == 0);
            proxy.thaw();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statesFiveSecondsAndItsMarginByDefault(boolean hasLease) throws Exception {
        client(hasLease).acquire(REQUEST);

        StopTime stated =
                server.engine.query(table -> table.stopTimeOf(firstHolder().session()));
        assertThat(stated).isEqualTo(StopTime.ofMillis(7_000, false));
    }

    @Test
    void reservationHasNoStopTime() throws Exception {
        FlomClient client = client(true);
        client.acquire(REQUEST);
        client.leave(Duration.ofMinutes(10));

        revoke(REQUEST);

        assertThat(holders()).isZero();
    }

    @Test
    void refusesStopTimeThatServersWouldCut() {
        assertThat(StopAttributes.MAX_MILLIS * 1_000).isEqualTo(StopTime.MAX_MICROS);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings()
                        .stopTime(ClientSettings.MAX_STOP_TIME.plusMillis(1))
                        .build())
                .withMessage("stop time PT1H0.001S is not between zero and PT1H");
    }
}
