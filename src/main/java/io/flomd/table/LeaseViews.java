package io.flomd.table;

import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeaseView;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Describes leases and their requests in replies and views, without changing them. */
record LeaseViews(LockTable table) {
    /** Implements {@link LockTable#leases}. */
    LockPage page(@Nullable SessionId after, int limit) {
        Map<SessionId, SessionInfo> clients = new TreeMap<>();
        Map<SessionId, Long> left = new TreeMap<>();
        for (Lease lease : table.leases.after(after)) {
            if (clients.size() == limit) {
                break;
            }
            clients.put(lease.session.id, lease.session.info);
            left.put(lease.session.id, table.leases.remainingMicros(lease));
        }
        return new LockPage(
                new LockView(table.state.nowMicros, List.of(), List.of()),
                clients,
                left,
                Map.of(),
                Set.of(),
                Map.of(),
                null);
    }

    /** Implements {@link LockTable#leaseKeys}. */
    List<LeaseKey> keys(@Nullable SessionId after, int limit) {
        List<LeaseKey> keys = new ArrayList<>();
        for (Lease lease : table.leases.after(after)) {
            if (keys.size() == limit) {
                break;
            }
            keys.add(Objects.requireNonNull(lease.key));
        }
        return keys;
    }

    /** Implements {@link LockTable#endReason}. */
    @Nullable
    String endReason(LeaseKey key, long number) {
        Lease lease = table.leases.find(key);
        for (Lease.EndReason reason : lease == null ? List.<Lease.EndReason>of() : lease.ended.reasons) {
            if (reason.request() == number) {
                return reason.text();
            }
        }
        return null;
    }

    /** Implements {@link LockTable#lease(LeaseKey)}. */
    @Nullable
    LeaseView view(LeaseKey key) {
        Lease lease = table.leases.find(key);
        if (lease == null) {
            return null;
        }
        List<LockEffect.LeaseReply> statuses = new ArrayList<>(lease.requests.size());
        for (Lease.Request request : lease.requests.values()) {
            statuses.add(statusOf(request));
        }
        return new LeaseView(
                lease.session.id, lease.session.info, lease.ttlMicros, table.leases.remainingMicros(lease), statuses);
    }

    /** Implements {@link LockTable#leaseRequests}. */
    List<LockEffect.LeaseReply> requests(LeaseKey key, long from, long to) {
        Lease lease = table.leases.find(key);
        List<LockEffect.LeaseReply> statuses = new ArrayList<>();
        if (lease != null) {
            for (Lease.Request request : lease.requests.subMap(from, to).values()) {
                statuses.add(statusOf(request));
            }
        }
        return statuses;
    }

    /** Implements {@link LockTable#lostLocks}. */
    List<LockEffect.LeaseReply> lost(LeaseKey key) {
        Lease lease = table.leases.find(key);
        List<LockEffect.LeaseReply> lost = new ArrayList<>();
        if (lease != null) {
            for (long number : lease.ended.lost()) {
                lost.add(statusOfEnded(lease, number));
            }
            for (CompoundRequest compound : lease.session.compounds()) {
                if (compound.loss != null) {
                    lost.add(reply(lease, compound.number));
                }
            }
        }
        return lost;
    }

    LockEffect.LeaseReply noLease(LeaseKey key, long number) {
        LeaseStatus status = table.leases.ended().containsKey(key) ? LeaseStatus.LEASE_OVER : LeaseStatus.NO_LEASE;
        return new LockEffect.LeaseReply(key.session(), number, status, null, null, 0);
    }

    LockEffect.LeaseReply reply(Lease lease, long number) {
        Lease.Request request = lease.requests.get(number);
        return request == null ? statusOfEnded(lease, number) : statusOf(request);
    }

    LockEffect.LeaseReply statusOfEnded(Lease lease, long number) {
        RequestOutcome end = Objects.requireNonNull(lease.ended.of(number), "the request has vanished");
        boolean isFree = end.status() == LeaseStatus.KEPT && end.keptUntilMicros() <= table.state.monotonicMicros;
        return new LockEffect.LeaseReply(
                lease.session.id,
                number,
                isFree ? LeaseStatus.RELEASED : end.status(),
                null,
                end.refusal(),
                Math.max(0, end.keptUntilMicros() - table.state.monotonicMicros));
    }

    LockEffect.LeaseReply statusOf(Lease.Request request) {
        return statusOf(request, request.status());
    }

    LockEffect.LeaseReply statusOf(Lease.Request request, LeaseStatus status) {
        CompoundRequest compound = request.compound();
        List<LeasedLock> parts = compound == null ? List.of() : compound.locks();
        long dueMicros = request.deadlineMicros();
        return new LockEffect.LeaseReply(
                request.session().id,
                request.number(),
                status,
                parts.isEmpty() ? request.claim().asLeased() : parts.get(0),
                null,
                dueMicros == Long.MAX_VALUE ? 0 : Math.max(1, dueMicros - table.state.monotonicMicros),
                parts);
    }
}
