package io.flomd.simulation;

import io.flomd.testing.ChangedSource;
import io.flomd.testing.ChangedSource.Change;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the table never forgets work that it defers to later commands. The test recompiles the table to process
 * two or three items per command instead of hundreds, so that nearly every command defers work.
 */
@Tag("slow")
class DeferredWorkTest {
    private static final String LOCK = "src/main/java/io/flomd/table/";
    private static final String TABLE = LOCK + "LockTable.java";
    private static final int CLUSTERS = 15;

    private static ChangedSource small;

    @BeforeAll
    static void compile() {
        small = new ChangedSource(List.of(
                Change.value(TABLE, "MAX_DEADLINES_PER_COMMAND", 3),
                Change.value(TABLE, "MAX_SERVED_PER_COMMAND", 2),
                Change.value(TABLE, "MAX_LOST_PER_COMMAND", 2),
                Change.none(LOCK + "ApplyContext.java"),
                Change.none(LOCK + "SessionCleanup.java"),
                Change.none(LOCK + "Leases.java"),
                Change.none(LOCK + "CompoundRequests.java"),
                Change.none(LOCK + "Resource.java")));
    }

    @Test
    void overlooksNoWaitingRequestWhenGrantingLocksInBatches() throws ReflectiveOperationException {
        ((Runnable) small.loadClass("io.flomd.table.SlicedTraces")
                        .getConstructor()
                        .newInstance())
                .run();
    }

    @Test
    void clusterStaysConsistentWhenLockTableDefersMostOfItsWork() throws ReflectiveOperationException {
        SeededCluster.WITH_FAULTS.check(small, CLUSTERS);
    }
}
