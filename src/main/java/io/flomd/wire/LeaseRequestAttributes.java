package io.flomd.wire;

import org.jspecify.annotations.Nullable;

/**
 * Lease attributes of a lock request. Times are in milliseconds; 0 disables them.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param secret secret of the lease, or null to use the lease that this connection named last
 * @param ttlMillis how long the lease stays open without a heartbeat. A positive value opens the lease if necessary, 0
 *     closes the lease, and null only renews it
 * @param request number of the request in its lease; 0 if the message concerns only the lease
 * @param limitMillis maximum time that the request may wait
 * @param holdMillis time after which the lock ends by itself
 * @param keepMillis minimum time for which no other client gets the lock, even after its release
 * @param isDetached whether the message concerns locks that stay with the lease after their client has exited. A
 *     shorter {@code ttlMillis} then shortens the lease, and the answer reports any lost locks
 * @param attach the number and local address of the connection whose end shows that the client has crashed, or null
 * @param watch the local address of the connection whose end withdraws its waiting requests, {@link #LOCAL} for a Unix
 *     socket, or null
 */
public record LeaseRequestAttributes(
        @Nullable String secret,
        @Nullable Long ttlMillis,
        long request,
        long limitMillis,
        long holdMillis,
        long keepMillis,
        boolean isDetached,
        @Nullable String attach,
        @Nullable String watch) {
    /** Represents an invalid number, so that the server can send an error instead of closing the connection. */
    public static final long NO_NUMBER = Long.MIN_VALUE;

    /** Stands for the address of a Unix socket. */
    public static final String LOCAL = "local";

    public LeaseRequestAttributes(
            @Nullable String secret,
            @Nullable Long ttlMillis,
            long request,
            long limitMillis,
            long holdMillis,
            long keepMillis) {
        this(secret, ttlMillis, request, limitMillis, holdMillis, keepMillis, false, null, null);
    }

    public LeaseRequestAttributes(
            @Nullable String secret,
            @Nullable Long ttlMillis,
            long request,
            long limitMillis,
            long holdMillis,
            long keepMillis,
            boolean isDetached) {
        this(secret, ttlMillis, request, limitMillis, holdMillis, keepMillis, isDetached, null, null);
    }

    public static LeaseRequestAttributes ofDetached(String secret, @Nullable Long ttlMillis) {
        return new LeaseRequestAttributes(secret, ttlMillis, 0, 0, 0, 0, true, null, null);
    }

    public static LeaseRequestAttributes ofLease(String secret, @Nullable Long ttlMillis) {
        return new LeaseRequestAttributes(secret, ttlMillis, 0, 0, 0, 0);
    }

    public static LeaseRequestAttributes ofAttached(String secret, @Nullable Long ttlMillis, String attach) {
        return new LeaseRequestAttributes(secret, ttlMillis, 0, 0, 0, 0, false, attach, null);
    }

    public static LeaseRequestAttributes ofWatched(String secret, @Nullable Long ttlMillis, String watch) {
        return new LeaseRequestAttributes(secret, ttlMillis, 0, 0, 0, 0, false, null, watch);
    }
}
