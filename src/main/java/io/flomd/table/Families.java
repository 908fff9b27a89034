package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.CompoundRequest.Part;
import io.flomd.table.CompoundRequest.State;
import io.flomd.table.collection.Items;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.Parent;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionEnd;
import io.flomd.text.BoundedText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages parent locks and their child locks. A holder can let other requests run under its lock; the held lock is then
 * the <i>parent</i>, those requests are its <i>children</i>, and together they are a <i>family</i>.
 *
 * <p>A child is stored under an internal name that only its siblings share ({@link ResourceName#under}), so it competes
 * only with them. The parent must be at least as strong as the child, and it stays locked while any child is running.
 * No other client can therefore conflict with a child.
 */
final class Families {
    private final LockTable table;
    /** Families by the token of the parent. */
    private final NavigableMap<Long, Family> byParent = new TreeMap<>();
    /** Families by the fencing token of each child lock that is being kept for its keep time. */
    private final NavigableMap<Long, Family> byKeptChild = new TreeMap<>();

    Families(LockTable table) {
        this.table = table;
    }

    /** A child lock that is waiting or held. */
    private record Child(CompoundRequest request, Part part) {
        boolean blocks(Claim upgrade) {
            ResourceName name = part.requested.resource();
            return request.state != State.ENDED
                    && !Objects.equals(request.task, upgrade.task)
                    && !part.requested.mode().isCompatibleWith(upgrade.mode)
                    && (name.isSameOrBelow(upgrade.name) || upgrade.name.isSameOrBelow(name));
        }

        boolean isRunning() {
            return request.state == State.HELD;
        }
    }

    /**
     * A child that was released before the end of its keep time, or that is stopping.
     *
     * @param name the name that the client requested. The lock moves to this name when the parent is removed
     */
    record KeptChild(Claim claim, ResourceName name, int quantity) {}

    static final class Family {
        final Claim parent;
        /**
         * Whether the parent was released by its client or has expired. It may still be locked on behalf of running
         * children.
         */
        boolean hasEnded;
        /**
         * Whether the sequence value that the parent holds is rolled back when the parent is finally removed. It
         * applies only to transactional sequences.
         */
        boolean rollsBack;
        /** Child locks that were released but are kept for their keep time, by fencing token. */
        final NavigableMap<Long, KeptChild> kept = new TreeMap<>();
        /** Waiting and running children, ordered by the arrival of their request and the index of their part. */
        private final NavigableMap<Long, Child> children = new TreeMap<>();

        private Family(Claim parent) {
            this.parent = parent;
        }

        /** Returns the sessions of the child locks that are waiting or held. */
        List<Session> childSessions() {
            List<Session> sessions = new ArrayList<>(children.size());
            children.values().forEach(child -> sessions.add(child.request.session));
            return sessions;
        }

        private boolean hasRunningChild() {
            for (Child child : children.values()) {
                if (child.isRunning()) {
                    return true;
                }
            }
            return Items.any(kept.values(), child -> child.claim.isStopping());
        }
    }

    boolean isEmpty() {
        return byParent.isEmpty();
    }

    /** Returns the family whose parent has this fencing token, or null. */
    @Nullable
    Family ofParent(long token) {
        return byParent.get(token);
    }

    /** Returns a read-only view of all families, ordered by the token of the parent. */
    Collection<Family> all() {
        return Collections.unmodifiableCollection(byParent.values());
    }

    /**
     * Returns the parent lock for the part. Returns null if the part names no parent, or if no matching lock is strong
     * enough to be its parent.
     */
    @Nullable
    Claim parentOf(RequestPart part) {
        for (Claim candidate : candidates(part)) {
            if (covers(candidate, part)) {
                return candidate;
            }
        }
        return null;
    }

    /** Returns an error message if the part cannot run under the parent that it names, otherwise null. */
    @Nullable
    String whyNotCovered(RequestPart part) {
        Parent named = part.parent();
        Claim covering = parentOf(part);
        if (named == null) {
            return null;
        } else if (covering != null) {
            return isUpgraded(covering, part)
                    ? "the lock on '" + covering.name + "' does not cover the request while its holder has upgraded it"
                    : null;
        }
        List<Claim> candidates = candidates(part);
        if (candidates.isEmpty()) {
            return named.isOptional()
                    ? whyNotOrdinary(part, named.lease())
                    : "the " + (named.lease() == null ? "token" : "key") + " does not hold '" + part.resource()
                            + "' or a path above it";
        }
        Claim parent = candidates.get(0);
        return "the lock on '" + parent.name + "' has "
                + describe(parent.name, parent.mode, units(parent), parent.element) + ", which does not cover "
                + describe(part.resource(), part.mode(), part.quantity(), part.element());
    }

    /** Whether the part conflicts with a lock other than its parent, which can only be an upgrade of that parent. */
    private boolean isUpgraded(Claim parent, RequestPart part) {
        Resource resource = parent.attachment.resource;
        return table.state.rules.upgradesConflictWithChildren()
                && parent.name.type().hasModes()
                && !resource.fitsWithout(List.of(parent), probe(resource, part));
    }

    private Claim probe(Resource resource, RequestPart part) {
        return table.acquireHandler.probe(
                resource, new AcquireRequest(part.resource(), part.mode(), 0, false, false, 0));
    }

    /** Returns why a part that its optional parent lease does not cover cannot become an ordinary lock, or null. */
    private @Nullable String whyNotOrdinary(RequestPart part, @Nullable LeaseKey key) {
        Lease lease = key == null || !table.state.rules.checksOptionalParents() ? null : table.leases.find(key);
        if (key == null || lease == null) {
            return null;
        }
        // A lease that still has an intact lock may belong to a long-running program, which outlives a revocation.
        if (!Items.any(lease.requests.values(), request -> request.status() == LeaseStatus.HELD)
                && Items.any(table.leases.views.lost(key), lost -> lost.status() == LeaseStatus.REVOKED)) {
            return "the key does not hold its locks any more, because an operator has revoked them";
        }
        Attachment attachment = lease.session.attachments().get(part.resource().resource());
        if (attachment != null) {
            for (Claim holder : attachment.holders) {
                if (canBeParent(holder) && holder.blocks(probe(attachment.resource, part))) {
                    return "the key's lock on '" + holder.name + "' blocks the request, but does not cover it";
                }
            }
        }
        return null;
    }

    boolean namesEndedLease(Part part) {
        Parent named = part.requested.parent();
        LeaseKey key = named == null || part.isChild() ? null : named.lease();
        return key != null && table.leases.find(key) == null;
    }

    /** Whether a waiting or running child of the lock belongs to another task and conflicts with the lock's upgrade. */
    boolean hasChildThatBlocks(Claim parent, Claim upgrade) {
        Family family = table.state.rules.upgradesConflictWithChildren() ? byParent.get(parent.token) : null;
        return family != null && Items.any(family.children.values(), child -> child.blocks(upgrade));
    }

    private static String describe(ResourceName name, LockMode mode, int quantity, @Nullable String element) {
        if (name.type().hasModes()) {
            return "mode " + mode;
        }
        return element == null ? "quantity " + quantity : "'" + element + "'";
    }

    /**
     * Returns the locks that could be the parent of the part. These are the locks that match the token or lease named
     * by the part, and that are held on the part's name or on an ancestor path.
     */
    private List<Claim> candidates(RequestPart part) {
        Parent named = part.parent();
        Resource resource =
                named == null ? null : table.resources.get(part.resource().resource());
        List<Claim> candidates = new ArrayList<>(1);
        if (named == null || resource == null) {
            return candidates;
        }
        LeaseKey key = named.lease();
        if (key == null) {
            Claim holder = resource.holder(named.token());
            candidates.addAll(holder == null ? List.of() : List.of(holder));
        } else {
            Lease lease = table.leases.find(key);
            Attachment attachment =
                    lease == null ? null : lease.session.attachments().get(resource.name);
            if (attachment != null) {
                attachment.holders.forEach(candidates::add);
            }
        }
        candidates.removeIf(holder -> !part.resource().isSameOrBelow(holder.name) || !canBeParent(holder));
        return candidates;
    }

    /**
     * Whether the lock may have child locks. A lock that was acquired as an upgrade may not. Its mode can conflict with
     * the original lock that it upgrades, so the children of the two locks could conflict as well.
     */
    private boolean canBeParent(Claim holder) {
        CompoundRequest compound = holder.compound();
        return !holder.session().isKept()
                && !table.sessions.isLost(holder.session())
                && (compound == null
                        || (compound.state == State.HELD
                                && compound.loss == null
                                && compound.beside().isEmpty()
                                && !compound.partOf(holder).isChild()));
    }

    private static boolean covers(Claim parent, RequestPart part) {
        return switch (parent.name.type()) {
            case SIMPLE, HIERARCHICAL -> parent.mode.covers(part.mode());
            case NUMERIC -> part.quantity() <= parent.quantity;
            case SET ->
                part.element() == null
                        ? part.quantity() <= units(parent)
                        : part.quantity() <= 1 && elements(parent).contains(part.element());
            case SEQUENCE, TIMESTAMP -> true;
        };
    }

    private static int units(Claim parent) {
        return parent.name.type() == ResourceType.SET ? Math.max(1, parent.quantity) : parent.quantity;
    }

    private static List<String> elements(Claim holderOfSet) {
        return List.of(Objects.requireNonNull(holderOfSet.element).split(" ", -1));
    }

    /**
     * Returns the set elements, sequence value or timestamp that a child inherits from its parent, or null for other
     * resource types.
     */
    static @Nullable String inheritedElement(Claim parent, RequestPart child) {
        if (parent.name.type() != ResourceType.SET) {
            return parent.element;
        }
        return child.element() == null
                ? String.join(" ", elements(parent).subList(0, Math.max(1, child.quantity())))
                : child.element();
    }

    /**
     * Whether the parent lock with this token would have too many children if the given parts that name it were added.
     */
    boolean isFull(long parentToken, List<Part> parts) {
        int children = childrenOf(parentToken);
        for (Part part : parts) {
            children += parentToken != 0 && part.parentToken == parentToken ? 1 : 0;
        }
        return children > LockTable.MAX_CHILDREN;
    }

    int childrenOf(long parentToken) {
        Family family = byParent.get(parentToken);
        return family == null ? 0 : family.children.size() + family.kept.size();
    }

    /** If the lock is a child lock that is being kept for its keep time, returns its family. Otherwise returns null. */
    @Nullable
    Family ofKeptChild(Claim holder) {
        return byKeptChild.get(holder.token);
    }

    /**
     * Whether the lock is a child lock. This includes the locks of incomplete requests, and locks that are kept after
     * their release.
     */
    boolean isChild(Claim holder) {
        CompoundRequest compound = holder.compound();
        return compound == null
                ? byKeptChild.containsKey(holder.token)
                : compound.partOf(holder).isChild();
    }

    /** Whether the parent would still be at least as strong as all its children after a downgrade to this mode. */
    boolean wouldCoverChildren(Claim parent, LockMode mode) {
        Family family = byParent.get(parent.token);
        boolean covers = true;
        if (family != null) {
            for (Child child : family.children.values()) {
                covers &= mode.covers(child.part.requested.mode());
            }
            for (KeptChild child : family.kept.values()) {
                covers &= mode.covers(child.claim.mode);
            }
        }
        return covers;
    }

    boolean hasRunningChild(Claim parent) {
        Family family = byParent.get(parent.token);
        return family != null && family.hasRunningChild();
    }

    /** Whether a child of the lock is stopping, or would be if it were revoked. */
    boolean hasChildWithStopTime(Claim parent) {
        Family family = byParent.get(parent.token);
        return family != null
                && (Items.any(family.kept.values(), child -> child.claim.isStopping())
                        || Items.any(
                                family.children.values(),
                                child -> child.isRunning() && child.request.session.stopTime.micros() > 0));
    }

    /** @throws IllegalStateException if a parent is not held */
    void link(CompoundRequest compound) {
        for (Part part : compound.parts) {
            if (part.parentToken != 0) {
                familyOf(part.requested.resource(), part.parentToken)
                        .children
                        .put(key(compound, part), new Child(compound, part));
            }
        }
    }

    /**
     * Returns the family of the lock that has this token and is held on this name or on an ancestor path.
     *
     * @throws IllegalStateException if there is no such lock
     */
    Family familyOf(ResourceName name, long token) {
        Family family = byParent.get(token);
        if (family == null) {
            Resource resource = table.resources.get(name.resource());
            Claim parent = resource == null ? null : resource.holder(token);
            if (parent == null) {
                throw new IllegalStateException("no lock on " + name + " has token " + token);
            }
            family = new Family(parent);
            byParent.put(token, family);
            table.memory.add(MemoryEstimate.FAMILY);
        }
        return family;
    }

    private static long key(CompoundRequest compound, Part part) {
        return compound.arrival * Compound.MAX_PARTS + compound.parts.indexOf(part);
    }

    /** Removes a child from its family, if it has one. */
    void unlink(CompoundRequest compound, Part part) {
        Family family = byParent.get(part.parentToken);
        part.parentToken = 0;
        if (family != null) {
            family.children.remove(key(compound, part));
            table.defer(() -> cleanUp(family));
            Resource resource = family.parent.attachment.resource;
            if (table.state.rules.upgradesConflictWithChildren() && table.context.upgrades.areWaitingFor(resource)) {
                table.serveLater(resource);
            }
        }
    }

    /**
     * Removes a released parent once its last running child is gone, and forgets a family that has no children left.
     */
    private void cleanUp(Family family) {
        if (byParent.get(family.parent.token) != family) {
            return;
        }
        Lease keeper = family.hasEnded ? family.parent.attachment.session.lease : null;
        if (keeper != null && keeper.deadlineMicros() == Long.MAX_VALUE && !family.hasRunningChild()) {
            table.sessionCleanup.end(keeper.session, SessionEnd.KEPT_LONG_ENOUGH, null, null);
        } else if (family.children.isEmpty() && family.kept.isEmpty()) {
            forget(family);
        }
    }

    private void forget(Family family) {
        byParent.remove(family.parent.token);
        table.memory.add(-MemoryEstimate.FAMILY);
    }

    void addKept(Family family, KeptChild child) {
        family.kept.put(child.claim.token, child);
        byKeptChild.put(child.claim.token, family);
        table.memory.add(MemoryEstimate.ofKeptChild(child.name));
    }

    private void forgetKept(Claim claim) {
        Family family = byKeptChild.remove(claim.token);
        if (family != null) {
            KeptChild child = Objects.requireNonNull(family.kept.remove(claim.token));
            table.memory.add(-MemoryEstimate.ofKeptChild(child.name));
            table.defer(() -> cleanUp(family));
        }
    }

    /** Called before a released lock moves to the internal session that keeps it locked. */
    void onKept(Claim claim) {
        CompoundRequest compound = claim.compound();
        Part part = compound == null ? null : compound.partOf(claim);
        Family ofChild = part == null ? null : byParent.get(part.parentToken);
        Family ofParent = byParent.get(claim.token);
        if (part != null && ofChild != null) {
            ResourceName name = part.requested.resource();
            addKept(
                    ofChild,
                    new KeptChild(claim, name, RequestPart.effectiveQuantity(name, part.requested.quantity())));
        } else if (ofParent != null) {
            end(ofParent, true);
        }
    }

    /**
     * Marks the parent as ended, refuses its waiting children and notifies the running ones. Does nothing if it has
     * already ended.
     */
    private void end(Family family, boolean rollback) {
        if (family.hasEnded) {
            return;
        }
        family.hasEnded = true;
        family.rollsBack = rollback;
        String reason = BoundedText.of("the lock on '" + family.parent.name + "' under which it runs has ended");
        for (Child child : family.children.values()) {
            table.compounds.lose(child.request, child.part, LeaseStatus.PARENT_ENDED, reason);
            table.compounds.refuse(child.request, Refusal.PARENT_ENDED, null, reason);
        }
    }

    /**
     * Removes a lock. If child locks are still held under it, the lock stays in place until they are released. The
     * caller must grant waiters afterwards.
     */
    void release(Claim holder, boolean rollback) {
        forgetKept(holder);
        Resource resource = holder.attachment.resource;
        Family family = byParent.get(holder.token);
        if (family == null) {
            resource.removeHolder(holder, rollback, table.context);
            return;
        }
        end(family, rollback);
        if (family.hasRunningChild()) {
            table.leases.keep(holder, Long.MAX_VALUE);
            return;
        }
        resource.removeHolder(holder, family.rollsBack, table.context);
        List.copyOf(family.kept.values()).forEach(child -> keepOnOwnName(child, resource));
        forget(family);
    }

    /**
     * Moves a kept child lock from its internal name to the name that its client requested. This is done when the
     * parent is removed. It cannot cause a conflict, because the parent has locked that name until now.
     */
    private void keepOnOwnName(KeptChild child, Resource resource) {
        Claim filed = child.claim;
        forgetKept(filed);
        filed.attachment.resource.removeHolder(filed, true, table.context);
        table.serveLater(filed.attachment.resource);
        Claim own = new Claim(
                filed.attachment.session.attachTo(resource),
                filed.request,
                child.name,
                filed.mode,
                child.quantity,
                table.context.nowMicros,
                table.state.nextArrival++);
        own.options = new AcquireOptions(0, null, null, filed.options.reason(), false).shared();
        resource.grant(own, false, table.context);
    }

    /**
     * Prepares the revocation of a lock. Refuses its waiting children.
     *
     * @param immediately whether stopping locks are revoked too
     * @return the locks of its other children, which the caller must revoke
     */
    List<Claim> beforeRevoking(Claim holder, String reason, boolean immediately) {
        if (immediately || !holder.isStopping()) {
            forgetKept(holder);
        }
        Family family = byParent.get(holder.token);
        List<Claim> children = new ArrayList<>();
        if (family == null) {
            return children;
        }
        for (Child child : family.children.values()) {
            table.compounds.refuse(child.request, Refusal.PARENT_ENDED, null, reason);
            if (child.isRunning()) {
                children.add(Objects.requireNonNull(child.part.claim));
            }
        }
        for (KeptChild child : List.copyOf(family.kept.values())) {
            if (immediately || !child.claim.isStopping()) {
                forgetKept(child.claim);
                children.add(child.claim);
            }
        }
        return children;
    }
}
