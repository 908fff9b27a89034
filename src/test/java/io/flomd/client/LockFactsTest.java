package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a client can find out about holders, revoked locks and detached locks. */
@MostlyWaits
class LockFactsTest extends ServedClients {
    private static final LockRequest JOB = LockRequest.ofText("/job");

    @Test
    void holderReturnsClientThatBlocksTheRequest() throws Exception {
        LockRequest devices = LockRequest.of("d1.d2.d3");
        LockRequest units = LockRequest.of("n[3]");
        client(false).acquire(devices.withElement("d1").withReason("has d1"));
        client(false).acquire(devices.withElement("d2").withReason("has d2"));
        client(false).acquire(units.withQuantity(2));
        FlomClient client = client(false);

        assertThat(client.holder(devices.withElement("d2"))).get().asString().endsWith("(has d2)");
        assertThat(client.holder(devices.withElement("d3"))).isEmpty();
        assertThat(client.holder(devices.withQuantity(2))).isPresent();
        assertThat(client.holder(units)).isEmpty();
        assertThat(client.holder(units.withQuantity(2))).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void revokedHolderReceivesOperatorsReason(boolean hasLease) throws Exception {
        HeldLock lock = client(hasLease).acquire(JOB);

        revoke(JOB);

        await().atMost(LIMIT).until(() -> lock.loss() != null);
        assertThatThrownBy(lock::release)
                .hasMessageContaining("an operator took")
                .hasMessageEndingWith(": a test says so");
    }

    @Test
    void extendAndReleaseByKeyReturnFalseAfterRevocation() throws Exception {
        FlomClient owner = client(true);
        owner.acquire(JOB.and(LockRequest.ofText("/other")));
        String key = owner.leave(Duration.ofHours(1));

        revoke(JOB);

        assertThat(client(false).extend(key, Duration.ofHours(2))).isFalse();
        assertThat(client(false).release(key)).isFalse();
        assertThat(held()).isEmpty();
    }

    @Test
    void extendByKeyCanShortenDetachedLock() throws Exception {
        FlomClient owner = client(true);
        owner.acquire(JOB);
        String key = owner.leave(Duration.ofHours(1));

        assertThat(client(false).extend(key, Duration.ofSeconds(1))).isTrue();

        await().atMost(LIMIT).until(() -> held().isEmpty());
    }
}
