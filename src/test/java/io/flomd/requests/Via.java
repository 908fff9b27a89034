package io.flomd.requests;

/** Interface through which a request reaches the server. */
enum Via {
    /** {@code flom} with a child command. */
    COMMAND,
    /** {@code flom --lease} with a child command. */
    LEASED_COMMAND,
    /** {@code flom --take}. */
    TAKE,
    LIBRARY,
    LEASED_LIBRARY,
    HTTP;

    boolean hasLease() {
        return this != COMMAND && this != LIBRARY;
    }

    boolean isCommand() {
        return hasChild() || this == TAKE;
    }

    boolean hasChild() {
        return this == COMMAND || this == LEASED_COMMAND;
    }

    boolean isLibrary() {
        return this == LIBRARY || this == LEASED_LIBRARY;
    }

    /**
     * Whether this interface gives the user a lease key, which other requests can use to run under the lease's locks.
     */
    boolean hasKey() {
        return hasLease() && !hasChild();
    }
}
