package io.flomd.wire;

/**
 * The attributes with which a client states how long it needs to stop its work after it has lost a lock.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param millis not negative; a server cuts it to {@link #MAX_MILLIS}
 * @param outlivesProcess whether the work can continue when the client's process has ended
 */
public record StopAttributes(long millis, boolean outlivesProcess) {
    /** The longest time for which a server keeps a lost lock: one hour, and the margin of a client. */
    public static final long MAX_MILLIS = 3_602_000;

    /** On a connection without a lease, this says that all work has ended, and closes the session. */
    public static final StopAttributes STOPPED = new StopAttributes(0, false);
}
