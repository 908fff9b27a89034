package io.flomd.engine;

/** Whether effects may be sent to a client. */
public enum Validity {
    VALID,
    /**
     * The node may have been suspended, and is checking with the other nodes whether its clients still hold their
     * locks. The caller must hold back the effects and ask again soon.
     */
    UNCONFIRMED,
    /** The client has lost its session, and others may hold its locks. A final effect that reports this will follow. */
    OUTDATED
}
