package io.flomd.engine;

/** Why a hold has ended. {@link HoldEnds} decides this for the log output, events, timelines, meters and traces. */
public enum HoldEnd {
    /** The holder released the lock, or the time for which a released lock was kept has passed. */
    RELEASED,
    /** The lock belonged to a request that never got all its locks, so no client held it. */
    UNUSED,
    /** An operator revoked the lock or took it over. */
    REVOKED,
    /** The lock reached its maximum hold time. */
    EXPIRED,
    /** The holder's lease expired. */
    NOT_RENEWED,
    /** The process that held the lease ended without a release. */
    CRASHED,
    /** The holder's connection ended before the lock was released. */
    DISCONNECTED,
    /** The holder's node failed or was stopped. */
    NODE_LOST;

    /** Whether the lock ended without the consent of its holder. */
    public boolean isLoss() {
        return this != RELEASED && this != UNUSED;
    }
}
