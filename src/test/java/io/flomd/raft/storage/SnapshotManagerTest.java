package io.flomd.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.raft.RecordingStateMachine;
import io.flomd.raft.Utf8;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when snapshots are written, and what happens when one cannot be written or restored. */
class SnapshotManagerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final TermIndex APPLIED = TermIndex.valueOf(1, 10);

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    /** Produces the only segment of each snapshot. */
    private volatile Supplier<byte[]> segment = () -> Utf8.encode("state");

    private volatile int risenLevel;

    private final RecordingStateMachine machine = new RecordingStateMachine() {
        @Override
        public int risenLevel() {
            return risenLevel;
        }

        @Override
        public synchronized Iterator<byte[]> segments() {
            return Stream.generate(segment).limit(1).iterator();
        }

        @Override
        public synchronized void restore(long index, Iterator<byte[]> segments) {
            throw new IllegalArgumentException("unknown version");
        }
    };
    private final SnapshotManager snapshots =
            new SnapshotManager(machine, 1, (where, cause) -> fatalErrors.add(where + ": " + cause.getMessage()));
    private RaftStorage storage;

    @BeforeEach
    void createStorage(@TempDir File root) throws IOException {
        storage = RaftStorage.newBuilder()
                .setDirectory(root)
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
        storage.initialize();
        snapshots.folder.init(storage);
    }

    @AfterEach
    void close() throws IOException {
        snapshots.close();
        storage.close();
    }

    @Test
    void retriesSnapshotAfterStateMachineAbortsFirstAttempt() {
        AtomicInteger attempts = new AtomicInteger();
        segment = () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("aborted");
            }
            return Utf8.encode("state");
        };

        await().atMost(TIMEOUT).until(() -> {
            // Stop requesting snapshots once the second attempt has started, so that no snapshot is still being written
            // when the test ends.
            if (attempts.get() < 2) {
                snapshots.offer(APPLIED, 1);
            }
            return snapshots.lastMillis > 0;
        });

        assertThat(snapshots.folder.getLatestSnapshot().getTermIndex()).isEqualTo(APPLIED);
        assertThat(fatalErrors).isEmpty();
    }

    @Test
    void writesOneSnapshotAfterEachRiseOfTheTableLevelAlthoughTheLogHasNotGrown() {
        AtomicInteger written = new AtomicInteger();
        segment = () -> Utf8.encode("state " + written.incrementAndGet());
        snapshots.offer(TermIndex.valueOf(1, 1), 0);

        for (int level : new int[] {7, 8}) {
            risenLevel = level;
            TermIndex rise = TermIndex.valueOf(1, level);
            await().atMost(TIMEOUT).until(() -> {
                snapshots.offer(rise, 0);
                return snapshots.folder.getLatestSnapshot() != null
                        && snapshots.folder.getLatestSnapshot().getTermIndex().equals(rise);
            });
        }
        snapshots.offer(APPLIED, 0);
        snapshots.close();

        assertThat(written).hasValue(2);
    }

    @Test
    void ioFailureDuringSnapshotIsFatal() {
        segment = () -> {
            throw new UncheckedIOException("disk full", new IOException());
        };

        snapshots.offer(APPLIED, 1);

        await().atMost(TIMEOUT).until(() -> !fatalErrors.isEmpty());
        assertThat(fatalErrors).containsExactly("writing a snapshot: disk full");
        assertThat(snapshots.folder.getLatestSnapshot()).isNull();
    }

    @Test
    void refusesToStartIfStateMachineCannotReadSnapshot() {
        snapshots.offer(APPLIED, 1);
        await().atMost(TIMEOUT).until(() -> snapshots.lastMillis > 0);

        assertThatThrownBy(snapshots::restore)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageEndingWith("snapshot.1_10 cannot be read: unknown version");
    }
}
