package io.flomd.cluster;

import static io.flomd.cluster.TestEntries.WALL;
import static io.flomd.cluster.TestEntries.commands;
import static io.flomd.cluster.TestEntries.earlier;
import static io.flomd.cluster.TestEntries.entry;
import static io.flomd.cluster.TestEntries.expire;
import static io.flomd.cluster.TestEntries.locks;
import static io.flomd.cluster.TestEntries.open;
import static io.flomd.cluster.TestEntries.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.flomd.table.LockTable;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.WholeTable;
import io.flomd.table.model.LockEffect;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the upgrade from a release without table levels. The nodes' tables may differ, so all nodes adopt the table of
 * the first upgraded leader before they serve clients.
 */
class SharedTableTest {
    private final List<LockEffect> effects = new ArrayList<>();
    private final ClusterState leaders = new ClusterState((command, itsEffects) -> effects.addAll(itsEffects));
    private final ClusterState others = new ClusterState((command, itsEffects) -> {});

    SharedTableTest() {
        for (ClusterState table : List.of(leaders, others)) {
            table.apply(1, earlier(start(1)));
            table.apply(1, earlier(entry(1, 0, open("a", 1))));
            table.apply(1, earlier(entry(1, 1, commands(1, 1, 1, locks(1, 1, "r", "s")))));
        }
        // Make one table differ, as a bug in an earlier release could.
        locks(1, 2, "t").forEach(others.locks()::apply);
        assertThat(leaders.locks().level()).isEqualTo(LockTable.FIRST_LEVEL);
    }

    private void apply(long term, byte[] entry) {
        leaders.apply(term, entry);
        others.apply(term, entry);
    }

    private List<byte[]> pieces() {
        List<byte[]> parts = new ArrayList<>();
        for (Iterator<byte[]> pieces = leaders.locks().segments(); pieces.hasNext(); ) {
            SnapshotWriter out = new SnapshotWriter();
            byte[] piece = pieces.next();
            EntryOperations.writeShare(out, parts.size(), !pieces.hasNext(), piece);
            parts.add(out.toBytes());
        }
        return parts;
    }

    private static List<String> names(ClusterState table) {
        return WholeTable.view(table.locks()).resources().stream()
                .map(resource -> resource.name().text())
                .toList();
    }

    @Test
    void nodesCopyLockTableFromLeaderBeforeServingClients() {
        apply(2, start(2));
        apply(2, entry(2, 5_000_000, open("a", 2), expire(1, 1)));
        assertThat(others.node("a").epoch).isEqualTo(1);
        assertThat(names(others)).containsExactly("r", "s", "t");
        assertThatIllegalStateException().isThrownBy(others::segments);
        pieces().forEach(part -> apply(2, entry(2, 5_000_001, part)));
        assertThat(names(others)).containsExactly("r", "s");
        assertThat(others.locks().level()).isEqualTo(2);
        assertThat(TableReplica.checksum(others.segments())).isEqualTo(TableReplica.checksum(leaders.segments()));
        effects.clear();
        apply(2, entry(2, 5_000_002, open("a", 2)));
        apply(2, entry(2, 5_000_003, commands(1, 2, 1, locks(1, 3, "r"))));
        assertThat(effects)
                .filteredOn(LockEffect.Granted.class::isInstance)
                .singleElement()
                .satisfies(grant ->
                        assertThat(((LockEffect.Granted) grant).token()).isGreaterThanOrEqualTo(WALL + 5_000_001));
    }

    @Test
    void restartsLockTableTransferAfterLeaderChange() {
        apply(2, start(2));
        List<byte[]> pieces = pieces();
        SnapshotWriter half = new SnapshotWriter();
        EntryOperations.writeShare(half, 0, false, new byte[] {1, 2, 3});
        apply(2, entry(2, 1, half.toBytes()));
        apply(3, start(3));
        assertThat(others.sharedSegments()).isZero();
        pieces.forEach(part -> apply(3, entry(3, 1, part)));
        // Duplicate or late segments must have no effect.
        pieces.forEach(part -> apply(3, entry(3, 2, part)));
        assertThat(TableReplica.checksum(others.segments())).isEqualTo(TableReplica.checksum(leaders.segments()));
    }

    @Test
    void reportsRequiredVersionWhenTableFormatIsTooNew() {
        ClusterState table = new ClusterState((command, itsEffects) -> {});
        table.apply(1, start(1));
        SnapshotWriter out = new SnapshotWriter();
        EntryOperations.writeRaiseLevel(out, LockTable.NEWEST_LEVEL + 1, "9.1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> table.apply(1, entry(1, 1, out.toBytes())))
                .withMessageContaining("level " + (LockTable.NEWEST_LEVEL + 1))
                .withMessageContaining("start this node with flomd 9.1 or a later release");
    }
}
