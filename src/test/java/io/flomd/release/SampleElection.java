package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Runs three instances of the sample application, and checks that only one leads and that no report is written twice.
 */
final class SampleElection {
    private static final Duration LEASE = Duration.ofSeconds(10);

    private SampleElection() {}

    /** Kills the first leader and stops the second one. */
    static void run(Path jar, Path folder) throws IOException {
        try (TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 10))) {
            int port = server.address().getPort();
            try (SampleInstance first = new SampleInstance(jar, port, LEASE, folder.resolve("first.log"))) {
                first.awaitLeadership();
                try (SampleInstance second = new SampleInstance(jar, port, LEASE, folder.resolve("second.log"));
                        SampleInstance third = new SampleInstance(jar, port, LEASE, folder.resolve("third.log"))) {
                    second.awaitStart();
                    third.awaitStart();
                    assertThat(second.leads() || third.leads()).isFalse();
                    first.kill();
                    await().atMost(LEASE.plusSeconds(1)).until(() -> second.leads() || third.leads());
                    SampleInstance leader = second.leads() ? second : third;
                    SampleInstance last = second.leads() ? third : second;
                    leader.stop();
                    // A graceful stop hands over leadership long before the lease would expire.
                    await().atMost(LEASE.dividedBy(2)).until(last::leads);
                    await().atMost(LEASE.multipliedBy(6))
                            .until(() -> !last.reports().isEmpty());
                    assertThat(Stream.of(first, second, third).flatMap(one -> one.reports().stream()))
                            .doesNotHaveDuplicates();
                }
            }
        }
    }
}
