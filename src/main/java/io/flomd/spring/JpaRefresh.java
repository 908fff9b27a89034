package io.flomd.spring;

/** What a {@link Locked} call does with JPA entities that were read before the lock and have changed since. */
public enum JpaRefresh {
    /**
     * Refreshes them, unless that would hide a conflict from Hibernate. If an entity has a new version or its row was
     * deleted, the call fails before the method runs.
     */
    SAFE,
    /**
     * Also adopts new versions, and detaches entities whose rows were deleted. {@code @Version} then no longer protects
     * a value that was computed before the lock.
     */
    ADOPT,
    /** Neither compares nor refreshes them. */
    OFF
}
