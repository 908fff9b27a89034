package io.flomd.raft.storage;

import io.flomd.cluster.ReplicatedStateMachine;
import io.flomd.engine.FatalErrorHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.Daemon;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a snapshot on a background thread whenever the log has grown enough or the table level has risen, and keeps
 * the last two snapshots. The log is purged only up to the older snapshot, so that a slow follower can still catch up
 * from log entries. This matters because a follower loses its clients' sessions if it has to install a snapshot.
 */
public final class SnapshotManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotManager.class);

    private static final long NONE = -1;

    public final SnapshotStore folder = new SnapshotStore();
    private final ReplicatedStateMachine machine;
    private final long minLogBytes;
    private final FatalErrorHandler fatalErrors;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(task ->
            Daemon.newBuilder().setName("flom-snapshots").setRunnable(task).build());

    /** Incremented to cancel the snapshot that is being written. */
    private volatile long generation;
    /** Whether Ratis is replacing this node's snapshots with a snapshot from the leader. */
    private boolean isReplaced;

    private volatile boolean isWriting;
    /**
     * The index up to which the log can be purged. It is reset to -1 once {@link #offer} has passed the index to Ratis.
     */
    private volatile long purgeable = NONE;

    /** The {@linkplain ReplicatedStateMachine#risenLevel rise} that the last snapshot of this process includes. */
    private volatile int savedRise;

    private long logBytes;
    /** Size of the last snapshot; 0 if there is none. */
    public volatile long lastBytes;
    /** Time of the last snapshot, in milliseconds since the epoch; 0 if there is none. */
    public volatile long lastMillis;

    public SnapshotManager(ReplicatedStateMachine machine, long minLogBytes, FatalErrorHandler fatalErrors) {
        this.machine = machine;
        this.minLogBytes = minLogBytes;
        this.fatalErrors = fatalErrors;
    }

    /**
     * Restores the state machine from the last snapshot.
     *
     * @return the last entry in the snapshot, or null if there is none
     * @throws IOException for the reasons given at {@link SnapshotStore#open}
     */
    public synchronized @Nullable TermIndex restore() throws IOException {
        generation++;
        isReplaced = false;
        purgeable = NONE;
        SingleFileSnapshotInfo last = folder.open();
        if (last == null) {
            return null;
        }
        Path file = last.getFile().getPath();
        try (SnapshotFile segments = SnapshotFile.open(file)) {
            machine.restore(last.getIndex(), segments);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(file + " cannot be read: " + e.getMessage());
        }
        recordFileStatistics(file);
        return last.getTermIndex();
    }

    /** Cancels the snapshot that this node is writing, because Ratis is about to install a snapshot from the leader. */
    public synchronized void prepareReplacement() {
        generation++;
        isReplaced = true;
        try {
            folder.syncReceived();
        } catch (IOException e) {
            fatalErrors.onFatalError("the disk", e);
        }
    }

    /**
     * Starts a snapshot if one is due. Takes no lock, because the thread that applies entries must not block.
     *
     * @param entryBytes bytes of the entries since the last call
     * @return the index up to which the log can be purged, or -1
     */
    public long offer(TermIndex applied, long entryBytes) {
        logBytes += entryBytes;
        long older = purgeable;
        if (older != NONE) {
            purgeable = NONE;
            return older;
        }
        int rise = machine.risenLevel();
        if (!isWriting && (rise > savedRise || logBytes >= Math.max(minLogBytes, lastBytes))) {
            isWriting = true;
            logBytes = 0;
            Iterator<byte[]> segments = machine.segments();
            long startGeneration = generation;
            writer.execute(() -> write(applied, rise, segments, startGeneration));
        }
        return NONE;
    }

    private void write(TermIndex at, int rise, Iterator<byte[]> segments, long startGeneration) {
        try {
            Path draft = folder.draft();
            MD5Hash digest = SnapshotFile.write(draft, segments, () -> generation != startGeneration);
            finish(at, rise, draft, digest, startGeneration);
        } catch (IllegalStateException e) {
            LOG.warn("abandoned a snapshot and will write another one: {}", e.getMessage());
            isWriting = false;
        } catch (Throwable failure) {
            try {
                // The draft may have taken the space that the next start needs.
                Files.deleteIfExists(folder.draft());
            } catch (IOException e) {
                failure.addSuppressed(e);
            } finally {
                fatalErrors.onFatalError("writing a snapshot", failure);
            }
        }
    }

    private synchronized void finish(TermIndex at, int rise, Path draft, @Nullable MD5Hash digest, long startGeneration)
            throws IOException {
        if (digest == null || generation != startGeneration || isReplaced) {
            Files.deleteIfExists(draft);
            isWriting = false;
            return;
        }
        SingleFileSnapshotInfo older = folder.getLatestSnapshot();
        recordFileStatistics(folder.add(at, draft, digest));
        LOG.info("saved a snapshot of {} bytes, up to entry {}", lastBytes, at.getIndex());
        purgeable = older == null ? NONE : older.getIndex();
        savedRise = rise;
        isWriting = false;
    }

    private void recordFileStatistics(Path file) throws IOException {
        lastBytes = Files.size(file);
        lastMillis = Files.getLastModifiedTime(file).toMillis();
    }

    @Override
    public synchronized void close() {
        generation++;
        writer.shutdown();
    }
}
