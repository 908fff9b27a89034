package io.flomd.table.model;

import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.List;

/**
 * A cycle of requests that wait for each other, so that none can be granted until one is cancelled or refused.
 *
 * @param waits requests of the cycle, the latest one first; each waits for the next
 * @param isCertain whether the tasks of all requests are known, and no task waits for its own lock. If false, the cycle
 *     may resolve by itself: another thread may release a lock, or the connection that holds it may be lost
 */
public record Deadlock(List<Wait> waits, boolean isCertain) {
    /**
     * A request of the cycle.
     *
     * @param arrival number that grows with each request to the table
     * @param client name of the waiting client, as other clients see it
     * @param blocker session that blocks the request
     * @param isAhead whether the blocker is an earlier waiter that is granted first; otherwise it holds the lock
     */
    public record Wait(
            SessionId session,
            long request,
            long arrival,
            ResourceName resource,
            String client,
            SessionId blocker,
            String blockerClient,
            boolean isAhead) {
        private String describeWait() {
            return " waits for '" + resource + "', "
                    + (isAhead ? "where " + blockerClient + " comes first" : "which " + blockerClient + " has");
        }
    }

    public Deadlock {
        waits = List.copyOf(waits);
    }

    /** Returns the arrival numbers of the requests, which identify the deadlock. */
    public List<Long> arrivals() {
        List<Long> arrivals = new ArrayList<>(waits.size());
        waits.forEach(wait -> arrivals.add(wait.arrival));
        return List.copyOf(arrivals);
    }

    /** Describes the whole cycle in one line for the log. */
    public String describe() {
        StringBuilder text = new StringBuilder();
        for (Wait wait : waits) {
            text.append(text.isEmpty() ? "" : "; ").append(wait.client).append(wait.describeWait());
        }
        return text.toString();
    }

    /** Describes the cycle for the client that made the first request in {@code waits}, leaving out that request. */
    public String describeToFirst() {
        Wait first = waits.get(0);
        StringBuilder text = new StringBuilder(first.blockerClient).append(first.isAhead ? " comes first" : " has it");
        if (waits.size() == 1) {
            return text.append(" and cannot go on before this request").toString();
        }
        String previous = first.blockerClient;
        for (Wait wait : waits.subList(1, waits.size())) {
            text.append(wait.client.equals(previous) ? " and" : "; " + wait.client)
                    .append(wait.describeWait());
            previous = wait.blockerClient;
        }
        return text.toString();
    }
}
