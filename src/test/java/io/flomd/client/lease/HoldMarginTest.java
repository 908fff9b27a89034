package io.flomd.client.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.JobLocks;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@MostlyWaits
class HoldMarginTest {
    private static final LockRequest LOCK = LockRequest.ofText("/import");
    private static final Duration TTL = Duration.ofSeconds(30);

    @ParameterizedTest
    @CsvSource({"PT20S, PT24S", "PT1H, PT1H6S", "PT167H59M58S, P7D", "P7D, P7D", "P8D, P8D"})
    void serverIsAskedForTheHoldTimeAndItsMargin(Duration hold, Duration asked) {
        LockRequest request = LOCK.holdFor(hold);
        LeaseLockMachine machine = new LeaseLockMachine(request, HoldMargin.of(request, TTL));
        assertThat(machine.nextMessage(0).holdMillis()).isEqualTo(asked.toMillis());
    }

    @Test
    void exactHoldTimeHasNoMargin() {
        assertThat(HoldMargin.of(JobLocks.holdExactly(LOCK, TTL), TTL).millis()).isZero();
    }

    /** Only lower bounds are checked, which hold on a busy machine too. */
    @Test
    void holderIsToldAfterTheHoldTimeAndTheLockEndsAfterTheMargin() {
        try (TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 10));
                FlomClient client = new FlomClient(ClientSettings.builder(
                                ServerAddress.tcp("127.0.0.1", server.address().getPort()))
                        .lease(TTL)
                        .build())) {
            long start = System.nanoTime();
            HeldLock lock = client.acquireUninterruptibly(LOCK.holdFor(Duration.ofSeconds(2)));
            await().atMost(TTL).until(() -> lock.loss() != null);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1_990));
            client.acquireUninterruptibly(LOCK).release();
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(2_390));
            assertThat(lock.loss().detail()).contains("2000 ms has expired");
        }
    }
}
