package io.flomd.admin.api;

import io.flomd.admin.api.LockApi.ServiceFacts.Environment;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Responses of the API, as they are written in JSON. Members that are null are left out, times are in ISO format (UTC),
 * and names ending in {@code Millis} are durations. Names of members must not change.
 */
final class ApiModel {
    private ApiModel() {}

    /**
     * Client of a session.
     *
     * @param process text that the client has sent, such as {@code anna@web1 backup.sh[4711]}; for a lease its name
     * @param user such as {@code anna}; like the next three, only if {@code process} has that form
     * @param leaseUntil time at which the lease expires if it is not renewed; absent in events and lists of resources,
     *     where it would be outdated
     * @param keptUntil time at which a kept lock becomes free
     */
    record Client(
            String transport,
            String address,
            @Nullable String peerId,
            @Nullable String principal,
            @Nullable String process,
            @Nullable String user,
            @Nullable String host,
            @Nullable String command,
            @Nullable Long pid,
            @Nullable String leaseUntil,
            @Nullable String keptUntil) {}

    /**
     * A lock that is held.
     *
     * @param token fencing token, as text because it has up to 64 bits
     * @param name requested name; for a hierarchical resource the path
     * @param quantity units of a numeric resource
     * @param element element of a set, sequence or timestamp; several are separated by blanks
     * @param elements the same as a list
     * @param reason what the lock is for, in the client's words
     * @param priority 1 to 9; absent for 0
     * @param relation above, at or below the requested path; only in the response for a path
     * @param several absent if the request is for one lock
     * @param under absent unless this is a job under another lock
     * @param jobs absent unless jobs wait, run or are kept under this lock
     */
    record Holder(
            String token,
            String session,
            long request,
            String name,
            String mode,
            @Nullable Integer quantity,
            @Nullable String element,
            @Nullable List<String> elements,
            @Nullable String reason,
            @Nullable Integer priority,
            String since,
            long heldMillis,
            @Nullable String relation,
            @Nullable Client client,
            ConsoleModel.@Nullable Several several,
            ConsoleModel.@Nullable Under under,
            ConsoleModel.@Nullable Jobs jobs) {}

    /**
     * A request that waits.
     *
     * @param element element of a set that the request needs; absent if any will do
     * @param reason as in {@link Holder}, like the priority
     * @param group label; a later request for the same name with the same label replaces this one
     * @param position position in the queue, from 1; absent if the request awaits a creation
     * @param relation as in {@link Holder}
     * @param blockedBy token of a holder that blocks the request; only in the response for one resource, if it has the
     *     holder, too
     * @param several as in {@link Holder}, like under
     */
    record Waiter(
            String session,
            long request,
            String name,
            String mode,
            @Nullable Integer quantity,
            @Nullable String element,
            @Nullable String reason,
            @Nullable Integer priority,
            @Nullable String group,
            String since,
            long waitedMillis,
            @Nullable Long position,
            @Nullable String relation,
            @Nullable String blockedBy,
            @Nullable Client client,
            ConsoleModel.@Nullable Several several,
            ConsoleModel.@Nullable Under under) {}

    /**
     * A resource in a list.
     *
     * @param exists false if requests await its creation
     * @param firstHolders at most 3 holders
     * @param firstWaiters at most 3 waiters, in the order of the queue
     * @param blocker a holder that blocks the first waiter; absent if no request waits, or if there are too many
     *     holders to find one
     * @param awaitedPaths at most 8 awaited paths of a tree, in the order of their first waiters
     * @param found held or awaited path that matches the search, if the resource's own name does not
     */
    record ResourceSummary(
            String name,
            String type,
            boolean exists,
            long lifespanMillis,
            int holders,
            int waiters,
            @Nullable String longestHoldSince,
            @Nullable String longestWaitSince,
            List<Holder> firstHolders,
            List<Waiter> firstWaiters,
            @Nullable Holder blocker,
            @Nullable List<AwaitedPath> awaitedPaths,
            @Nullable String found) {}

    /**
     * A path of a tree that requests wait for.
     *
     * @param blocker as in {@link ResourceSummary}
     * @param blockers number of holders that block the first waiter; absent if there are too many holders to count them
     */
    record AwaitedPath(
            String name,
            int waiters,
            Waiter first,
            @Nullable Holder blocker,
            @Nullable Integer blockers,
            String longestWaitSince) {}

    /**
     * A page of resources.
     *
     * @param at start of the table scan
     * @param cutOffMillis time since the node was cut off from its cluster; absent if it is connected
     * @param total number of resources on all pages
     * @param next cursor of the next page; absent on the last page
     * @param complete whether the whole table was scanned; if not, a later response will be complete
     */
    record ResourceList(
            String at,
            @Nullable Long cutOffMillis,
            List<ResourceSummary> items,
            int total,
            @Nullable String next,
            boolean complete) {}

    /**
     * A resource with its holders and waiters, which may continue on the next page.
     *
     * @param history events of the last hour, newest first; only on the first page
     * @param historySince time from which on the history is complete
     */
    record Resource(
            String at,
            String name,
            String type,
            boolean exists,
            @Nullable Long lifespanMillis,
            List<Holder> holders,
            List<Waiter> waiters,
            List<Waiter> awaitingCreation,
            @Nullable String next,
            @Nullable List<Event> history,
            @Nullable String historySince) {}

