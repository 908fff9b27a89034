package io.flomd.client.failover;

import java.util.HashSet;
import java.util.Set;

/**
 * The part of the {@link Failover} that says which servers one attempt may use. The attempt passes over the addresses
 * twice, and tries the servers that have been silent only in the second pass.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
public final class Candidates {
    private final Set<String> avoided;
    private final Set<String> lastResort;
    private boolean usesLastResort;

    public Candidates(Failover.Attempt plan) {
        this.avoided = new HashSet<>(plan.skipped());
        this.lastResort = plan.lastResort();
    }

    /** Excludes a server from the rest of the attempt. */
    public void avoid(String server) {
        avoided.add(server);
    }

    public boolean avoids(String server) {
        return avoided.contains(server) || lastResort.contains(server) != usesLastResort;
    }

    /** Begins the second pass. Returns false if it has no servers, or has already begun. */
    public boolean switchToLastResort() {
        boolean switches = !usesLastResort && !lastResort.isEmpty();
        usesLastResort |= switches;
        return switches;
    }
}
