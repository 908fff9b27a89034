package io.flomd.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.raft.TestNodes;
import io.flomd.raft.Utf8;
import io.flomd.testing.MostlyWaits;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a node stores snapshots, and how it checks them at startup. */
@MostlyWaits
class SnapshotStoreTest {
    private static final SnapshotRetentionPolicy TWO = new SnapshotRetentionPolicy() {
        @Override
        public int getNumSnapshotsRetained() {
            return 2;
        }
    };

    @TempDir
    private File root;

    private RaftStorage storage;
    private final SnapshotStore folder = new SnapshotStore();

    @BeforeEach
    void begin() throws IOException {
        TestNodes.silenceRatis();
        storage = StorageImplUtils.newRaftStorage(
                root, SizeInBytes.valueOf(0), RaftStorage.StartupOption.FORMAT, CorruptionPolicy.EXCEPTION);
        storage.initialize();
        folder.init(storage);
        log(0);
    }

    /**
     * Replaces the log with empty files. Their names say that they hold 100 entries, starting at index {@code first}.
     */
    private void log(long first) throws IOException {
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        for (File file : current.toFile().listFiles((directory, name) -> name.startsWith("log_"))) {
            Files.delete(file.toPath());
        }
        Files.createFile(current.resolve("log_" + first + "-" + (first + 99)));
        Files.createFile(current.resolve("log_inprogress_" + (first + 100)));
    }

    private Path snapshots() {
        return storage.getStorageDir().getStateMachineDir().toPath();
    }

    private Path drafts() {
        return storage.getStorageDir().getTmpDir().toPath();
    }

    private Path add(long index) throws IOException {
        MD5Hash digest = SnapshotFile.write(
                folder.draft(), List.of(Utf8.encode("up to " + index)).iterator(), () -> false);
        return folder.add(TermIndex.valueOf(3, index), folder.draft(), digest);
    }

    private SnapshotStore started() throws IOException {
        SnapshotStore started = new SnapshotStore();
        started.init(storage);
        return started;
    }

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 2;
        Files.write(file, bytes);
    }

    @Test
    void keepsLastTwoSnapshotsWithTheirDigests() throws IOException {
        for (int index = 10; index <= 50; index += 10) {
            add(index);
        }
        assertThat(names(snapshots()))
                .containsExactly("snapshot.3_40", "snapshot.3_40.md5", "snapshot.3_50", "snapshot.3_50.md5");
        SingleFileSnapshotInfo last = started().open();
        assertThat(last.getTermIndex()).isEqualTo(TermIndex.valueOf(3, 50));
        assertThat(last.hasMd5()).isTrue();
    }

    /**
     * Ratis requests a cleanup after every batch of entries. The cleanup may therefore run after the digest of a new
     * snapshot has been written, but before the snapshot itself is in place.
     */
    @Test
    void cleanupDoesNotDeleteChecksumFileOfUnfinishedSnapshot() throws IOException {
        Path digest = Files.createFile(snapshots().resolve("snapshot.3_10.md5"));
        folder.cleanupOldSnapshots(TWO);
        assertThat(digest).exists();
    }

    @Test
    void recomputesSnapshotChecksumWhenChecksumFileIsMissingOrDamaged() throws IOException {
        Path digest = add(10).resolveSibling("snapshot.3_10.md5");
        String before = Files.readString(digest);
        log(11);
        for (String found :
                new String[] {null, "", "nonsense", before.replaceAll("^.", "x"), "0".repeat(32) + " *snapshot.3_10"}) {
            Files.delete(digest);
            if (found != null) {
                Files.writeString(digest, found);
            }
            SingleFileSnapshotInfo last = started().open();
            assertThat(last.getFile().getFileDigest()).as("digest for " + found).hasToString(before.substring(0, 32));
            assertThat(digest).hasContent(before);
        }
    }

    @Test
    void usesOlderSnapshotWhenNewestIsDamaged() throws IOException {
        add(10);
        Path last = add(20);
        flip(last, 20);
        log(11);
        SnapshotStore started = started();
        assertThat(started.open().getIndex()).isEqualTo(10);
        assertThat(started.getLatestSnapshot().getIndex()).isEqualTo(10);
        log(12);
        assertThatThrownBy(() -> started().open())
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining(last + " is damaged at offset 8");
    }

    /**
     * The log may lack the entries between two snapshots if the node received the newer snapshot from the leader and
     * has not purged its old log yet.
     */
    @Test
    void failsToOpenDamagedSnapshotThatCannotBeRebuiltFromLog() throws IOException {
        add(99);
        flip(add(100), 20);
        assertThatThrownBy(() -> started().open()).isInstanceOf(DamagedFileException.class);
    }

    @Test
    void startsWithoutSnapshotIfLogIsComplete() throws IOException {
        flip(add(10), 20);
        assertThat(started().open()).isNull();
    }

    @Test
    void reportsMissingSnapshotWhenLogLacksFirstEntries() throws IOException {
        log(31);
        assertThatThrownBy(() -> started().open())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("begins with entry 31")
                .hasMessageContaining("files are missing");
    }

    @Test
    void doesNotTreatSnapshotFromLaterReleaseAsDamaged() throws IOException {
        add(10);
        Path last = add(20);
        flip(last, 7);
        assertThat(started().open().getIndex()).as("the digest is of version 1").isEqualTo(10);
        Files.delete(last.resolveSibling("snapshot.3_20.md5"));
        assertThatThrownBy(() -> started().open())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(last + " was written by a later release in snapshot format version 3")
                .hasMessageContaining("this release reads version 1");
    }

    @Test
    void deletesPartlyWrittenSnapshotsAtStartup() throws IOException {
        add(10);
        received("one", 20);
        Files.writeString(folder.draft(), "half");
        Files.createDirectories(snapshots().resolveSibling("sm.tmp20260101-000000_000"));
        assertThat(started().open().getIndex()).isEqualTo(10);
        assertThat(names(drafts())).isEmpty();
        assertThat(names(root.toPath())).doesNotContain("sm.tmp20260101-000000_000");
    }

    /** Ratis replaces the snapshot folder with two renames, and the folder does not exist between them. */
    @Test
    void restoresSnapshotFolderAfterInterruptedInstallation() throws IOException {
        add(10);
        received("one", 20);
        Files.move(snapshots(), snapshots().resolveSibling("sm.tmp20260101-000000_000"));
        log(11);
        assertThat(started().open().getIndex()).isEqualTo(10);
        assertThat(names(root.toPath())).doesNotContain("sm.tmp20260101-000000_000");
    }

    @Test
    void deletesPartialSnapshotDownloadsOnceAnotherDownloadCompletes() throws IOException {
        received("one", 20);
        Path complete = received("two", 20);
        Files.createFile(complete.resolve("snapshot.3_20.md5"));
        folder.syncReceived();
        assertThat(names(drafts())).containsExactly("snapshot-two");
    }

    private Path received(String name, long index) throws IOException {
        Path received = Files.createDirectories(drafts().resolve("snapshot-" + name));
        Files.writeString(received.resolve("snapshot.3_" + index), "half");
        return received;
    }
}
