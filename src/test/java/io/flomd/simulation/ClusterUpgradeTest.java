package io.flomd.simulation;

import io.flomd.table.LockTable;
import io.flomd.testing.ChangedSource;
import io.flomd.testing.ChangedSource.Change;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Simulates a rolling upgrade to a release with one more table level. The level must rise only when all nodes support
 * it.
 */
class ClusterUpgradeTest {
    private static final int SIMULATIONS = 15;
    private static final int NEXT = LockTable.NEWEST_LEVEL + 1;
    /** The classes that must be recompiled because the compiler inlines {@code LockTable.NEWEST_LEVEL} into them. */
    private static final List<String> USERS = List.of(
            "src/main/java/io/flomd/table/SnapshotReader.java",
            "src/main/java/io/flomd/cluster/ClusterState.java",
            "src/test/java/io/flomd/simulation/ClusterNode.java",
            "src/test/java/io/flomd/simulation/ClusterSimulation.java");

    @Test
    void upgradesLockTableOnlyWhenAllNodesSupportNewVersion() throws ReflectiveOperationException {
        List<Change> changes = new ArrayList<>();
        changes.add(Change.value("src/main/java/io/flomd/table/LockTable.java", "NEWEST_LEVEL", NEXT));
        USERS.forEach(path -> changes.add(Change.none(path)));
        SeededCluster.UPGRADED.check(new ChangedSource(changes), SIMULATIONS);
    }
}
