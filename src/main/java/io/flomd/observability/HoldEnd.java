package io.flomd.observability;

import io.flomd.table.LeaseCommand;
import io.flomd.table.LockCommand;

/** Why a holder stopped holding a lock, as meters and traces report it. */
enum HoldEnd {
    /** The holder released the lock. */
    RELEASED,
    /** An operator revoked the lock or took it over. */
    REVOKED,
    /** The holder's connection, lease or node was lost, or the hold time expired. */
    LOST;

    /** Returns the reason for the locks that this command has freed. */
    static HoldEnd causedBy(LockCommand command) {
        if (command instanceof LockCommand.RevokeLock
                || command instanceof LockCommand.RevokeSession
                || (command instanceof LeaseCommand.Acquire acquire
                        && acquire.request().options().takesOver())) {
            return REVOKED;
        }
        return command instanceof LockCommand.Release || command instanceof LeaseCommand ? RELEASED : LOST;
    }
}
