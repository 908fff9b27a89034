package io.flomd.table.model;

import org.jspecify.annotations.Nullable;

/**
 * Identifies the parent lock of a child request, either by its fencing token or by the lease that holds it.
 *
 * @param token fencing token of the lock; 0 if a lease is named
 * @param lease lease that holds the lock; null if a token is named
 * @param isOptional whether to fall back to an ordinary lock if no such parent is held on the requested name or an
 *     ancestor path
 */
public record Parent(long token, @Nullable LeaseKey lease, boolean isOptional) {
    /** @throws IllegalArgumentException unless there is either a positive token or a lease */
    public Parent {
        if (token < 0 || (token == 0) == (lease == null)) {
            throw new IllegalArgumentException("a parent needs either a positive token or a lease");
        }
    }
}
