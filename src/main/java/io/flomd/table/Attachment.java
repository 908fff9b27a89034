package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.collection.DoublyLinkedList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Links a session to a resource that it holds, waits for or has requested most recently. A resource is not removed
 * while it has an attachment.
 */
final class Attachment {
    final Session session;
    final Resource resource;
    /** Locks in order of grant. */
    final Claims holders;
    /** Waiting requests in order of arrival. */
    final Claims waiters;

    private @Nullable ModeCounts heldModes;
    /** Entry in {@link Resource#holdingAndWaiting}, or null if the session is not in that list. */
    private DoublyLinkedList.@Nullable Link<Attachment> holdingAndWaiting;
    /**
     * Whether {@link Resource#refuseSelfBlockedWaits} must check if a request of this session is blocked by one of the
     * session's own locks.
     */
    boolean isSuspect;
    /** Number of units or slots that the session holds. */
    long heldUnits;

    Attachment(Session session, Resource resource) {
        this.session = session;
        this.resource = resource;
        this.holders = new Claims(resource);
        this.waiters = new Claims(resource);
    }

    /** The session's locks or waiting requests, oldest first. */
    static final class Claims extends DoublyLinkedList<Claim> {
        private final @Nullable NavigableMap<ResourceName, DoublyLinkedList<Claim>> byPath;

        private Claims(Resource resource) {
            this.byPath = resource.name.type() == ResourceType.HIERARCHICAL ? new TreeMap<>() : null;
        }

        /**
         * Returns the claims by path, sorted so that each path is followed by its descendants. The resource must be
         * hierarchical.
         */
        NavigableMap<ResourceName, DoublyLinkedList<Claim>> byPath() {
            return Objects.requireNonNull(byPath, "the resource has no paths");
        }

        private void put(Claim claim) {
            claim.linkInSession = add(claim);
            if (byPath != null) {
                claim.linkAtPath = byPath.computeIfAbsent(claim.name, name -> new DoublyLinkedList<>())
                        .add(claim);
            }
        }

        private void take(Claim claim) {
            remove(claim.linkInSession);
            claim.linkInSession = null;
            if (byPath != null) {
                DoublyLinkedList<Claim> onPath = Objects.requireNonNull(byPath.get(claim.name));
                onPath.remove(claim.linkAtPath);
                claim.linkAtPath = null;
                if (onPath.isEmpty()) {
                    byPath.remove(claim.name);
                }
            }
        }

        /** Sorts the claims by arrival. A snapshot restores waiters in priority order, which may differ. */
        void sort() {
            List<Claim> claims = new ArrayList<>();
            forEach(claims::add);
            claims.sort(Comparator.comparingLong(claim -> claim.arrival));
            claims.forEach(this::take);
            claims.forEach(this::put);
        }

        /** Returns the oldest claim for exactly this name, or null. */
        @Nullable
        Claim oldest(ResourceName name) {
            DoublyLinkedList<Claim> named = byPath == null ? this : byPath.get(name);
            return named == null ? null : named.first();
        }

        /** Returns the claim for this name with this request number, or null. */
        @Nullable
        Claim of(ResourceName name, long request) {
            for (Claim claim : this) {
                if (claim.request == request && claim.name.equals(name)) {
                    return claim;
                }
            }
            return null;
        }
    }

    boolean isIdle() {
        return holders.isEmpty() && waiters.isEmpty();
    }

    /** Returns the modes that are compatible with all locks of the session, as a bit set. */
    int compatibleModes() {
        return heldModes == null ? -1 : heldModes.compatibleModes();
    }

    ModeCounts heldModes() {
        if (heldModes == null) {
            heldModes = new ModeCounts();
        }
        return heldModes;
    }

    void addHolder(Claim claim) {
        holders.put(claim);
        session.liveCounts.countHolder(claim, 1);
        onAdded(claim);
    }

    void addWaiter(Claim claim) {
        waiters.put(claim);
        session.liveCounts.addWaiter(claim.name.type(), claim.mode, claim.sinceMicros);
        session.liveCounts.waitingTasks.add(claim);
        if (claim.options.group() != null && claim.compound() == null) {
            session.liveCounts.groupWaiters.add(claim.name, claim.options.group(), claim.arrival, claim);
        }
        onAdded(claim);
    }

    private void onAdded(Claim claim) {
        count(claim, 1);
        CompoundRequest compound = claim.compound();
        if (compound != null) {
            compound.onAdded(claim);
        } else if (session.lease != null) {
            session.lease.onAdded(claim);
        }
    }

    void removeHolder(Claim claim) {
        holders.take(claim);
        session.liveCounts.countHolder(claim, -1);
        count(claim, -1);
    }

    void removeWaiter(Claim claim) {
        waiters.take(claim);
        session.liveCounts.removeWaiter(claim.name.type(), claim.mode, claim.sinceMicros);
        session.liveCounts.waitingTasks.remove(claim);
        session.liveCounts.groupWaiters.remove(claim.name, claim.options.group(), claim.arrival);
        count(claim, -1);
    }

    private void count(Claim claim, int sign) {
        session.count(sign);
        resource.countTexts(claim, sign);
        boolean both = session.lease == null && !holders.isEmpty() && !waiters.isEmpty();
        if (both && holdingAndWaiting == null) {
            holdingAndWaiting = resource.addHoldingAndWaiting(this);
        } else if (!both && holdingAndWaiting != null) {
            resource.removeHoldingAndWaiting(holdingAndWaiting);
            holdingAndWaiting = null;
        }
    }

    /**
     * Whether the session holds a lock on this resource and also waits for another lock on it. Always false for a
     * lease, because the requests of a lease are independent of each other.
     */
    boolean isHoldingAndWaiting() {
        return holdingAndWaiting != null;
    }
}
