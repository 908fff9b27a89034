package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.collection.ShrinkingMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches the wait-for graph for a cycle through one request, breadth first. Edges lead from a request to requests
 * that must end first: those that the task of a blocking holder waits for, and earlier waiters at the overtaking limit.
 *
 * <p>Waits for units, elements, sequences and timestamps have no edges, because any holder may free one of those.
 */
final class DeadlockSearch {
    private enum Edges {
        /** A task waits for the latest request that it, or a task within it, has made. */
        CERTAIN,
        /** Also, without tasks, each wait of a connection blocks all of its locks. A task may wait for its own lock. */
        POSSIBLE,
        /** Also, all earlier waiters count as if they had reached the overtaking limit. */
        FUTURE
    }

    private final LockTable table;
    private final Claim first;
    /** Requests after this arrival are ignored, so that the first one is the latest of its cycle. */
    private final long latestArrival;

    private Edges edges = Edges.CERTAIN;
    private Deque<Claim> queue = new ArrayDeque<>();
    /** Edge over which each request was reached, by arrival number. */
    private ShrinkingMap<Long, Edge> reached = new ShrinkingMap<>();

    private int steps;
    /** Whether a search was stopped after too many steps. */
    private boolean reachedStepLimit;

    /** @param blocker lock or earlier waiter that blocks the waiter */
    private record Edge(Claim waiter, Claim blocker) {}

    private DeadlockSearch(LockTable table, Claim first, long latestArrival) {
        this.table = table;
        this.first = first;
        this.latestArrival = latestArrival;
    }

    /** Returns the search, or null if the request does not wait. */
    static @Nullable DeadlockSearch from(LockTable table, SessionId id, ResourceName resource, long request) {
        Claim waiter = waiter(table, id, resource, request);
        return waiter == null
                ? null
                : new DeadlockSearch(
                        table, waiter, table.state.level < LockTable.LEVEL_3 ? Long.MAX_VALUE : waiter.arrival);
    }

    private static @Nullable Claim waiter(LockTable table, SessionId id, ResourceName resource, long request) {
        Session session = table.sessions.get(id);
        Attachment attachment = session == null ? null : session.attachments().get(resource.resource());
        return attachment == null ? null : attachment.waiters.of(resource, request);
    }

    /** Returns the request of a deadlock that was just found in this table. */
    static Claim waiter(LockTable table, Deadlock.Wait wait) {
        return Objects.requireNonNull(waiter(table, wait.session(), wait.resource(), wait.request()));
    }

    /** Implements {@link LockTable#checkWait}. */
    static WaitStatus checkWait(LockTable table, SessionId id, ResourceName resource, long request) {
        Claim waiter = waiter(table, id, resource, request);
        return waiter == null
                ? new WaitStatus(null, WaitStatus.Risk.NONE)
                : new DeadlockSearch(table, waiter, waiter.arrival).checkWait();
    }

    private WaitStatus checkWait() {
        // Nearly every search ends here, however long the queue is.
        if (find(Edges.FUTURE) == null && !reachedStepLimit) {
            Session session = first.attachment.session;
            boolean isShared = session.lease == null && session.locks() > 1;
            return new WaitStatus(null, isShared ? WaitStatus.Risk.POSSIBLE : WaitStatus.Risk.NONE);
        }
        Deadlock certain = findCertain();
        Deadlock deadlock = certain == null ? find(Edges.POSSIBLE) : certain;
        return new WaitStatus(
                deadlock, deadlock == null && reachedStepLimit ? WaitStatus.Risk.UNKNOWN : WaitStatus.Risk.CERTAIN);
    }

    /** Returns a cycle of requests whose tasks are known, or null. */
    @Nullable
    Deadlock findCertain() {
        return first.task == null && first.compound() == null ? null : find(Edges.CERTAIN);
    }

    /** Returns the latest request that can end the cycle just found by releasing its provisional parts, or null. */
    @Nullable
    CompoundRequest latestAbleToStepBack() {
        CompoundRequest latest = null;
        for (Edge edge : edgesOfCycle()) {
            CompoundRequest compound = edge.blocker.isWaiting() ? null : edge.blocker.compound();
            if (compound != null && compound.canStepBack() && (latest == null || compound.arrival > latest.arrival)) {
                latest = compound;
            }
        }
        return latest;
    }

    private @Nullable Deadlock find(Edges graph) {
        edges = graph;
        queue = new ArrayDeque<>();
        reached = new ShrinkingMap<>();
        steps = 0;
        for (Claim next = first; next != null && !isFound() && !isOverLimit(); next = queue.poll()) {
            follow(next);
        }
        reachedStepLimit |= !isFound() && isOverLimit();
        return isFound() ? cycle() : null;
    }

