package io.flomd.cluster;

import io.flomd.table.CommandCodec;
import io.flomd.table.SnapshotReader;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.model.LockCommand;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of a log entry: a {@link Head} followed by {@link EntryOperations}. Once a version of the format is
 * released, its fields never change. New content is added by defining new kinds of operations.
 */
final class EntryCodec {
    /** Version that this release writes. */
    static final int VERSION = 2;
    /** The version that releases before 0.3 write. This release only reads it. */
    static final int VERSION_1 = 1;

    private EntryCodec() {}

    /**
     * The header of an entry.
     *
     * @param term the term of the leader that created the entry
     * @param wallMicros the leader's wall clock, in microseconds since the epoch
     * @param elapsedMicros how long the leader had been in office, by its monotonic clock
     * @param start the term's settings in its first entry, and null in all other entries
     */
    record Head(
            int version,
            long term,
            long wallMicros,
            long elapsedMicros,
            @Nullable TermStart start) {}

    /**
     * The settings for a leader's term.
     *
     * @param leaseMicros the time after which a node without heartbeats is expired
     */
    record TermStart(long leaseMicros, LockCommand.Configure settings) {}

    static void writeHead(SnapshotWriter out, Head head) {
        out.writeInt(head.version);
        out.writeLong(head.term);
        out.writeLong(head.wallMicros);
        out.writeLong(head.elapsedMicros);
        TermStart start = head.start;
        out.writeBoolean(start != null);
        if (start != null) {
            out.writeLong(start.leaseMicros);
            CommandCodec.write(start.settings, out);
        }
    }

    /** @throws IllegalArgumentException if the entry is damaged or was written by a later release */
    static Head readHead(SnapshotReader in) {
        int version = in.readInt();
        if (version != VERSION && version != VERSION_1) {
            throw new IllegalArgumentException("a log entry has version " + version + ", but this release supports"
                    + " versions up to "
                    + VERSION + ": a later release must have written it");
        }
        long term = in.readLong();
        long wallMicros = in.readLong();
        long elapsedMicros = in.readLong();
        return new Head(version, term, wallMicros, elapsedMicros, in.readBoolean() ? readStart(in, wallMicros) : null);
    }

    private static TermStart readStart(SnapshotReader in, long wallMicros) {
        long leaseMicros = in.readLong();
        if (CommandCodec.read(in, wallMicros) instanceof LockCommand.Configure settings) {
            return new TermStart(leaseMicros, settings);
        }
        throw in.damaged("a term must begin with settings");
    }
}
