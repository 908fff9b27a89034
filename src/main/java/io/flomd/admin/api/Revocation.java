package io.flomd.admin.api;

import io.flomd.web.credential.Caller;

/**
 * An operator's request to revoke a lock or a session.
 *
 * @param isImmediate whether the locks are free at once, without time for their holder to stop
 */
record Revocation(Caller caller, String reason, boolean isImmediate) {
    /** Returns the reason with the operator's name. */
    String signedReason() {
        return caller.signedReason(reason);
    }
}
