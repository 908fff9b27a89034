package io.flomd.table;

import io.flomd.table.collection.DeadlineQueue;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockTimes;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The lease of a session that does not depend on a connection. The lease expires if its client does not renew it in
 * time.
 */
final class Lease extends DeadlineQueue.Item {
    final Session session;
    /**
     * The key by which clients address the lease. It is null for an internal lease, which only keeps a released lock in
     * place and cannot be addressed.
     */
    final @Nullable LeaseKey key;
    /** Time to live after each renewal. */
    long ttlMicros;

    /** The latest connection to which the client has attached the lease. */
    Connection connection = Connection.NONE;

    /** Waiting and held requests by number. */
    final NavigableMap<Long, Request> requests = new TreeMap<>();

    final EndedRequests ended = new EndedRequests(this);

    final Leases leases;

    record EndReason(long request, String text) {}

    /** @param isAbandoned whether the client's process is taken to be gone; any renewal disproves that */
    record Connection(long number, boolean isAbandoned) {
        static final Connection NONE = new Connection(0, false);
    }

    /** @param order breaks ties between equal deadlines; it must be unique among leases and claims */
    Lease(Session session, @Nullable LeaseKey key, long ttlMicros, long order, Leases leases) {
        super(order);
        this.session = session;
        this.key = key;
        this.ttlMicros = ttlMicros;
        this.leases = leases;
    }

    /**
     * A waiting or granted request. Its deadline is its wait timeout or, once granted, the end of its maximum hold
     * time.
     */
    static final class Request extends DeadlineQueue.Item {
        /**
         * A {@link Claim} or a {@link CompoundRequest}. A single field stores either one, so that this object is no
         * larger than {@link MemoryEstimate} assumes.
         */
        private final Object subject;

        LockTimes times = LockTimes.NONE;
        /** End of the keep time, in microseconds of monotonic time; 0 if there is none. */
        long keptUntilMicros;

        private Request(long arrival, Object subject) {
            super(arrival);
            this.subject = subject;
        }

        /** @throws ClassCastException if the request is compound */
        Claim claim() {
            return (Claim) subject;
        }

        /** Returns null for a plain request. */
        @Nullable
        CompoundRequest compound() {
            return subject instanceof CompoundRequest compound ? compound : null;
        }

        Session session() {
            return subject instanceof CompoundRequest compound ? compound.session : claim().attachment.session;
        }

        long number() {
            return subject instanceof CompoundRequest compound ? compound.number : claim().request;
        }

        long sinceMicros() {
            return subject instanceof CompoundRequest compound ? compound.sinceMicros : claim().sinceMicros;
        }

        boolean isHeld() {
            return subject instanceof CompoundRequest compound
                    ? compound.state == CompoundRequest.State.HELD
                    : claim().token != 0;
        }

        /** Returns the claim that waits in a queue, or null. */
        @Nullable
        Claim waiter() {
            if (subject instanceof CompoundRequest compound) {
                return compound.waiter();
            }
            return isHeld() ? null : claim();
        }

        LeaseStatus status() {
            if (subject instanceof CompoundRequest compound && compound.loss != null) {
                return compound.loss;
            }
            return isHeld() ? LeaseStatus.HELD : LeaseStatus.WAITING;
        }

        /** Returns the locks that this request holds, or an empty list if it has not been granted. */
        List<Claim> holders() {
            if (!isHeld()) {
                return List.of();
            }
            return subject instanceof CompoundRequest compound ? compound.holders() : List.of(claim());
        }

        /** Advances the delivery of the grant, if there is a grant. */
        void deliver(Delivery delivery) {
            if (isHeld() && !hasReached(delivery)) {
                times = times.with(delivery);
            }
        }

        boolean hasReached(Delivery delivery) {
            return times.delivery().compareTo(delivery) >= 0;
        }

        boolean hasTimes() {
            return !times.equals(LockTimes.NONE) || keptUntilMicros != 0 || deadlineMicros() != Long.MAX_VALUE;
        }

        /** Whether the other request is for the same locks, apart from their modes. */
        boolean isFor(AcquireRequest other) {
            boolean isCompound = other.compound() != null;
            if (!(subject instanceof CompoundRequest compound)) {
                return !isCompound
                        && claim().name.equals(other.resource())
                        && claim().quantity == Resource.effectiveQuantity(other)
                        && Objects.equals(
                                claim().options.element(), other.options().element());
            }
            boolean isSame = isCompound && other.parts().size() == compound.parts.size();
            for (int i = 0; isSame && i < compound.parts.size(); i++) {
                isSame =
                        compound.parts.get(i).requested.isSameLock(other.parts().get(i));
            }
            return isSame;
        }

        /** Whether the other request asks for the same modes as this one. Both requests must be for the same locks. */
        boolean hasModesOf(AcquireRequest other) {
            if (!(subject instanceof CompoundRequest compound)) {
                return claim().mode == Resource.effectiveMode(other);
            }
            boolean isSame = true;
            for (int i = 0; i < compound.parts.size(); i++) {
                isSame &= compound.parts.get(i).requested.mode()
                        == other.parts().get(i).mode();
            }
            return isSame;
        }
    }

    /** Whether the client has not returned after an outage, or owes the renewal that follows a third of the TTL. */
    boolean isSilent(long nowMicros, long outageMicros) {
        long renewedMicros = deadlineMicros() - ttlMicros;
        return (session.promise != null && session.promise.isAbsent)
                || renewedMicros <= outageMicros
                || nowMicros - renewedMicros > ttlMicros / 3;
    }

    void add(CompoundRequest compound) {
        requests.put(compound.number, new Request(compound.arrival, compound));
        leases.count(1);
    }

    /** Called when a plain request begins to wait, and when it gets its lock. */
    void onAdded(Claim claim) {
        Request waited = requests.get(claim.request);
        if (waited == null) {
            requests.put(claim.request, new Request(claim.arrival, claim));
            leases.count(1);
        } else {
            leases.startTimes(waited);
        }
    }

    void onEnded(long number, RequestOutcome end) {
        Request request = requests.remove(number);
        if (request != null) {
            leases.schedule(request, Long.MAX_VALUE);
            leases.count(-1);
            ended.add(number, end);
        }
    }
}
