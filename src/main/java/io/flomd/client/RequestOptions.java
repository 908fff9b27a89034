package io.flomd.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options that apply to all locks of a request, except those in {@link RequestTerms}.
 *
 * @param beside the fencing tokens of held locks that must not block the request
 */
record RequestOptions(
        int priority, @Nullable String group, @Nullable String reason, List<Long> beside) {
    static final RequestOptions NONE = new RequestOptions(0, null, null, List.of());

    /**
     * Merges the options of two requests that are being combined.
     *
     * @throws IllegalArgumentException if their groups differ
     */
    RequestOptions and(RequestOptions other) {
        if (group != null && other.group != null && !group.equals(other.group)) {
            throw new IllegalArgumentException("all locks of a request must have the same group, but these have '"
                    + group + "' and '" + other.group + "'");
        }
        boolean hasTwoReasons = reason != null && other.reason != null && !reason.contains(other.reason);
        Set<Long> tokens = new LinkedHashSet<>(beside);
        tokens.addAll(other.beside);
        return new RequestOptions(
                Math.max(priority, other.priority),
                group == null ? other.group : group,
                hasTwoReasons ? cut(reason + "; " + other.reason) : reason == null ? other.reason : reason,
                List.copyOf(tokens));
    }

    /** Truncates a reason to the maximum length. */
    static String cut(String reason) {
        return reason.length() > LockRequest.MAX_REASON_LENGTH
                ? reason.substring(0, LockRequest.MAX_REASON_LENGTH)
                : reason;
    }
}
