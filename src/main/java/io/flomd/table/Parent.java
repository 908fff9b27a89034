package io.flomd.table;

import org.jspecify.annotations.Nullable;

/**
 * Names the held lock under which a part of a request runs.
 *
 * @param token fencing token of the lock; 0 if a lease is named
 * @param lease lease that holds the lock; null if a token is named
 * @param isOptional whether the part is an ordinary one if no such lock is held on its name or above it
 */
public record Parent(long token, @Nullable LeaseKey lease, boolean isOptional) {
    /** @throws IllegalArgumentException unless there is either a positive token or a lease */
    public Parent {
        if (token < 0 || (token == 0) == (lease == null)) {
            throw new IllegalArgumentException("a parent needs either a positive token or a lease");
        }
    }
}
