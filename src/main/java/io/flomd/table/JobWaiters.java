package io.flomd.table;

import io.flomd.resource.JobMessage;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives each host one place to wait for a run, so that frequent callers do not pile up behind a job that hangs. A lease
 * has at most one place, so the limit of leases also bounds this class.
 */
final class JobWaiters {
    private static final long PLACE_BYTES = 700;

    record Place(ResourceName job, RunId run, String host) {}

    private final LockTable table;
    private final Map<SessionId, Place> byLease = new TreeMap<>();
    private final Set<Place> taken = new LinkedHashSet<>();

    JobWaiters(LockTable table) {
        this.table = table;
    }

    boolean isEmpty() {
        return byLease.isEmpty();
    }

    @Nullable
    Place of(SessionId lease) {
        return byLease.get(lease);
    }

    boolean isTakenByOther(Session lease, JobMessage message) {
        Place place = new Place(message.job(), message.run(), hostOf(lease.info));
        return taken.contains(place) && !place.equals(of(lease.id));
    }

    void add(Session lease, ResourceName job, RunId run) {
        Place place = new Place(job, run, hostOf(lease.info));
        if (of(lease.id) == null && taken.add(place)) {
            byLease.put(lease.id, place);
            table.memory.add(bytesOf(place));
        }
    }

    void onWaitEnded(SessionId lease, ResourceName name) {
        Place place = of(lease);
        if (place != null && place.job.equals(name)) {
            remove(lease);
        }
    }

    void remove(SessionId lease) {
        Place place = byLease.remove(lease);
        if (place != null) {
            taken.remove(place);
            table.memory.add(-bytesOf(place));
        }
    }

    private static long bytesOf(Place place) {
        return PLACE_BYTES + place.job.bytesAsText().length();
    }

    /** Uses both the name and the address, because cloned hosts share the one, and hosts behind a proxy the other. */
    private static String hostOf(SessionInfo client) {
        String account = client.displayName().split(" ", 2)[0];
        return account.substring(account.lastIndexOf('@') + 1) + " " + client.source();
    }
}
