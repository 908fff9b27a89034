package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientLeasesTest {
    private static final LockRequest JOB = LockRequest.ofText("/nightly");
    private static final LockRequest OTHER = LockRequest.ofText("/other");
    private static final OncePer ONCE = OncePer.runId("1");
    private static final Duration SHORT = Duration.ofSeconds(30);

    private final TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100));
    private final ClientSettings.Builder settings = ClientSettings.builder(
            ServerAddress.tcp("127.0.0.1", server.address().getPort()));

    @AfterEach
    void stop() {
        server.close();
    }

    /** Returns for how long the lock would survive an outage, which is at most four fifths of its lease. */
    private static Duration survival(HeldLock lock) {
        try (lock) {
            return lock.lease().left();
        }
    }

    @Test
    void jobAndTheLocksOfItsThreadHaveTheLongLeaseAndOtherLocksTheShortOne() throws Exception {
        try (FlomClient client = new FlomClient(settings.defaultLease(SHORT).build())) {
            client.runOnce(JOB, ONCE, lock -> {
                assertThat(lock.lease().left()).isGreaterThan(SHORT);
                assertThat(survival(client.acquire(OTHER))).isGreaterThan(SHORT);
                assertThat(survival(client.acquireAsync(OTHER).join())).isGreaterThan(SHORT);
                assertThat(CompletableFuture.supplyAsync(
                                        () -> survival(client.acquireUninterruptibly(OTHER)),
                                        work -> new Thread(work).start())
                                .join())
                        .isLessThan(SHORT);
            });
            assertThat(survival(client.acquire(OTHER))).isLessThan(SHORT);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            minute               | false
            4m                   | false
            * * * * *            | false
            */4 9-17 * * mon-fri | false
            30,0,34 3 * * *      | false
            5m                   | true
            day                  | true
            */5 * * * *          | true
            */7 * * * *          | true
            0,58 3 * * *         | true
            0 3 * * *            | true
            """)
    void jobKeepsTheShortLeaseIfItsRunsAreLessThanFiveMinutesApart(String period, boolean isLong) throws Exception {
        try (FlomClient client = new FlomClient(settings.defaultLease(SHORT).build())) {
            assertThat(client.runOnce(
                            JOB,
                            OncePer.period(period).withRunId("1"),
                            lock -> assertThat(lock.lease().left().compareTo(SHORT) > 0)
                                    .isEqualTo(isLong)))
                    .isTrue();
        }
    }

    @Test
    void statedLeaseAppliesToJobs() throws Exception {
        try (FlomClient client =
                new FlomClient(settings.defaultLease(SHORT).lease(SHORT).build())) {
            assertThat(client.runOnce(
                            JOB, ONCE, lock -> assertThat(lock.lease().left()).isLessThan(SHORT)))
                    .isTrue();
        }
    }

    @Test
    void closeReleasesTheLocksOfBothLeasesAndRefusesFurtherJobs() throws Exception {
        FlomClient client = new FlomClient(settings.defaultLease(SHORT).build());
        List<HeldLock> locks = new ArrayList<>(List.of(client.acquire(OTHER)));
        locks.add(new JobCall(client, JOB, ONCE, outage -> {}).acquire());
        client.close();
        assertThat(locks).noneMatch(HeldLock::isHeld);
        assertThat(server.view().resources())
                .allMatch(resource -> resource.holders().isEmpty());
        assertThatThrownBy(() -> client.runOnce(JOB, ONCE, lock -> {})).hasMessageContaining("closed");
    }
}
