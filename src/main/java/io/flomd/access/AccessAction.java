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
    /** Request a lock as a member of a group. Such a request replaces the waiting requests of the same group. */
    REPLACE,
    SHUTDOWN,
    /** Ask for the server's address, by multicast or on a connection. */
    DISCOVER;

    boolean hasResource() {
        return this != SHUTDOWN && this != DISCOVER;
    }

    /**
     * Whether this action is allowed only by allow rules that name it explicitly. This is true for the actions that
     * affect other clients.
     */
    boolean mustBeNamed() {
        return this == SHUTDOWN || this == PRIORITY || this == REPLACE;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
