package io.flomd.cluster;

import io.flomd.engine.FatalErrorHandler;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A second copy of the {@link ClusterState} that applies the same entries in the background. Snapshots and digests are
 * computed from this copy, so that the live state never has to pause. The price is twice the memory.
 *
 * <p>While a snapshot is being read, this copy stops at the snapshot's last entry and later entries queue up. If the
 * queue grows too large, the snapshot is aborted.
 *
 * <p>Only one thread at a time may call {@link #add}, {@link #begin} and {@link #segments}. Any thread may read the
 * segments.
 */
final class SnapshotReplica {
    /** When the queued entries reach this total size, a background task starts to apply them. */
    static final long LAZY_BYTES = 256 * 1024;
    /**
     * When the queued entries exceed this total size, a snapshot that is in progress is aborted. The snapshot is
     * retried later.
     */
    static final long MAX_WAITING_BYTES = 64 * 1024 * 1024;

    private final Executor background;
    private final DigestSink digests;
    private final FatalErrorHandler fatalErrors;
    private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong added = new AtomicLong();
    private volatile boolean isStopped;
    /** This object's monitor guards this field and those below. */
    private ClusterState table = new ClusterState(new TableListener());
    /** Digest to compute before the next entry is applied, if any. */
    private @Nullable TableDigest digest;

    private long applied;
    private @Nullable Snapshot snapshot;

    private static final class Entry {
        private final long term;
        private final byte[] bytes;

        Entry(long term, byte[] bytes) {
            this.term = term;
            this.bytes = bytes;
        }
    }

    @FunctionalInterface
    interface DigestSink {
        void accept(long check, long digest);
    }

    private final class TableListener implements ClusterState.Listener {
        @Override
        public void onApplied(LockCommand command, List<LockEffect> effects) {
            // Do nothing: this is the background copy of the state, and only the live state notifies observers.
        }

        @Override
        public void onCheck(long number) {
            digest = new TableDigest(number);
        }
    }

    /** @param background runs long tasks; rejects them while this node shuts down */
    SnapshotReplica(Executor background, DigestSink digests, FatalErrorHandler fatalErrors) {
        this.background = background;
        this.digests = digests;
        this.fatalErrors = fatalErrors;
    }

    /** Replaces this copy with a snapshot of the live state. */
    synchronized void begin(Iterator<byte[]> segments) {
        waiting.clear();
        waitingBytes.set(0);
        applied = added.get();
        snapshot = null;
        digest = null;
        table = ClusterState.restore(segments, new TableListener());
    }

    /** Queues an entry that the live state has applied. */
    void add(long term, byte[] entry) {
        waiting.add(new Entry(term, entry));
        added.incrementAndGet();
        long bytes = waitingBytes.addAndGet(entry.length);
        if (bytes > MAX_WAITING_BYTES) {
            // The background task or the snapshot's reader is too slow. Apply entries on this thread to free memory.
            abortSnapshot();
            while (waitingBytes.get() > MAX_WAITING_BYTES && applyNext()) {
                // Stop as soon as the queue is below its limit.
            }
        }
        if (bytes > LAZY_BYTES) {
            catchUp();
        }
    }

    void catchUp() {
        if (scheduled.compareAndSet(false, true)) {
            execute(this::catchUpInBackground);
        }
    }

    private void execute(Runnable task) {
        try {
            background.execute(task);
        } catch (RejectedExecutionException e) {
            // This node is shutting down.
        }
    }

    private void catchUpInBackground() {
        scheduled.set(false);
        try {
            while (applyNext()) {
                // applyNext() releases the monitor after each entry, so that a snapshot can start between two entries.
            }
        } catch (Throwable failure) {
            fatalErrors.onFatalError("the copy of the table for snapshots", failure);
        }
    }

    /**
     * Does one step of work: adds a segment to the pending digest, or applies the next entry. Returns false if no entry
     * is queued, or if a snapshot is being read and the next entry comes after it.
     */
    private synchronized boolean applyNext() {
        TableDigest wanted = digest;
        if (wanted != null) {
            Long value = wanted.update(table);
            if (value != null) {
                digest = null;
                execute(() -> digests.accept(wanted.check, value));
            }
            return true;
        }
        if (snapshot != null && applied == snapshot.lastEntry) {
            return false;
        }
        Entry next = waiting.poll();
        if (next == null) {
            return false;
        }
        waitingBytes.addAndGet(-next.bytes.length);
        applied++;
        table.apply(next.term, next.bytes);
        return true;
    }

    private synchronized void abortSnapshot() {
        snapshot = null;
        digest = null;
    }

    /** Returns a snapshot of the state after the last added entry, and aborts any unfinished snapshot. */
    synchronized Iterator<byte[]> segments() {
        Snapshot begun = new Snapshot(added.get());
        snapshot = isStopped ? null : begun;
        return begun;
    }

    /**
     * Makes all later snapshots fail. The log shuts down slightly after the engine. A snapshot taken in between would
     * claim to include log entries that this copy never received.
     */
    void stop() {
        isStopped = true;
    }

    private final class Snapshot implements Iterator<byte[]> {
        private final long lastEntry;
        private @Nullable Iterator<byte[]> segments;
        private boolean ended;

        Snapshot(long lastEntry) {
            this.lastEntry = lastEntry;
        }

        @Override
        public boolean hasNext() {
            return !ended;
        }

        /**
         * Returns the next segment.
         *
         * @throws IllegalStateException if the snapshot was aborted
         */
        @Override
        public byte[] next() {
            if (ended) {
                throw new NoSuchElementException("the snapshot is complete");
            }
            while (applyNext()) {
                // Apply all entries that belong to the snapshot.
            }
            synchronized (SnapshotReplica.this) {
                if (snapshot != this) {
                    throw new IllegalStateException(
                            "the snapshot took too long, another one was started, or the server is stopping");
                }
                if (segments == null) {
                    segments = table.segments();
                }
                byte[] segment = segments.next();
                if (!segments.hasNext()) {
                    ended = true;
                    snapshot = null;
                    // Resume applying the queued entries now, because one of those entries may start a consistency
                    // check.
                    catchUp();
                }
                return segment;
            }
        }
    }

    /** Digest of the state, computed segment by segment. The state must not change meanwhile. Not thread-safe. */
    static final class TableDigest {
        private final long check;
        private final MessageDigest digest;
        private @Nullable Iterator<byte[]> segments;

        TableDigest(long check) {
            this.check = check;
            try {
                digest = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("SHA-256 is not available", e);
            }
        }

        /** Adds the next segment to the digest. Returns the digest if that was the last segment, and null otherwise. */
        @Nullable
        Long update(ClusterState table) {
            Iterator<byte[]> remaining = segments == null ? table.segments() : segments;
            segments = remaining;
            digest.update(remaining.next());
            return remaining.hasNext()
                    ? null
                    : (Long) ByteBuffer.wrap(digest.digest()).getLong();
        }
    }
}
