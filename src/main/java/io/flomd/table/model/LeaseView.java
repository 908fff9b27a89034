package io.flomd.table.model;

import java.util.List;

/**
 * A lease with its requests.
 *
 * @param info client that opened the lease
 * @param ttlMicros time to live after each renewal
 * @param leftMicros time until the lease expires
 * @param requests in order of number
 */
public record LeaseView(
        SessionId session, SessionInfo info, long ttlMicros, long leftMicros, List<LockEffect.LeaseReply> requests) {}
