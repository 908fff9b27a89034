package io.flomd.cluster;

import static io.flomd.cluster.TestEntries.check;
import static io.flomd.cluster.TestEntries.commands;
import static io.flomd.cluster.TestEntries.entry;
import static io.flomd.cluster.TestEntries.locks;
import static io.flomd.cluster.TestEntries.open;
import static io.flomd.cluster.TestEntries.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Tests that a snapshot shows the state at one point in the log, even if entries arrive while it is being read. */
class SnapshotReplicaTest {
    private final Deque<Runnable> background = new ArrayDeque<>();
    private final Map<Long, Long> told = new HashMap<>();
    private final SnapshotReplica shadow = new SnapshotReplica(this::runLater, told::put, (where, cause) -> {
        throw new AssertionError(where, cause);
    });
    private boolean isShutDown;
    private final ClusterState table = new ClusterState((command, effects) -> {});
    private long commands;

    private void runLater(Runnable task) {
        if (isShutDown) {
            throw new RejectedExecutionException();
        }
        background.add(task);
    }

    private void add(byte[] entry) {
        table.apply(1, entry);
        shadow.add(1, entry);
    }

    private void begin() {
        add(start(1));
        add(entry(1, 0, open("a", 1)));
    }

    private void lock(String name) {
        add(entry(1, 1, commands(1, 1, commands + 1, locks(1, commands + 1, name))));
        commands += 2;
    }

    private long checksum() {
        return TableReplica.checksum(table.segments());
    }

    @Test
    void snapshotOmitsLocksAcquiredWhileItIsBeingWritten() {
        begin();
        lock("r");
        long then = checksum();
        Iterator<byte[]> snapshot = shadow.segments();
        lock("s");
        background.forEach(Runnable::run);
        assertThat(TableReplica.checksum(snapshot)).isEqualTo(then);
        assertThat(TableReplica.checksum(shadow.segments()))
                .isEqualTo(checksum())
                .isNotEqualTo(then);
    }

    @Test
    void invalidatesPartlyReadSnapshotWhenNewSnapshotStarts() {
        begin();
        Iterator<byte[]> first = shadow.segments();
        first.next();
        lock("r");
        assertThat(TableReplica.checksum(shadow.segments())).isEqualTo(checksum());
        assertThatIllegalStateException().isThrownBy(first::next);
    }

    @Test
    void abortsSnapshotInProgressWhenTooManyLogEntriesQueueUp() {
        begin();
        Iterator<byte[]> snapshot = shadow.segments();
        snapshot.next();
        long bytes = 0;
        byte[] large = entry(
                1, 2, commands(1, 9, 1, Collections.nCopies(20_000, locks(1, 1).get(0))));
        while (bytes + large.length <= SnapshotReplica.MAX_WAITING_BYTES) {
            add(large);
            bytes += large.length;
        }
        assertThat(snapshot.hasNext()).isTrue();
        add(large);
        assertThatIllegalStateException().isThrownBy(snapshot::next);
        assertThat(TableReplica.checksum(shadow.segments())).isEqualTo(checksum());
    }

    @Test
    void appliesNewLogEntriesOnTopOfRestoredSnapshot() {
        begin();
        lock("r");
        SnapshotReplica other = new SnapshotReplica(Runnable::run, told::put, (where, cause) -> {});
        other.begin(table.segments());
        byte[] next = entry(1, 2, commands(1, 1, commands + 1, locks(1, 9, "s")));
        other.add(1, next);
        table.apply(1, next);
        assertThat(TableReplica.checksum(other.segments())).isEqualTo(checksum());
    }

    @Test
    void waitsForSnapshotToFinishBeforeComputingLockTableChecksum() {
        begin();
        lock("r");
        Iterator<byte[]> snapshot = shadow.segments();
        snapshot.next();
        long then = checksum();
        add(entry(1, 2, check(9)));
        SnapshotReplica.TableDigest digest = new SnapshotReplica.TableDigest(9);
        Long expected = null;
        while (expected == null) {
            expected = digest.update(table);
        }
        lock("s");
        shadow.catchUp();
        runBackground();
        assertThat(told).isEmpty();
        // Finish the snapshot that was started before the check entry. Only then can the replica compute the digest.
        snapshot.forEachRemaining(segment -> assertThat(segment).isNotEmpty());
        assertThat(then).isNotEqualTo(checksum());
        runBackground();
        assertThat(told).containsExactly(Map.entry(9L, expected));
    }

    /**
     * Computing a digest may take seconds. If the process shuts down in the meantime, the late result must not disturb
     * the shutdown.
     */
    @Test
    void discardsTableDigestIfProcessShutsDownWhileComputingIt() {
        begin();
        add(entry(1, 2, check(9)));
        shadow.catchUp();
        Runnable digest = background.remove();
        isShutDown = true;
        digest.run();
        assertThat(told).isEmpty();
    }

    private void runBackground() {
        for (Runnable next = background.poll(); next != null; next = background.poll()) {
            next.run();
        }
    }
}
