package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests detached locks, which stay held after a client calls {@link FlomClient#leave}. Other clients can change them by
 * using their key.
 */
@MostlyWaits
class DetachedLocksTest extends ClientFixture {
    private static final LockRequest JOB = LockRequest.ofText("/job");

    @Test
    void cannotExtendOrReleaseRevokedLock() throws Exception {
        FlomClient owner = client(true);
        owner.acquire(JOB.and(LockRequest.ofText("/other")));
        String key = owner.leave(Duration.ofHours(1));

        revoke(JOB);

        assertThat(client(false).extend(key, Duration.ofHours(2))).isFalse();
        assertThat(client(false).release(key)).isFalse();
        assertThat(held()).isEmpty();
    }

    @Test
    void anotherClientCanUseLeaseKeyToMakeLockExpireSooner() throws Exception {
        FlomClient owner = client(true);
        owner.acquire(JOB);
        String key = owner.leave(Duration.ofHours(1));

        assertThat(client(false).extend(key, Duration.ofSeconds(1))).isTrue();

        await().atMost(LIMIT).until(() -> held().isEmpty());
    }
}
