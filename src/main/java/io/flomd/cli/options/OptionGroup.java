package io.flomd.cli.options;

import java.util.List;

/** A section of the help and of the manual page. */
enum OptionGroup {
    LOCK("What to lock"),
    WAIT("Waiting"),
    COMMAND("Running the command"),
    JOB("Scheduled jobs"),
    LEASE("Leases and reservations"),
    OPERATE("Inspecting and operating the service"),
    SERVER("Finding the server"),
    NETWORK("Network and TLS"),
    GENERAL("Configuration and diagnostics");

    final String title;

    OptionGroup(String title) {
        this.title = title;
    }

    /**
     * Returns the actions that use the options of this group by default. An empty list means that all actions accept
     * these options. That is needed because aliases and wrapper scripts often pass the server's address and the TLS
     * files to every invocation.
     */
    List<Action> actions() {
        if (this == LOCK || this == WAIT || this == LEASE) {
            return List.of(Action.RUN, Action.TAKE);
        }
        return this == COMMAND || this == JOB ? List.of(Action.RUN) : List.of();
    }
}