    /** A session in a list, with the numbers of its locks and waiting requests, and the first 3 of each. */
    record SessionSummary(
            String id,
            Client client,
            String since,
            int holds,
            int awaits,
            List<Holder> firstHolds,
            List<Waiter> firstAwaits) {}

    /** A page of sessions, like {@link ResourceList}. */
    record SessionList(
            String at,
            @Nullable Long cutOffMillis,
            List<SessionSummary> items,
            int total,
            @Nullable String next,
            boolean complete) {}

    /** A session with its locks and waiting requests, which may continue on the next page. */
    record Session(
            String id,
            Client client,
            String since,
            List<Holder> holds,
            List<Waiter> awaits,
            @Nullable String next) {}

    /** A session or a resource in the wait-for graph. */
    record Node(
            String id, String kind, String label, @Nullable Client client) {}

    /** Edge from a session to a resource that it holds or waits for. */
    record Edge(String from, String to, String kind, String mode) {}

    /** Edge from a session to a path that it waits for or blocks. It may hold a path above or below. */
    record PathEdge(
            String from,
            String to,
            String kind,
            String mode,
            @Nullable String held) {}

    /**
     * Wait-for graph with paths instead of whole trees. Of the holders it has only those that block a path.
     *
     * @param nodes sessions and paths; the id of a path is {@code p:} and its name
     */
    record Paths(List<Node> nodes, List<PathEdge> edges) {}

    /**
     * Wait-for graph.
     *
     * @param cycles ids of the sessions in each deadlock cycle, including those that only hold what others wait for
     * @param truncated whether parts are left out
     */
    record Graph(List<Node> nodes, List<Edge> edges, Paths paths, List<List<String>> cycles, boolean truncated) {}

    /**
     * An event of the journal.
     *
     * @param kind granted, downgraded, released, kept, expired, waiting, wait-ended, refused, revoked, resource-created
     *     or resource-removed; for events of the service draining or cluster-changed
     * @param resource absent for events of the service, or of a whole lease or session
     * @param details human-readable, for example which request has replaced a refused one
     * @param priority as in {@link Holder}, like the group only in the first event of a request
     * @param reason what the lock is for, reason for a refusal, or text of the operator. For expired: time-over if the
     *     lock had a time limit, not-renewed for a lease and each of its locks. For released: no-longer-kept if the
     *     lock had no client
     * @param purpose what the lock is for, in each event of its request
     * @param locks number of locks of the request; absent for one
     * @param requested name that a job under another lock has asked for
     */
    record Event(
            String id,
            String at,
            String kind,
            @Nullable String resource,
            @Nullable String mode,
            @Nullable Integer quantity,
            @Nullable String element,
            @Nullable String session,
            @Nullable Client client,
            @Nullable String token,
            @Nullable Long waitedMillis,
            @Nullable Long heldMillis,
            @Nullable String reason,
            @Nullable String details,
            @Nullable Integer priority,
            @Nullable String group,
            @Nullable String purpose,
            @Nullable Integer locks,
            @Nullable String requested) {}

    /** Statistics of one second. Wait times are absent if no request had to wait. */
    record Stats(
            String at,
            double grantsPerSecond,
            double releasesPerSecond,
            long waiters,
            long holders,
            long sessions,
            @Nullable Double waitMillisP50,
            @Nullable Double waitMillisP99) {}

    /**
     * Number of events that are left out of a stream.
     *
     * @param more true if more may be missing, because the reader's last event is from an earlier process or another
     *     node
     */
    record Gap(long missed, @Nullable Boolean more) {}

    /** Statistics of the last hour. Each series has one value per step; null if there is none. */
    record StatsHistory(long stepMillis, @Nullable String startsAt, Map<String, List<@Nullable Double>> series) {}

    /**
     * A lock that an operator may revoke.
     *
     * @param wouldBeNext waiters that are certain to get the lock if it is released now
     * @param othersPossible whether other waiters may get it, because the outcome is not known
     * @param outcome everything that the release would do now; absent if too many locks and requests are involved
     */
    record Grant(
            String resource,
            Holder holder,
            List<Waiter> wouldBeNext,
            boolean othersPossible,
            ConsoleModel.@Nullable Outcome outcome) {}

    record ReleasedGrant(Holder released, List<Waiter> next) {}

    record EndedSession(String session, int released) {}

    record Draining(boolean draining) {}

    /** Permissions of the caller, or the reason why it may not change anything. */
    record Access(String role, boolean changes, @Nullable String why) {}

    record Counts(long sessions, Map<String, Integer> resources, long holders, long waiters) {}

    /**
     * The service, and the permissions of the caller.
     *
     * @param alone whether the server belongs to no cluster
     * @param cutOffMillis time since the node was cut off from its cluster, and age of the locks that it shows; absent
     *     if it is connected
     */
    record Info(
            String version,
            String node,
            String startedAt,
            String now,
            Access access,
            @Nullable Counts counts,
            @Nullable String oldestWaitSince,
            @Nullable String longestHoldSince,
            boolean ready,
            boolean draining,
            boolean alone,
            @Nullable Long cutOffMillis,
            @Nullable Environment environment) {}
}
