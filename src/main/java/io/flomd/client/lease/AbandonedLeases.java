package io.flomd.client.lease;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.failover.Failover;
import io.flomd.client.transport.Times;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The leases that a {@link LeaseSession} has given up, although a server may still have them. Each is ended once the
 * application has released all its locks. A connection uses one lease at a time, so that takes a new connection.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
final class AbandonedLeases implements LeaseLinks.Owner {
    /** Beyond this number, the oldest lease is left to expire. */
    static final int MAX_LEASES = 16;

    final LeaseLinks links;

    /** The granted requests of each lease, by its secret. */
    private final Map<String, List<LeaseRequest>> leases = new LinkedHashMap<>();

    /** The leases whose work has ended. */
    private final Set<String> due = new LinkedHashSet<>();

    private boolean isClosed;

    AbandonedLeases(ClientSettings settings, Failover failover, Function<Failover.Attempt, LeaseLink> connector) {
        this.links = new LeaseLinks(settings, failover, failover::searchForCall, connector, this);
    }

    void add(String secret, List<LeaseRequest> granted, long nowNanos) {
        if (leases.size() == MAX_LEASES) {
            remove(leases.keySet().iterator().next());
        }
        leases.put(secret, granted);
        onWorkEnded(nowNanos);
    }

    /** Begins to end the leases under which nothing works any more. */
    void onWorkEnded(long nowNanos) {
        leases.forEach((secret, granted) -> {
            if (granted.stream().allMatch(request -> request.hasWorkEnded)) {
                due.add(secret);
            }
        });
        proceed(nowNanos);
    }

    /** Returns the released locks that a server may still keep. */
    List<String> releasedNames() {
        List<String> names = new ArrayList<>();
        leases.forEach((secret, granted) -> {
            if (due.contains(secret)) {
                granted.forEach(request -> names.add(request.request.resource().text()));
            }
        });
        return names;
    }

    /** Also called for the first message of another lease, whose requests would otherwise find these locks taken. */
    @Override
    public void ask(LeaseLink link, long nowNanos) {
        for (String secret : due) {
            link.ask(new LeaseLink.Message(LeaseLink.Purpose.REVOKE, secret, 0L, 0, 0, false, nowNanos));
        }
    }

    /** Handles the answer to {@link #ask}, on any connection. */
    void onEnded(LeaseLink link, String secret, long nowNanos) {
        remove(secret);
        if (links.contains(link) && link.unanswered.isEmpty()) {
            links.onConfirmed(link, nowNanos);
            links.closeAll(null);
        }
        proceed(nowNanos);
    }

    private void remove(String secret) {
        leases.remove(secret);
        due.remove(secret);
    }

    private void proceed(long nowNanos) {
        if (due.isEmpty() || isClosed) {
            links.closeAll(null);
        } else {
            links.seekConfirmation(nowNanos);
        }
    }

    void close() {
        isClosed = true;
        links.closeAll(null);
    }

    @Override
    public long confirmByNanos() {
        return Times.NEVER;
    }

    @Override
    public void onDetached(FlomException why, long nowNanos) {}

    @Override
    public void onRound(Failover.Round round, long nowNanos) {}
}
