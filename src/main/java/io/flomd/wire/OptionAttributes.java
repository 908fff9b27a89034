package io.flomd.wire;

import org.jspecify.annotations.Nullable;

/**
 * The options of a lock request that are flomd's extensions of the FLoM protocol. The receiver must check the values. A
 * message with options has a {@code +} before the name, so that a server that does not know them refuses it.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param priority {@link LeaseRequestAttributes#NO_NUMBER} if it is not a number
 * @param group label of the request's group. This and the other strings are null if missing
 * @param element element of a set that the request needs
 * @param reason human-readable text
 * @param waitedMillis how long the client has already waited on other servers; {@link LeaseRequestAttributes#NO_NUMBER}
 *     if it is not a number
 * @param compound null for a plain request
 */
public record OptionAttributes(
        long priority,
        @Nullable String group,
        @Nullable String element,
        @Nullable String reason,
        long waitedMillis,
        @Nullable CompoundAttributes compound) {

    public OptionAttributes(
            long priority,
            @Nullable String group,
            @Nullable String element,
            @Nullable String reason,
            long waitedMillis) {
        this(priority, group, element, reason, waitedMillis, null);
    }

    public OptionAttributes(long priority, @Nullable String group, @Nullable String element, @Nullable String reason) {
        this(priority, group, element, reason, 0);
    }

    public OptionAttributes waited(long millis) {
        return new OptionAttributes(priority, group, element, reason, millis, compound);
    }
}
