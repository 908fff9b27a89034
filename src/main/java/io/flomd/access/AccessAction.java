package io.flomd.access;

import java.util.Locale;

/** An action that an access rule can allow or deny. */
public enum AccessAction {
    LOCK,
    /** Wait for a lock, or for its resource to be created. */
    WAIT,
    /** Create a missing resource with a lock request, and set the resource's lifespan. */
    CREATE,
    /** Request a lock with a priority above 0, which overtakes other waiters. */
    PRIORITY,
    /** Request a lock with a group, which replaces the waiting requests of that group. */
    REPLACE,
    SHUTDOWN,
    /** Ask for the server's address, by multicast or on a connection. */
    DISCOVER;

    boolean hasResource() {
        return this != SHUTDOWN && this != DISCOVER;
    }

    /**
     * Whether an allow rule covers this action only if it names it explicitly. This applies to actions that affect
     * other clients.
     */
    boolean mustBeNamed() {
        return this == SHUTDOWN || this == PRIORITY || this == REPLACE;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
