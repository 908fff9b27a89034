package io.flomd.table.model;

import io.flomd.text.BoundedText;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a lock request that are flomd's extensions of FLoM. The table supports them from table level 3 on.
 *
 * @param priority 0 to {@link #MAX_PRIORITY}; waiters with a higher priority are granted first
 * @param group label, or null; the request replaces waiting requests for the same name with the same label
 * @param element element of a set that the request needs; null for any
 * @param reason text that other clients see, cut to {@link #MAX_REASON_LENGTH} characters, or null
 * @param takesOver whether holders that block the request lose their locks to it
 * @param waitedMillis how long the client has already waited on other servers. The table uses this time to decide which
 *     request of a group is the newest
 */
public record AcquireOptions(
        int priority,
        @Nullable String group,
        @Nullable String element,
        @Nullable String reason,
        boolean takesOver,
        int waitedMillis) {
    public static final int MAX_PRIORITY = 9;

    /** Maximum number of characters of a group or an element. */
    public static final int MAX_LABEL_LENGTH = 100;

    public static final int MAX_REASON_LENGTH = 200;

    public static final AcquireOptions NONE = new AcquireOptions(0, null, null, null, false);

    /** Creates options for a request that has not waited on another server before. */
    public AcquireOptions(
            int priority,
            @Nullable String group,
            @Nullable String element,
            @Nullable String reason,
            boolean takesOver) {
        this(priority, group, element, reason, takesOver, 0);
    }

    /** @throws IllegalArgumentException if a number is out of range, or if a label is empty or too long */
    public AcquireOptions {
        if (priority < 0 || priority > MAX_PRIORITY) {
            throw new IllegalArgumentException("priority " + priority + " is not between 0 and " + MAX_PRIORITY);
        }
        if (waitedMillis < 0) {
            throw new IllegalArgumentException("the wait time of " + waitedMillis + " ms is negative");
        }
        checkLabel("group", group);
        checkLabel("element", element);
        reason = reason == null || reason.isEmpty() ? null : BoundedText.of(reason, MAX_REASON_LENGTH);
    }

    static void checkLabel(String what, @Nullable String label) {
        if (label != null && (label.isEmpty() || label.length() > MAX_LABEL_LENGTH)) {
            throw new IllegalArgumentException(
                    what + " '" + label + "' must have 1 to " + MAX_LABEL_LENGTH + " characters");
        }
    }

    public AcquireOptions withElement(@Nullable String other) {
        return Objects.equals(element, other)
                ? this
                : new AcquireOptions(priority, group, other, reason, takesOver, waitedMillis);
    }

    /**
     * If no option is set, returns the shared instance {@link #NONE} to save memory. Otherwise returns this instance.
     */
    public AcquireOptions shared() {
        return equals(NONE) ? NONE : this;
    }
}
