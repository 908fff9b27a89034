package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.fixed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.raft.storage.ConfigurationFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link DurableMetadata}, and fails when Ratis no longer needs it. */
class DurableMetadataTest {
    @TempDir
    private Path folder;

    @Test
    void unpatchedRatisReplacesFileAfterFailedWrite() throws IOException {
        Path file = Files.writeString(folder.resolve("raft-meta"), "term=1");
        try (AtomicFileOutputStream out = new AtomicFileOutputStream(file.toFile())) {
            assertThatThrownBy(() -> out.write(new byte[0], 0, 1)).isInstanceOf(IndexOutOfBoundsException.class);
        }

        assertThat(file)
                .as(fixed("keeps a file that it cannot replace", "DurableMetadata"))
                .isEmptyFile();
    }

    @Test
    void reportsFailedWriteAndKeepsEarlierVoteInFormatOfRatis() throws IOException {
        RaftStorageMetadata vote = RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("n2@5f0c6c527f0a4a52"));
        RaftStorageMetadata next = RaftStorageMetadata.valueOf(8, null);
        List<IOException> failures = new ArrayList<>();
        try (RaftStorage storage = open()) {
            DurableMetadata.install(storage, failures::add);
            storage.getMetadataFile().persist(vote);
            Files.createDirectory(folder.resolve("current/raft-meta.draft"));

            assertThatThrownBy(() -> storage.getMetadataFile().persist(next)).isIn(failures);
        }
        try (RaftStorage unpatched = open()) {
            assertThat(unpatched.getMetadataFile().getMetadata()).isEqualTo(vote);
        }
    }

    /** The leader sends its current configuration, which may be uncommitted, so a later leader can replace it. */
    @Test
    void prefersConfigurationOfInstalledSnapshotOnlyToEntriesThatItCovers() throws IOException {
        ConfigurationFile file = ConfigurationFile.in(folder.resolve("current"));
        try (RaftStorage storage = open()) {
            DurableMetadata.install(storage, failure -> {});
            DurableMetadata.of(storage).storeReceived(configuration(20));

            apply(storage, configuration(9));
            assertThat(file.read()).as("before the installation").isEqualTo(configuration(9));

            DurableMetadata.of(storage).storeInstalled(configuration(20), 10);
            assertThat(file.read()).isEqualTo(configuration(20));

            apply(storage, configuration(10));
            assertThat(file.read()).isEqualTo(configuration(20));

            apply(storage, configuration(11));
            assertThat(file.read()).isEqualTo(configuration(11));
        }
    }

    private static void apply(RaftStorage storage, LogEntryProto configuration) throws IOException {
        ((RaftStorageImpl) storage).writeRaftConfiguration(configuration);
        DurableMetadata.of(storage).storeApplied(configuration);
    }

    private static LogEntryProto configuration(long index) {
        return LogEntryProto.newBuilder()
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                .build();
    }

    private RaftStorage open() throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(folder.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
        storage.initialize();
        return storage;
    }
}
