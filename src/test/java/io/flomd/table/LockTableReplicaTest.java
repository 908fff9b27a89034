package io.flomd.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flomd.resource.ResourceType;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that tables that apply the same commands are byte-for-byte equal, even if one of them was restored from a
 * snapshot.
 */
@Tag("slow")
class LockTableReplicaTest {
    private static final int MIXED_TRACES = 400;
    private static final int TRACES_WITH_LEASES = 100;
    private static final int TRACES_WITH_OPTIONS = 60;
    private static final int TRACES_PER_TYPE = 100;
    private static final int CROWDED_TRACES = 50;
    private static final int TRACES_OF_MANY = 1;
    private static final int TRACES_ANYWHERE = 150;

    private final Occurrences seen = new Occurrences();

    @Test
    void restoredTableRespondsToRandomCommandsExactlyLikeOriginalTable() {
        Seeds.check(MIXED_TRACES, Traces::mixed, this::survivesRestoring);
        seen.require(Occurrences.LATE_GRANT);
    }

    @Test
    void restoredTableMatchesOriginalWhenClientsUseLeases() {
        Seeds.check(TRACES_WITH_LEASES, LeaseTraces::mixed, this::survivesRestoring);
        seen.require(LeaseStatus.HELD, LockEffect.Kept.class);
    }

    @Test
    void restoredTableMatchesOriginalAfterClusterRecovery() {
        Seeds.check(TRACES_WITH_LEASES, LeaseTraces::withRecoveries, this::survivesRestoring);
        seen.require(Occurrences.LEASE_ENDED_BY_RECOVERY);
    }

    @Test
    void restoresDeliveriesOfGrants() {
        Seeds.check(
                TRACES_WITH_LEASES,
                random -> LeaseTraces.withDeliveries(LeaseTraces.mixed(random), random),
                this::survivesRestoring);
        seen.require(Occurrences.UNCONFIRMED_DELIVERY);
    }

    @Test
    void restoresAttachedAndAbandonedLeases() {
        Seeds.check(
                TRACES_WITH_LEASES,
                random -> LeaseTraces.withCrashes(LeaseTraces.mixed(random), random),
                this::survivesRestoring);
        seen.require(SessionEnd.CRASHED);
    }

    @Test
    void restoredTableMatchesOriginalWhenRequestsHaveOptions() {
        Seeds.check(TRACES_WITH_OPTIONS, LeaseTraces::withOptions, this::survivesRestoring);
        seen.require(Occurrences.LATE_GRANT, Refusal.REPLACED);
    }

    @ParameterizedTest
    @EnumSource(ResourceType.class)
    void restoredTableMatchesOriginalForEachResourceType(ResourceType type) {
        Seeds.check(TRACES_PER_TYPE, random -> Traces.of(type, random), this::survivesRestoring);
        seen.require(Occurrences.LATE_GRANT);
    }

    @Test
    void restoresIdenticalTableFromSnapshotWhenWaitQueuesAreLong() {
        Seeds.check(CROWDED_TRACES, Traces::crowded, this::survivesRestoring);
        seen.require(Occurrences.LATE_GRANT);
    }

    @Test
    void restoresTableCorrectlyFromSnapshotWhenManyDeadlinesAreDueAtOnce() {
        Seeds.check(TRACES_OF_MANY, Traces::many, this::survivesRestoring);
        seen.require(Occurrences.OVERDUE_WORK);
    }

    @Test
    void restoredTableMatchesOriginalInAllTimeZones() {
        Seeds.check(TRACES_ANYWHERE, Traces::anywhere, this::survivesRestoring);
        seen.require(Occurrences.LATE_GRANT);
    }

    /**
     * Restores the replica from a snapshot before some of the commands. Whether it does so depends on the command
     * itself, not on its position, so that a failing trace still fails after it has been shrunk.
     */
    private void survivesRestoring(Trace trace) {
        LockTable original = trace.newTable();
        LockTable replica = trace.newTable();
        for (LockCommand command : trace.commands()) {
            if (command.nowMicros() % 4 == 0) {
                replica = restored(replica);
            }
            assertSame(original, replica, command);
        }
        replica = restored(replica);
        for (LockCommand command : trace.closing()) {
            assertSame(original, replica, command);
        }
    }

    private void assertSame(LockTable original, LockTable replica, LockCommand command) {
        assertEquals(seen.apply(original, command), replica.apply(command), () -> "effects of " + command);
        assertEquals(original.nextDeadlineMicros(), replica.nextDeadlineMicros(), () -> "deadline after " + command);
        assertEquals(
                original.nextLeaseDeadlineMicros(),
                replica.nextLeaseDeadlineMicros(),
                () -> "deadline of leases after " + command);
        assertEquals(original.bytes(), replica.bytes(), () -> "bytes after " + command);
        assertArrayEquals(
                WholeTable.snapshot(original), WholeTable.snapshot(replica), () -> "snapshot after " + command);
    }

    private static LockTable restored(LockTable table) {
        byte[] snapshot = WholeTable.snapshot(table);
        LockTable restored = WholeTable.restore(snapshot);
        assertEquals(WholeTable.view(table), WholeTable.view(restored), "view of the restored table");
        assertArrayEquals(snapshot, WholeTable.snapshot(restored), "snapshot of the restored table");
        return restored;
    }
}
