package io.flomd.table.model;

/** What a server knows about a client whose connection has ended. Commands store the names of these constants. */
public enum Disconnect {
    /** The client may be alive, because a proxy, a firewall or the server has closed the connection. */
    BROKEN,
    /** The server has told the client of a revocation, and keeps the connection open until its work has ended. */
    REVOKED,
    /** The client's own host has closed the connection without notice, so its process has ended. */
    PROCESS_ENDED,
    /** The client has said that its work has ended, or has been silent for so long that it must have stopped. */
    WORK_ENDED
}
