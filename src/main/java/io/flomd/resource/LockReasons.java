package io.flomd.resource;

/**
 * Reasons for a lock that have a meaning for the server.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class LockReasons {
    /** Marks the candidates of an election, whose holds and waits are meant to last indefinitely. */
    public static final String ELECTION = "leader election";

    private LockReasons() {}
}
