package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.collection.AppendList;
import io.flomd.table.collection.ShrinkingMap;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.StopTime;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of one client in the table: a connection, a lease, or the internal owner of a kept lock. */
final class Session {
    /** Changes only when the session is suspended or resumed; see {@link Promises}. */
    SessionId id;

    @Nullable
    Promise promise;

    SessionInfo info;
    /** Null for the session of a connection. */
    @Nullable
    Lease lease;

    StopTime stopTime = StopTime.NONE;

    /** Null unless this internal session keeps a lock until its former holder has stopped. */
    StoppingLocks.@Nullable Origin stoppingFor;

    /** Number of the last command. */
    long lastNumber;

    final LiveCounts liveCounts;
    /** Number of holders, waiters and waits for creation. */
    private int locks;

    private final ShrinkingMap<ResourceName, Attachment> attachments = ShrinkingMap.ordered();
    /**
     * The attachment to the most recently requested resource, or null. It is kept even if the session has no claim
     * there.
     */
    @Nullable
    Attachment lastRequested;
    /** Whether the session was ever detached from a resource. */
    boolean wasDetached;
    /** Waits for creation by requested name, in order of arrival. */
    private @Nullable ShrinkingMap<ResourceName, CreationWait> creationWaits;

    /** Compound requests by number; null if there are none. */
    private @Nullable NavigableMap<Long, CompoundRequest> compounds;

    Session(SessionId id, SessionInfo info, LiveCounts liveCounts) {
        this.id = id;
        this.info = info;
        this.liveCounts = liveCounts;
    }

    /** Whether the session has a promise from a stopped server, and its client has not returned. */
    boolean isAbsent() {
        return promise != null && promise.isAbsent;
    }

    int locks() {
        return locks;
    }

    void count(int change) {
        locks += change;
    }

    /** Whether the session holds or waits for this name with this request number. */
    boolean hasRequest(ResourceName name, long number) {
        CreationWait wait = creationWaits().get(name);
        if (wait != null && wait.number == number) {
            return true;
        }
        Attachment attachment = attachments.get(name.resource());
        return attachment != null
                && (attachment.holders.of(name, number) != null || attachment.waiters.of(name, number) != null);
    }

    /** Returns the oldest lock on the first resource on which the session holds one, or null. */
    @Nullable
    Claim firstHolder() {
        for (Attachment attachment : attachments().values()) {
            if (!attachment.holders.isEmpty()) {
                return attachment.holders.first();
            }
        }
        return null;
    }

    /** Returns the attachments by resource, in order of attachment. The caller must not modify the map. */
    Map<ResourceName, Attachment> attachments() {
        return attachments.all();
    }

    /** Returns the attachment of this session to the resource, and creates it if necessary. */
    Attachment attachTo(Resource resource) {
        Attachment attachment = attachments.get(resource.name);
        if (attachment == null) {
            attachment = new Attachment(this, resource);
            attachments.put(resource.name, attachment);
            resource.attachedSessions++;
        }
        return attachment;
    }

    boolean forget(Attachment attachment) {
        ResourceName name = attachment.resource.name;
        return attachments.get(name) == attachment && attachments.remove(name) != null;
    }

    /** Returns the compound request with this number, or null. */
    @Nullable
    CompoundRequest compound(long number) {
        return compounds == null ? null : compounds.get(number);
    }

    /** Returns the oldest compound request that has asked for this name, or null. */
    @Nullable
    CompoundRequest compoundWith(ResourceName name) {
        if (compounds == null) {
            return null;
        }
        for (CompoundRequest compound : compounds.values()) {
            for (CompoundRequest.Part part : compound.parts) {
                if (part.requested.resource().equals(name)) {
                    return compound;
                }
            }
        }
        return null;
    }

    /** Returns a copy of the compound requests, in order of their numbers. */
    List<CompoundRequest> compounds() {
        return compounds == null ? List.of() : List.copyOf(compounds.values());
    }

    boolean hasCompounds() {
        return compounds != null;
    }

    void addCompound(CompoundRequest compound) {
        if (compounds == null) {
            compounds = new TreeMap<>();
        }
        compounds.put(compound.number, compound);
    }

    void removeCompound(CompoundRequest compound) {
        if (compounds != null && compounds.remove(compound.number) != null && compounds.isEmpty()) {
            compounds = null;
        }
    }

    /**
     * Records why a request was refused or lost its lock. Does nothing if the session is not a lease or the reason is
     * null.
     */
    void noteEndReason(long number, @Nullable String reason) {
        if (lease != null && reason != null) {
            lease.leases.noteEndReason(lease, number, reason);
        }
    }

    Map<ResourceName, CreationWait> creationWaits() {
        ShrinkingMap<ResourceName, CreationWait> waits = creationWaits;
        return waits == null ? Map.of() : waits.all();
    }

    void addCreationWait(CreationWait wait) {
        ShrinkingMap<ResourceName, CreationWait> waits = creationWaits;
        if (waits == null) {
            waits = ShrinkingMap.ordered();
            creationWaits = waits;
        }
        waits.put(wait.request.resource(), wait);
        count(1);
        liveCounts.addWaiter(wait.request.resource().type(), wait.mode(), wait.sinceMicros);
    }

    /** Removes and returns the wait for exactly this name, or returns null. */
    @Nullable
    CreationWait removeCreationWait(ResourceName name) {
        ShrinkingMap<ResourceName, CreationWait> waits = creationWaits;
        CreationWait wait = waits == null ? null : waits.remove(name);
        if (waits != null && wait != null) {
            count(-1);
            liveCounts.removeWaiter(name.type(), wait.mode(), wait.sinceMicros);
            creationWaits = waits.isEmpty() ? null : waits;
        }
        return wait;
    }

    /** A request for a resource that does not exist yet. */
    static final class CreationWait extends AppendList.Entry {
        final Session session;
        final long number;
        final AcquireRequest request;
        final long sinceMicros;
        final long arrival;

        CreationWait(Session session, long number, AcquireRequest request, long sinceMicros, long arrival) {
            this.session = session;
            this.number = number;
            this.request = request;
            this.sinceMicros = sinceMicros;
            this.arrival = arrival;
        }

        /** Notifies the compound request, if there is one, that this part no longer waits. */
        void notifyEnd(RequestOutcome outcome) {
            CompoundRequest compound = session.compound(number);
            if (compound != null) {
                compound.onNotQueued(outcome);
            }
        }

        LockMode mode() {
            return Resource.effectiveMode(request);
        }
    }
}
