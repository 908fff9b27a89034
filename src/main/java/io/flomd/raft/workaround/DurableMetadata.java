package io.flomd.raft.workaround;

import io.flomd.raft.storage.ConfigurationFile;
import io.flomd.raft.storage.MetadataFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.jspecify.annotations.Nullable;

/**
 * Stores the term, the vote and the configuration so that a failed write loses none of them. Ratis 3.3.1 writes a
 * temporary file, but renames it even if the write has failed, and never syncs the rename. After such a failure, a
 * candidate holds no more elections, and a lost configuration is only logged. Thread-safe.
 */
public final class DurableMetadata implements RaftStorageMetadataFile {
    private record Installed(LogEntryProto configuration, long snapshotIndex) {}

    private final MetadataFile file;
    private final ConfigurationFile configurationFile;
    private final Consumer<IOException> onFailure;
    private volatile RaftStorageMetadata stored;
    /** What came with the last installed snapshot. Guarded by {@link #configurationFile}. */
    private @Nullable Installed installed;

    private DurableMetadata(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
        this.file = MetadataFile.in(folder(storage));
        this.configurationFile = ConfigurationFile.in(folder(storage));
        this.onFailure = onFailure;
        this.stored = storage.getMetadataFile().getMetadata();
    }

    /**
     * Makes Ratis store its term and vote through this class. Ratis has no public method for this.
     *
     * @param onFailure called if a write fails, before Ratis learns of it
     */
    @SuppressWarnings("unchecked") // Ratis uses the referenced object only through its interface
    public static void install(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
        ((AtomicReference<RaftStorageMetadataFile>) field(field(storage, "metaFile"), "ref"))
                .set(new DurableMetadata(storage, onFailure));
    }

    private static Object field(Object owner, String name) {
        return RatisFields.read(RatisFields.of(owner.getClass().getName(), name), owner);
    }

    /** Returns the instance that is {@linkplain #install installed} in this storage. */
    public static DurableMetadata of(RaftStorage storage) {
        return (DurableMetadata) storage.getMetadataFile();
    }

    /**
     * Stores a configuration that Ratis has applied, unless the disk already has that one or a later one. If an
     * installed snapshot covers the entry, Ratis has just overwritten the snapshot's configuration, which is restored.
     */
    public void storeApplied(LogEntryProto applied) {
        synchronized (configurationFile) {
            storeIfLater(
                    installed != null && applied.getIndex() <= installed.snapshotIndex()
                            ? installed.configuration()
                            : applied);
        }
    }

    /** Stores the configuration that the leader has sent with a snapshot, before that snapshot replaces the log. */
    void storeReceived(LogEntryProto configuration) throws IOException {
        synchronized (configurationFile) {
            configurationFile.write(configuration);
        }
    }

    /**
     * Keeps the configuration of an installed snapshot on the disk. Ratis stores each configuration that it applies,
     * and may be applying earlier entries during the installation and just after it.
     */
    void storeInstalled(LogEntryProto configuration, long snapshotIndex) {
        synchronized (configurationFile) {
            installed = new Installed(configuration, snapshotIndex);
            storeIfLater(configuration);
        }
    }

    private void storeIfLater(LogEntryProto configuration) {
        try {
            LogEntryProto found = configurationFile.read();
            if (found == null || found.getIndex() < configuration.getIndex()) {
                configurationFile.write(configuration);
            }
        } catch (IOException e) {
            onFailure.accept(e);
        }
    }

    private static Path folder(RaftStorage storage) {
        return storage.getStorageDir().getCurrentDir().toPath();
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return stored;
    }

    @Override
    public synchronized void persist(RaftStorageMetadata next) throws IOException {
        if (!next.equals(stored)) {
            try {
                file.write(next.getTerm(), next.getVotedFor().toString());
            } catch (IOException e) {
                onFailure.accept(e);
                throw e;
            }
            stored = next;
        }
    }
}
