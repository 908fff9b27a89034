package io.flomd.table.model;

/**
 * How far the news of a grant has come, which decides whether its keep time applies. A client that never learns of its
 * grant runs no job, so keeping its lock would make all other clients skip that job. A delivery only advances, in the
 * order of these constants, whose names are stored.
 */
public enum Delivery {
    /** The client has not been told. The lock is not kept. */
    PENDING,
    /**
     * The grant was sent to a client that may have vanished. The lock is kept if the client releases it or closes its
     * lease, but not if the lease expires.
     */
    SENT,
    /** The client knows of the grant, or the delivery is not tracked. The keep time applies. */
    RECEIVED
}
