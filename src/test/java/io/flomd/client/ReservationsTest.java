package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.observability.Meters;
import io.flomd.server.Drain;
import io.flomd.table.model.LeaseCommand;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests that an operation on a reservation either works as documented, or fails and changes nothing. */
class ReservationsTest extends ClientFixture {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final LockRequest PROD = LockRequest.of("/prod");
    private static final LockRequest DB = LockRequest.of("/prod/db");

    private String reserve(LockRequest request) throws InterruptedException {
        try (FlomClient client = client(true)) {
            client.acquire(request);
            return client.leave(HOUR);
        }
    }

    @Test
    void refusesNestedReservation() throws Exception {
        String key = reserve(PROD);

        assertThatThrownBy(() -> reserve(DB.underKeyIfHeld(key))).hasMessageContaining("cannot be nested");
        reserve(LockRequest.of("/stage").underKeyIfHeld(key));

        await().atMost(LIMIT).untilAsserted(() -> assertThat(held()).containsExactly("/prod", "/stage"));
    }

    @Test
    void refusesStepAfterRevocationAndWarnsAfterRelease() throws Exception {
        String key = reserve(PROD);
        revoke(PROD);
        assertThatThrownBy(() -> client(false).acquire(DB.underKeyIfHeld(key))).hasMessageContaining("revoked");

        client(false).release(key);

        assertThat(client(false).acquire(DB.underKeyIfHeld(key)).warning()).contains("the reservation has ended");
    }

    @Test
    void refusesStepThatWouldWaitForItsOwnReservation() throws Exception {
        String key = reserve(DB);

        assertThatThrownBy(() -> client(false).acquire(PROD.underKeyIfHeld(key)))
                .hasMessageContaining("does not cover");
    }

    @Test
    void failedExtensionRenewsNothing() throws Exception {
        String key = reserve(PROD.and(LockRequest.of("/stage")));
        revoke(PROD);
        server.applied.clear();

        assertThat(client(false).extend(key, HOUR.multipliedBy(9))).isFalse();

        assertThat(server.applied).noneMatch(LeaseCommand.class::isInstance);
    }

    @Test
    void drainEndsWhenLastReservationIsReleased() throws Exception {
        String key = reserve(PROD);
        CountDownLatch exit = new CountDownLatch(1);
        new Drain(server.server, Duration.ZERO, new Meters(new SimpleMeterRegistry()), exit::countDown).begin("a test");

        assertThat(client(false).extend(key, HOUR)).isTrue();
        assertThat(exit.getCount()).isOne();
        assertThat(client(false).release(key)).isTrue();

        await().atMost(LIMIT).until(() -> exit.getCount() == 0);
    }
}
