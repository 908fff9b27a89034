package io.flomd.requests;

import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A lock request in a script, independent of the interface that sends it. Times are in hours, and 0 means none.
 *
 * @param client number of the client; all requests of one client use the same lease and the same thread
 * @param waitHours {@link #FOREVER}, or 0 for a request that does not wait
 * @param ttlHours time to live of the lease
 */
record Ask(
        int id,
        int client,
        Via via,
        List<Part> parts,
        @Nullable Under under,
        int priority,
        @Nullable String group,
        @Nullable String reason,
        int waitHours,
        int holdHours,
        int keepHours,
        int ttlHours,
        Set<Flag> flags)
        implements Step {
    static final int FOREVER = -1;

    /** A time to live that is longer than any script runs. */
    static final int LONG_TTL_HOURS = 480;

    /** Value of {@code --kill-after}, in seconds. */
    static final int KILL_AFTER_SECONDS = 45;

    enum Flag {
        TAKE_OVER,
        /** The lock is owned by the client's thread. */
        OWNED,
        /** The request is an upgrade, and lists all locks that the client's thread already owns. */
        BESIDE,
        /** The library acquires the lock asynchronously, and an HTTP client waits for the result with a long poll. */
        ASYNC,
        KEEP_IF_SUCCESS,
        /** The flom command terminates its child process when the lock is lost. */
        TERMINATE
    }

    record Part(
            String name,
            String mode,
            int quantity,
            @Nullable String element,
            boolean creates,
            int lifespanHours) {
        boolean hasModes() {
            return isPath() || name.matches("[a-z]+");
        }

        boolean isPath() {
            return name.startsWith("/");
        }

        boolean isSet() {
            return name.contains(".");
        }

        boolean isPool() {
            return name.contains("[") && !name.startsWith("_");
        }

        boolean canBeKept() {
            return hasModes() || isPool();
        }

        boolean isSameOrBelow(String other) {
            return name.equals(other) || name.startsWith(other + "/");
        }

        boolean overlaps(Part other) {
            return isSameOrBelow(other.name) || other.isSameOrBelow(name);
        }

        Part withMode(String other) {
            return hasModes() ? new Part(name, other, quantity, element, creates, lifespanHours) : this;
        }

        @Override
        public String toString() {
            return name
                    + (hasModes() ? " " + mode : "")
                    + (quantity == 1 ? "" : " x" + quantity)
                    + (element == null ? "" : " " + element)
                    + (creates ? "" : " no-create")
                    + (lifespanHours == 0 ? "" : " lifespan=" + lifespanHours + "h");
        }
    }

    /** Identifies the parent request, under whose locks this request runs. */
    record Under(int request, By by) {}

    enum By {
        TOKEN,
        KEY,
        KEY_IF_HELD
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }

    boolean isUnder(By by) {
        return under != null && under.by == by;
    }

    Ask withMode(String mode) {
        List<Part> changed = parts.stream().map(part -> part.withMode(mode)).toList();
        return new Ask(
                id, client, via, changed, under, priority, group, reason, waitHours, holdHours, keepHours, ttlHours,
                flags);
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ");
        text.add("Ask " + id + " by " + via + (via.isCommand() ? "" : " client " + client) + ": " + parts);
        if (under != null) {
            text.add("under=" + under.by + "-of-" + under.request);
        }
        add(text, priority > 0, "priority=" + priority);
        add(text, group != null, "group=" + group);
        add(text, reason != null, "reason=" + reason);
        add(text, waitHours != FOREVER, "wait=" + waitHours + "h");
        add(text, holdHours > 0, "hold=" + holdHours + "h");
        add(text, keepHours > 0, "keep=" + keepHours + "h");
        add(text, via.hasLease() && ttlHours != LONG_TTL_HOURS, "ttl=" + ttlHours + "h");
        flags.forEach(flag -> text.add(flag.name()));
        return text.toString();
    }

    private static void add(StringJoiner text, boolean isPresent, String option) {
        if (isPresent) {
            text.add(option);
        }
    }
}
