package io.flomd.simulation;

import java.util.ArrayList;
import java.util.List;

/** The persistent state of a simulated Raft node, which survives restarts. */
final class RaftDisk {
    private static final int MAX_KEPT = 20;
    private static final int ALL = Integer.MAX_VALUE;

    /** A log entry. The entry with which a leader starts its term has no bytes. */
    static final class Entry {
        private final long term;
        private final byte[] bytes;
        private final int voters;

        Entry(long term, byte[] bytes) {
            this(term, bytes, ALL);
        }

        /** @param voters how many nodes vote from this entry on, counted from the first node */
        Entry(long term, byte[] bytes, int voters) {
            this.voters = voters;
            this.term = term;
            this.bytes = bytes;
        }

        long term() {
            return term;
        }

        byte[] bytes() {
            return bytes;
        }
    }

    /**
     * A snapshot of the state machine.
     *
     * @param index the index of the last entry in the snapshot
     * @param term the term of that entry
     * @param voters the number of voters at that entry
     */
    record Snapshot(long index, long term, int voters, List<byte[]> segments) {}

    long term;
    /** The node that this node voted for in the current term, or -1. */
    int vote = -1;

    Snapshot snapshot = new Snapshot(0, 0, ALL, List.of());
    private final List<Entry> entries = new ArrayList<>();
    /** The index of the last purged entry. */
    private long base;

    private long baseTerm;
    private int baseVoters = ALL;

    long base() {
        return base;
    }

    long last() {
        return base + entries.size();
    }

    long termAt(long index) {
        return index == base ? baseTerm : entry(index).term;
    }

    int votersAt(long index) {
        return index == base ? baseVoters : entry(index).voters;
    }

    Entry entry(long index) {
        return entries.get((int) (index - base - 1));
    }

    /** Returns the entries after this index. */
    List<Entry> entriesAfter(long index) {
        return List.copyOf(entries.subList((int) (index - base), entries.size()));
    }

    void append(Entry entry) {
        entries.add(entry);
    }

    /** Deletes the entries after this index. */
    void truncateAfter(long index) {
        entries.subList((int) (index - base), entries.size()).clear();
    }

    /**
     * Stores a snapshot that this node has taken, and purges all but a few of the log entries that the snapshot covers.
     */
    void keep(Snapshot taken, int entriesKept) {
        snapshot = taken;
        long newBase = Math.max(base, taken.index - entriesKept % MAX_KEPT);
        baseTerm = termAt(newBase);
        baseVoters = votersAt(newBase);
        entries.subList(0, (int) (newBase - base)).clear();
        base = newBase;
    }

    /** Replaces the log with a snapshot of another node. */
    void install(Snapshot installed) {
        snapshot = installed;
        entries.clear();
        base = installed.index;
        baseTerm = installed.term;
        baseVoters = installed.voters;
    }
}
