package io.flomd.testing;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Parent;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionEnd;
import io.flomd.testing.ReferenceCompound.Part;
import io.flomd.testing.ReferenceCompound.Phase;
import io.flomd.testing.ReferenceRequest.Holder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements parent and child locks in the reference table. */
final class ReferenceFamilies {
    private final ReferenceState state;
    private final List<KeptChild> kept = new ArrayList<>();
    /** Maps the token of each parent lock that has ended to whether its release is a rollback. */
    private final Map<Long, Boolean> ended = new HashMap<>();

    private record Child(ReferenceCompound whole, Part part) {}

    private record KeptChild(long token, Part part) {}

    ReferenceFamilies(ReferenceState state) {
        this.state = state;
    }

    /**
     * Creates the part for a requested lock. If one of the parents that the request names covers the lock, the part
     * becomes a child of the first such parent. Otherwise it is an ordinary part.
     */
    Part partFor(RequestPart wanted) {
        for (Holder parent : named(wanted)) {
            if (covers(parent, wanted)) {
                ResourceName filed = wanted.resource().under(parent.request().name(), parent.token());
                return new Part(wanted, filed, parent.token(), inherited(parent, wanted));
            }
        }
        return new Part(wanted, wanted.resource(), 0, null);
    }

    boolean lacksParent(Part part) {
        Parent parent = part.wanted.parent();
        if (part.parent != 0) {
            return conflicting(part.wanted).anyMatch(holder -> holder.token() != part.parent);
        }
        return parent != null
                && !(parent.isOptional() && named(part.wanted).isEmpty() && mayBeOrdinary(part.wanted, parent));
    }

    private Stream<Holder> conflicting(RequestPart wanted) {
        return Stream.ofNullable(state.resource(wanted.resource()))
                .flatMap(resource -> resource.holders.stream())
                .filter(holder -> conflict(wanted, holder.request()));
    }

    private static boolean conflict(RequestPart wanted, ReferenceRequest other) {
        return wanted.resource().type().hasModes()
                && StatelessRules.related(wanted.resource(), other.name())
                && !StatelessRules.compatible(wanted.mode(), other.mode());
    }

    private boolean mayBeOrdinary(RequestPart wanted, Parent optional) {
        ReferenceLease lease = optional.lease() == null ? null : state.leases.lease(optional.lease());
        return lease == null
                || (!state.leases.hasOnlyRevokedLocks(lease)
                        && conflicting(wanted)
                                .noneMatch(holder -> holder.request().session().equals(lease.session.id)
                                        && canHaveChildren(holder)));
    }

    /** Whether the request is an upgrade that conflicts with another task's child of the upgraded lock. */
    boolean isBlockedByChild(ReferenceRequest request, ReferenceResource resource) {
        return request.namesLocksBeside()
                && resource.holders.stream()
                        .filter(request::isBeside)
                        .flatMap(own -> children(own.token()).stream())
                        .anyMatch(child -> !Objects.equals(
                                        child.whole.task, request.asked().task())
                                && conflict(child.part.wanted, request));
    }

    /**
     * Returns the candidate parents of a requested lock. These are the held locks that match its parent reference and
     * are on the same name or on an ancestor path.
     */
    private List<Holder> named(RequestPart wanted) {
        Parent parent = wanted.parent();
        ReferenceResource resource = state.resource(wanted.resource());
        if (parent == null || resource == null) {
            return List.of();
        }
        LeaseKey key = parent.lease();
        return resource.holders.stream()
                .filter(holder -> key == null
                        ? holder.token() == parent.token()
                        : holder.request().session().equals(key.session()) && state.leases.lease(key) != null)
                .filter(holder -> StatelessRules.contains(holder.request().name(), wanted.resource()))
                .filter(ReferenceFamilies::canHaveChildren)
                .toList();
    }

    private static boolean canHaveChildren(Holder holder) {
        ReferenceCompound whole = holder.request().whole();
        if (whole == null) {
            return !holder.request().session().isKept();
        }
        return whole.phase == Phase.HELD
                && whole.loss == null
                && whole.beside().isEmpty()
                && whole.part(holder.request().name()).parent == 0;
    }

    private static boolean covers(Holder parent, RequestPart wanted) {
        return switch (wanted.resource().type()) {
            case SIMPLE, HIERARCHICAL -> StatelessRules.covers(parent.request().mode(), wanted.mode());
            case NUMERIC -> wanted.quantity() <= parent.request().quantity();
            case SET ->
                wanted.element() == null
                        ? wanted.quantity() <= elements(parent).size()
                        : wanted.quantity() <= 1 && elements(parent).contains(wanted.element());
            case SEQUENCE, TIMESTAMP -> true;
        };
    }

    private static List<String> elements(Holder holder) {
        return List.of(Objects.requireNonNull(holder.element()).split(" ", -1));
    }

    private static @Nullable String inherited(Holder parent, RequestPart wanted) {
        if (wanted.resource().type() != ResourceType.SET) {
            return parent.element();
        }
        return wanted.element() != null
                ? wanted.element()
                : String.join(" ", elements(parent).subList(0, Math.max(1, wanted.quantity())));
    }

    /** Returns the waiting and the granted child locks of the parent, in order of arrival. */
    private List<Child> children(long parent) {
        List<Child> children = new ArrayList<>();
        for (ReferenceCompound whole : state.compounds.all) {
            for (Part part : whole.parts) {
                if (part.parent == parent
                        && parent != 0
                        && (whole.isIncomplete()
                                || (whole.phase == Phase.HELD && state.compounds.holder(whole, part) != null))) {
                    children.add(new Child(whole, part));
                }
            }
        }
        return children;
    }

