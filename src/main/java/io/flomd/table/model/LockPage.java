package io.flomd.table.model;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A page of the table contents. Immutable. The holders and waiters of one resource may be spread over several pages,
 * each of which lists the resource again.
 *
 * @param view resources in order of name, and requests that wait for creation, in order of resource
 * @param sessions clients of the sessions in the view
 * @param leases time until the leases in the view expire, in microseconds
 * @param absent the remaining grace time of each session whose client has not returned after a restart
 * @param stopping the internal sessions that keep a lock until its former holder has stopped
 * @param requests those requests in the view that have several locks, a parent or children
 * @param next cursor for the next page; null if this is the last one
 */
public record LockPage(
        LockView view,
        Map<SessionId, SessionInfo> sessions,
        Map<SessionId, Long> leases,
        Map<SessionId, Long> absent,
        Set<SessionId> stopping,
        Map<RequestView.Id, RequestView> requests,
        @Nullable ViewCursor next) {}
