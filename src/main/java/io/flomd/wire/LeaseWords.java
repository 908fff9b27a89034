package io.flomd.wire;

import org.jspecify.annotations.Nullable;

/**
 * Former name of an internal class, for programs that were compiled with an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated renamed to {@link LeaseRequestAttributes}
 */
@Deprecated
public record LeaseWords(
        @Nullable String secret,
        @Nullable Long ttlMillis,
        long request,
        long limitMillis,
        long holdMillis,
        long keepMillis) {
    public static final long NO_NUMBER = LeaseRequestAttributes.NO_NUMBER;

    public static LeaseWords ofLease(String secret, @Nullable Long ttlMillis) {
        return new LeaseWords(secret, ttlMillis, 0, 0, 0, 0);
    }

    LeaseRequestAttributes present() {
        return new LeaseRequestAttributes(secret, ttlMillis, request, limitMillis, holdMillis, keepMillis);
    }
}
