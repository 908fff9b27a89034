package io.flomd.table;

import io.flomd.table.model.TableLimit;

/** Counts the memory of jobs, run IDs and pauses. Together they may use half of {@link TableLimit#TABLE_BYTES}. */
final class JobMemory {
    /** From this share of a limit on, a job with run IDs needs attention. */
    static final double NEARLY_FULL = 0.9;

    private final LockTable table;
    private long bytes;

    JobMemory(LockTable table) {
        this.table = table;
    }

    boolean hasRoomFor(long more) {
        return bytes + more <= maxBytes() && table.memory.hasRoomFor(more);
    }

    boolean isNearlyFull() {
        return bytes >= NEARLY_FULL * maxBytes();
    }

    double usage() {
        return (double) bytes / maxBytes();
    }

    void add(long change) {
        bytes += change;
        table.memory.add(change);
    }

    private long maxBytes() {
        return table.state.limits.get(TableLimit.TABLE_BYTES) / 2;
    }
}