    private List<KeptChild> keptUnder(long parent) {
        return kept.stream()
                .filter(child -> child.part.parent == parent)
                .sorted(Comparator.comparingLong(KeptChild::token))
                .toList();
    }

    boolean hasRunningChild(long parent) {
        return children(parent).stream().anyMatch(child -> child.whole.phase == Phase.HELD);
    }

    boolean coversChildren(Holder parent, LockMode mode) {
        return Stream.concat(
                        children(parent.token()).stream().map(Child::part),
                        keptUnder(parent.token()).stream().map(KeptChild::part))
                .allMatch(part -> StatelessRules.covers(mode, part.wanted.mode()));
    }

    /**
     * Called when a child lock is gone. If it was the last running child and the parent was kept only for its children,
     * the parent is released.
     */
    void onChildGone(long parent) {
        if (parent != 0) {
            state.later.add(() -> {
                if (!hasRunningChild(parent)) {
                    state.leases.endIfKeptForChildren(parent);
                }
            });
            state.resources.stream()
                    .filter(resource -> resource.holders.stream().anyMatch(holder -> holder.token() == parent))
                    .filter(resource -> resource.waiters.stream().anyMatch(ReferenceRequest::namesLocksBeside))
                    .forEach(state::walkLater);
        }
    }

    /** Called before a lock is transferred to an internal session that keeps it held. */
    void onKept(Holder holder) {
        ReferenceCompound whole = holder.request().whole();
        Part part = whole == null ? null : whole.part(holder.request().name());
        if (part != null && part.parent != 0) {
            kept.add(new KeptChild(holder.token(), part));
        }
        end(holder, true);
    }

    private void end(Holder parent, boolean rollback) {
        if (ended.putIfAbsent(parent.token(), rollback) == null) {
            String reason = "the lock on '" + parent.request().name() + "' under which it runs has ended";
            for (Child child : children(parent.token())) {
                state.compounds.lose(child.whole, child.part, LeaseStatus.PARENT_ENDED, reason);
                state.compounds.refuse(child.whole, Refusal.PARENT_ENDED, null, reason);
            }
        }
    }

    private void forgetKept(long token) {
        for (KeptChild child : List.copyOf(kept)) {
            if (child.token == token) {
                kept.remove(child);
                onChildGone(child.part.parent);
            }
        }
    }

    /**
     * Releases a lock, unless it still has running children, in which case it stays held. When it is released, each
     * child that is still in its keep time becomes an ordinary lock on the name that it requested.
     */
    void release(Holder holder, boolean rollback) {
        forgetKept(holder.token());
        end(holder, rollback);
        if (hasRunningChild(holder.token())) {
            state.leases.keep(holder, Long.MAX_VALUE);
            return;
        }
        state.remove(holder, Objects.requireNonNull(ended.get(holder.token())));
        for (KeptChild child : keptUnder(holder.token())) {
            Holder filed = state.holder(child.token);
            forgetKept(child.token);
            state.remove(filed, true);
            state.walkLater(state.resourceOf(filed.request()));
            RequestPart wanted = child.part.wanted;
            AcquireRequest own = new AcquireRequest(wanted.resource(), wanted.mode(), wanted.quantity(), true, true, 0)
                    .with(new AcquireOptions(
                            0, null, null, filed.request().asked().options().reason(), false));
            ReferenceResource resource = state.resourceOf(holder.request());
            state.attach(state.openSession(filed.request().session()), resource);
            state.grant(
                    new ReferenceRequest(
                                    filed.request().session(),
                                    filed.request().number(),
                                    own,
                                    state.nowMicros,
                                    state.nextArrival++)
                            .waiting(),
                    resource);
        }
    }

    /** Revokes a lock and its children, if the lock is still held. The caller must then call {@link #afterRevoking}. */
    void revoke(Holder holder, String reason) {
        if (state.resourceOf(holder.request()).holders.contains(holder)) {
            revokeChildren(holder, reason);
            revokeAlone(holder, reason);
        }
    }

    void revokeChildren(Holder parent, String reason) {
        forgetKept(parent.token());
        List<Holder> running = new ArrayList<>();
        for (Child child : children(parent.token())) {
            state.compounds.refuse(child.whole, Refusal.PARENT_ENDED, null, reason);
            if (child.whole.phase == Phase.HELD) {
                running.add(Objects.requireNonNull(state.compounds.holder(child.whole, child.part)));
            }
        }
        for (KeptChild child : keptUnder(parent.token())) {
            kept.remove(child);
            running.add(state.holder(child.token));
        }
        running.forEach(child -> revokeAlone(child, reason));
        if (!running.isEmpty()) {
            state.later.add(
                    () -> afterRevoking(running, state.resourceOf(running.get(0).request()), reason));
        }
    }

    private void revokeAlone(Holder holder, String reason) {
        ReferenceCompound whole = holder.request().whole();
        if (whole == null) {
            state.effects.add(holder.revoked(reason));
        } else if (whole.phase == Phase.HELD) {
            state.effects.add(new LockEffect.OfPart(holder.revoked(reason)));
            state.compounds.lose(whole, whole.part(holder.request().name()), LeaseStatus.REVOKED, reason);
        } else {
            state.compounds.stepBack(whole);
        }
        release(holder, true);
    }

    /**
     * Finishes a revocation. Grants the waiting requests, and closes any internal session that was keeping a revoked
     * lock.
     */
    void afterRevoking(List<Holder> revoked, ReferenceResource resource, String reason) {
        state.walk(resource);
        for (Holder holder : revoked) {
            ReferenceState.Session keeper = state.session(holder.request().session());
            if (keeper != null && keeper.id.isKept()) {
                state.close(keeper, SessionEnd.REVOKED, null, reason);
            }
        }
    }
}
