package io.flomd.table.model;

/**
 * How long a client needs to stop its work after it has lost a lock. If its locks end without its release, the table
 * keeps them for this time, or until the release arrives. From table level 8 on.
 *
 * @param micros cut to {@link #MAX_MICROS}; 0 if the locks are free at once
 * @param outlivesProcess whether the work can continue when the client's process has ended, as a command's does
 */
public record StopTime(long micros, boolean outlivesProcess) {
    /** The longest stop time. Clients rely on it, so it is part of the protocol and has no setting. */
    public static final long MAX_MICROS = 3_602_000_000L;

    /** Work that outlives its process is killed within the longest session timeout once its connection has closed. */
    private static final long KILLED_WITHIN_MICROS = 30_000_000;

    public static final StopTime NONE = new StopTime(0, false);

    /** @throws IllegalArgumentException if the time is negative */
    public StopTime {
        if (micros < 0) {
            throw new IllegalArgumentException("a client cannot stop within " + micros + " microseconds");
        }
        micros = Math.min(micros, MAX_MICROS);
        outlivesProcess &= micros > 0;
    }

    /** Like the constructor, for a time that may be too long to count in microseconds. */
    public static StopTime ofMillis(long millis, boolean outlivesProcess) {
        return new StopTime(Math.min(millis, MAX_MICROS) * 1_000, outlivesProcess);
    }

    /** Returns the time that the client needs after its connection has ended in this way. */
    public StopTime after(Disconnect how) {
        return outlivesProcess && how != Disconnect.REVOKED
                ? new StopTime(Math.min(micros, KILLED_WITHIN_MICROS), true)
                : this;
    }

    /** Whether the client's work may still be running after its connection has ended in this way. */
    public boolean appliesAfter(Disconnect how) {
        return switch (how) {
            case BROKEN, REVOKED -> true;
            case PROCESS_ENDED -> outlivesProcess;
            case WORK_ENDED -> false;
        };
    }
}