    private boolean isFound() {
        return reached.get(first.arrival) != null;
    }

    private boolean isOverLimit() {
        return steps > LockTable.MAX_DEADLOCK_STEPS;
    }

    private void follow(Claim waiter) {
        if (!waiter.name.type().hasModes()) {
            return;
        }
        Resource resource = waiter.attachment.resource;
        boolean isFuture = edges == Edges.FUTURE;
        // Below table level 3, nodes check every lock of a tree, but only one earlier waiter.
        boolean usesLegacySearch = table.state.level < LockTable.LEVEL_3 && !isFuture;
        Iterable<Claim> holders = usesLegacySearch ? resource.holders : resource.holdersAround(waiter, isFuture);
        if (holders == null) {
            steps = LockTable.MAX_DEADLOCK_STEPS + 1;
            return;
        }
        List<Claim> own = Upgrades.ownLocks(waiter);
        for (Claim holder : holders) {
            steps++;
            if (isFound() || isOverLimit()) {
                return;
            } else if (blocks(holder, waiter) && !own.contains(holder)) {
                followHolder(new Edge(waiter, holder));
            }
        }
        for (Claim earlier : isFuture ? List.<Claim>of() : barriersOf(waiter, own)) {
            reach(earlier, new Edge(waiter, earlier));
            if (usesLegacySearch) {
                return;
            }
        }
    }

    private Iterable<Claim> barriersOf(Claim waiter, List<Claim> own) {
        if (own.isEmpty()) {
            return waiter.attachment.resource.waitersBefore(waiter, table.context);
        }
        Claim barrier = Upgrades.barrierOf(waiter, own, table.context);
        return barrier == null ? List.of() : List.of(barrier);
    }

    private boolean blocks(Claim holder, Claim waiter) {
        return (edges == Edges.FUTURE || holder.blocks(waiter))
                // A task that requests its lock again may have lost the connection that holds it. The lock is free
                // soon.
                && !(edges == Edges.CERTAIN && holder.task != null && holder.task.equals(waiter.task))
                && !table.sessions.isLost(holder.session());
    }

    /** Follows the requests that must end before the holder releases its lock. */
    private void followHolder(Edge edge) {
        Claim holder = edge.blocker;
        Session session = holder.attachment.session;
        CompoundRequest compound = holder.compound();
        Claim nextPart = compound == null ? null : compound.waiter();
        if (nextPart != null) {
            reach(nextPart, edge);
        }
        for (Claim next : session.liveCounts.waitingTasks.of(holder.task)) {
            if (edges != Edges.CERTAIN || WaitingTasks.waits(String.valueOf(holder.task), next)) {
                reach(next, edge);
            }
        }
        // Requests of a lease are independent of each other.
        if (edges == Edges.CERTAIN || session.lease != null) {
            return;
        }
        for (Attachment attachment : session.attachments().values()) {
            steps++;
            for (Claim next : attachment.waiters) {
                // If the connection requested this lock after another request, that request does not block it.
                if (next.arrival > holder.arrival && (next.task == null || holder.task == null)) {
                    reach(next, edge);
                }
            }
        }
    }

    private void reach(Claim next, Edge edge) {
        steps++;
        if (next.arrival <= latestArrival && reached.get(next.arrival) == null) {
            reached.put(next.arrival, edge);
            queue.add(next);
        }
    }

    private List<Edge> edgesOfCycle() {
        List<Edge> cycle = new ArrayList<>();
        for (Claim waiter = first; waiter != first || cycle.isEmpty(); waiter = cycle.get(cycle.size() - 1).waiter) {
            cycle.add(Objects.requireNonNull(reached.get(waiter.arrival)));
        }
        Collections.reverse(cycle);
        return cycle;
    }

    private Deadlock cycle() {
        List<Edge> cycle = edgesOfCycle();
        Edge latest = Collections.max(cycle, Comparator.comparingLong(edge -> edge.waiter.arrival));
        Collections.rotate(cycle, -cycle.indexOf(latest));
        List<Deadlock.Wait> waits = new ArrayList<>(cycle.size());
        cycle.forEach(edge -> waits.add(wait(edge)));
        return new Deadlock(waits, edges == Edges.CERTAIN);
    }

    private static Deadlock.Wait wait(Edge edge) {
        Claim waiter = edge.waiter;
        Claim blocker = edge.blocker;
        return new Deadlock.Wait(
                waiter.session(),
                waiter.request,
                waiter.arrival,
                waiter.name,
                waiter.attachment.session.info.displayName(),
                blocker.session(),
                blocker.attachment.session.info.displayName(),
                blocker.token == 0);
    }
}
