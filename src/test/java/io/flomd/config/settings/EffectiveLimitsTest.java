package io.flomd.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.config.settings.EffectiveLimits.FileDescriptorBudget;
import io.flomd.config.settings.EffectiveLimits.Heap;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.TestLimits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

class EffectiveLimitsTest {
    private static final long MEGABYTE = 1 << 20;
    private static final LockingProperties LOCKING;
    private static final ServerProperties SERVER;

    private static final FlomProperties.Http HTTP =
            new FlomProperties.Http(List.of(), 8, 256, Duration.ofMinutes(1), Duration.ofSeconds(1));

    private static final FlomProperties.Lease LEASES = new FlomProperties.Lease(
            Duration.ofSeconds(1), Duration.ofDays(1), Duration.ofDays(7), 1_000, 1_000, Duration.ofSeconds(1));

    static {
        try (ConfigurableApplicationContext context = Bound.run()) {
            LOCKING = context.getBean(LockingProperties.class);
            SERVER = context.getBean(ServerProperties.class);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {64, 85, 128, 256, 341, 512, 1_024, 4_096, 31_000, 33_000, 64_000, 1_000_000})
    void choosesDefaultCapacityLimitsThatTogetherFitIntoHeap(long lastingMegabytes) {
        EffectiveLimits limits = of(lastingMegabytes);
        assertThat(limits.neededBytes()).isLessThanOrEqualTo(lastingMegabytes * MEGABYTE * 85 / 100);
        assertThat(limits.fit()).isTrue();
    }

    @Test
    void largerHeapNeverLowersLockTableOrConnectionLimits() {
        EffectiveLimits before = of(8);
        for (long megabytes = 9; megabytes < 100_000; megabytes += 1 + megabytes / 50) {
            EffectiveLimits now = of(megabytes);
            for (TableLimit limit : TableLimit.values()) {
                assertThat(now.lockLimits().get(limit))
                        .isGreaterThanOrEqualTo(before.lockLimits().get(limit));
            }
            assertThat(now.maxConnections()).isGreaterThanOrEqualTo(before.maxConnections());
            assertThat(now.maxPendingAnswerBytesTotal()).isGreaterThanOrEqualTo(before.maxPendingAnswerBytesTotal());
            before = now;
        }
    }

    @Test
    void doesNotScaleConnectionAndLockLimitsBeyondFixedMaximumOnHugeHeap() {
        EffectiveLimits limits = of(500_000);
        assertThat(limits.lockLimits().get(TableLimit.WAITERS_PER_RESOURCE)).isEqualTo(200_000);
        assertThat(limits.lockLimits().get(TableLimit.LOCKS_PER_SESSION)).isEqualTo(20_000);
        assertThat(limits.lockLimits().get(TableLimit.TIMESTAMP_ELEMENTS)).isEqualTo(100_000);
        assertThat(limits.maxConnections()).isEqualTo(10_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 8, 32, 33})
    void allowsUsableNumberOfLocksAndConnectionsEvenWithTinyHeap(long megabytes) {
        EffectiveLimits limits = of(megabytes);
        assertThat(limits.lockLimits().get(TableLimit.TABLE_BYTES)).isGreaterThanOrEqualTo(MEGABYTE);
        assertThat(limits.lockLimits().get(TableLimit.LOCKS_PER_SESSION)).isGreaterThan(50);
        assertThat(limits.maxConnections()).isGreaterThanOrEqualTo(64);
    }

    @Test
    void doesNotAdjustExplicitlyConfiguredLimitsToHeapSize() {
        EffectiveLimits limits = of(
                128,
                "--flom.locking.max-resources=7",
                "--flom.locking.max-waiters-per-resource=0",
                "--flom.locking.max-locks-per-session=5",
                "--flom.locking.max-timestamp-elements=4",
                "--flom.locking.max-table-bytes=3000",
                "--flom.locking.max-path-levels=5",
                "--flom.locking.max-resources-per-source=6",
                "--flom.locking.max-leases=9",
                "--flom.locking.max-leases-per-source=8",
                "--flom.server.max-connections=2",
                "--flom.server.max-pending-answer-bytes-total=2048");
        assertThat(limits.lockLimits()).isEqualTo(TestLimits.of(7, 0, 5, 16, 4, 3_000, 5, 6, 9, 8));
        assertThat(limits.maxConnections()).isEqualTo(2);
        assertThat(limits.maxPendingAnswerBytesTotal()).isEqualTo(2_048);
        assertThat(limits.all().values()).allMatch(text -> text.endsWith(" (as configured)"));
    }

    @Test
    void detectsThatHeapIsTooSmallForConfiguredTableSizeOrConnectionLimit() {
        assertThat(of(85, "--flom.locking.max-table-bytes=90000000").fit()).isFalse();
        assertThat(of(85, "--flom.server.max-connections=10000").fit()).isFalse();
        assertThat(of(85, "--flom.server.max-pending-answer-bytes-total=1099511627776")
                        .fit())
                .isFalse();
        // A high max-resources needs no extra memory, because max-table-bytes still limits the table.
        assertThat(of(85, "--flom.locking.max-resources=2147483647").fit()).isTrue();
    }

    @Test
    void allowsNoMoreConnectionsThanThereAreFileDescriptors() {
        Heap heap = new Heap(1_000 * MEGABYTE, 1_000 * MEGABYTE, "old");
        EffectiveLimits few = EffectiveLimits.of(heap, 600, LOCKING, SERVER, 1);
        assertThat(few.maxConnections()).isEqualTo(600);
        assertThat(few.haveDescriptors()).isFalse();
        assertThat(EffectiveLimits.of(heap, 10_000, LOCKING, SERVER, 1).haveDescriptors())
                .isTrue();
        EffectiveLimits none = EffectiveLimits.of(heap, -20, LOCKING, SERVER, 1);
        assertThat(none.maxConnections()).isEqualTo(1);
        try (ConfigurableApplicationContext context = Bound.run("--flom.server.max-connections=601")) {
            ServerProperties server = context.getBean(ServerProperties.class);
            assertThat(EffectiveLimits.of(heap, 601, LOCKING, server, 1).haveDescriptors())
                    .isTrue();
            assertThat(EffectiveLimits.of(heap, 600, LOCKING, server, 1).maxConnections())
                    .isEqualTo(600);
        }
    }

    @Test
    void readsHeapSizeOfTheCurrentProcess() {
        Heap heap = Heap.ofThisProcess();
        assertThat(heap.lastingBytes()).isPositive().isLessThanOrEqualTo(heap.maxBytes());
        assertThat(heap.maxBytes()).isEqualTo(Runtime.getRuntime().maxMemory());
    }

    @ParameterizedTest
    @CsvSource({
        // With plenty of descriptors, HTTP gets its configured maximum and lock clients get the rest.
        "1048576, 1046260, 256, 1000",
        "21340, 19024, 256, 1000",
        // With few descriptors, HTTP gets 20% of them and long polls and streams 5% each. None gets fewer than 8.
        "960, 630, 180, 45",
        "160, 64, 20, 8",
        "90, 6, 8, 8"
    })
    void reservesMostFileDescriptorsForLockClients(long left, long forLocks, int forHttp, int forPolls) {
        assertThat(FileDescriptorBudget.share(left, HTTP, LEASES))
                .isEqualTo(new FileDescriptorBudget(forLocks, forHttp, forPolls, forPolls));
    }

    @Test
    void readsFileDescriptorLimitOfTheCurrentProcess() {
        assertThat(FileDescriptorBudget.ofThisProcess(HTTP, LEASES).forLocks()).isPositive();
    }

    private static EffectiveLimits of(long lastingMegabytes, String... arguments) {
        Heap heap = new Heap(2 * lastingMegabytes * MEGABYTE, lastingMegabytes * MEGABYTE, "old");
        if (arguments.length == 0) {
            return EffectiveLimits.of(heap, Long.MAX_VALUE, LOCKING, SERVER, 1);
        }
        try (ConfigurableApplicationContext context = Bound.run(arguments)) {
            return EffectiveLimits.of(
                    heap,
                    Long.MAX_VALUE,
                    context.getBean(LockingProperties.class),
                    context.getBean(ServerProperties.class),
                    1);
        }
    }
}
