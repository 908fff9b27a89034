package io.flomd.table;

import io.flomd.table.model.TableLimit;

/**
 * Tracks the estimated heap size of a table and enforces {@link TableLimit#TABLE_BYTES}. The sizes come from
 * {@link MemoryEstimate}, so every replica reaches the limit at the same command.
 */
final class MemoryAccount {
    private final TableState state;
    private final Leases leases;

    /** The estimated size of the table, excluding leases. {@link Leases} computes their size from its own counters. */
    private long bytes;

    MemoryAccount(TableState state, Leases leases) {
        this.state = state;
        this.leases = leases;
    }

    long bytes() {
        return bytes + leases.bytes();
    }

    /** Adds bytes to the total, or subtracts them if the argument is negative. */
    void add(long change) {
        bytes += change;
    }

    /** Replaces the size that was last counted for the resource with its current size. */
    void recount(Resource resource) {
        long current = resource.bytes();
        bytes += current - resource.countedBytes;
        resource.countedBytes = current;
    }

    boolean hasRoomFor(long additionalBytes) {
        return additionalBytes <= state.limits.get(TableLimit.TABLE_BYTES) - bytes();
    }
}
