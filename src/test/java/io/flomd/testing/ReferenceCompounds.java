package io.flomd.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.ReferenceCompound.Part;
import io.flomd.testing.ReferenceCompound.Phase;
import io.flomd.testing.ReferenceRequest.Holder;
import io.flomd.testing.ReferenceState.Session;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The compound requests of the reference table, which get all their locks or none. */
final class ReferenceCompounds {
    /** All compound requests, in order of arrival. */
    final List<ReferenceCompound> all = new ArrayList<>();

    private final ReferenceState state;

    ReferenceCompounds(ReferenceState state) {
        this.state = state;
    }

    List<ReferenceCompound> of(Session session) {
        return all.stream()
                .filter(whole -> whole.session == session)
                .sorted(Comparator.comparingLong(whole -> whole.number))
                .toList();
    }

    @Nullable
    ReferenceCompound find(SessionId session, long number) {
        return all.stream()
                .filter(whole -> whole.session.id.equals(session) && whole.number == number)
                .findFirst()
                .orElse(null);
    }

    /** Returns the oldest request of the session that has asked for the name, or null. */
    @Nullable
    ReferenceCompound find(Session session, ResourceName name) {
        return of(session).stream()
                .filter(whole -> whole.hasAskedFor(name))
                .findFirst()
                .orElse(null);
    }

    @Nullable
    Holder holder(ReferenceCompound whole, Part part) {
        ReferenceResource resource = state.resource(part.filed);
        return (resource == null ? List.<Holder>of() : resource.holders)
                .stream()
                        .filter(holder -> holder.request().whole() == whole
                                && holder.request().name().equals(part.filed))
                        .findFirst()
                        .orElse(null);
    }

    List<Holder> holders(ReferenceCompound whole) {
        return whole.parts.stream()
                .flatMap(part -> Stream.ofNullable(holder(whole, part)))
                .toList();
    }

    /** Returns the part that waits in a queue or for the creation of its resource, or null. */
    private @Nullable ReferenceRequest waiter(ReferenceCompound whole) {
        return Stream.concat(
                        state.resources.stream().flatMap(resource -> resource.waiters.stream()),
                        state.awaitingCreation.stream())
                .filter(waiter -> waiter.whole() == whole)
                .findFirst()
                .orElse(null);
    }

    private List<Part> missing(ReferenceCompound whole) {
        return whole.parts.stream()
                .filter(part -> holder(whole, part) == null)
                .sorted(Comparator.comparing(part -> part.filed, ResourceName.ACQUISITION_ORDER))
                .toList();
    }

    /**
     * Returns the part that represents the request in effects when none of its parts is queued. This is the first part
     * that is not held yet, or the first part if all are held.
     */
    private Part shown(ReferenceCompound whole) {
        return missing(whole).stream().findFirst().orElse(whole.parts.get(0));
    }

    List<LeasedLock> locks(ReferenceCompound whole) {
        List<LeasedLock> locks = new ArrayList<>();
        for (Part part : whole.parts) {
            RequestPart wanted = part.wanted;
            Holder held = whole.phase == Phase.HELD ? holder(whole, part) : null;
            locks.add(new LeasedLock(
                    wanted.resource(),
                    wanted.mode(),
                    StatelessRules.shownQuantity(wanted.resource(), wanted.quantity()),
                    held == null ? null : held.element(),
                    held == null ? 0 : held.token(),
                    held == null ? whole.sinceMicros : held.sinceMicros(),
                    whole.optionsWith(wanted.element())));
        }
        return locks;
    }

    void begin(Session session, long number, AcquireRequest asked) {
        session.hasLetGo = true;
        ReferenceCompound whole = new ReferenceCompound(session, number, state.nowMicros, asked);
        asked.parts().forEach(wanted -> whole.parts.add(state.families.partFor(wanted)));
        LockEffect refused = refusalOf(whole);
        if (refused != null) {
            state.effects.add(refused);
            return;
        }
        all.add(whole);
        advance(whole);
        while (whole.phase == Phase.STEPPING_BACK) {
            beginAgain(whole);
            advance(whole);
        }
        if (whole.phase != Phase.ENDED && asked.options().group() != null) {
            state.groups.onArrival(whole);
        }
    }

    private @Nullable LockEffect refusalOf(ReferenceCompound whole) {
        for (Part part : whole.parts) {
            Refusal refusal = refusalOf(whole, part);
            if (refusal != null) {
                return whole.refused(part, refusal, null, null);
            }
        }
        long created = whole.parts.stream()
                .filter(part -> state.resource(part.filed) == null)
                .map(part -> StatelessRules.resourceOf(part.filed))
                .distinct()
                .count();
        Refusal refusal =
                state.locksOf(whole.session.id) + whole.parts.size() > state.limit(TableLimit.LOCKS_PER_SESSION)
                        ? Refusal.TOO_MANY_LOCKS
                        : created == 0 ? null : state.arrivals.whyNotCreated(whole.session, created);
        return refusal == null ? null : whole.refused(whole.parts.get(0), refusal, null, null);
    }

    private @Nullable Refusal refusalOf(ReferenceCompound whole, Part part) {
        ReferenceRequest request = whole.requestFor(part, state.nowMicros);
        ReferenceResource existing = state.resource(part.filed);
        ReferenceResource resource =
                existing == null ? new ReferenceResource(StatelessRules.resourceOf(part.filed), 0) : existing;
        boolean namesForeignLock = resource.holders.stream()
                .anyMatch(holder -> whole.beside().contains(holder.token()) && !request.isBeside(holder));
        if (namesForeignLock || state.families.lacksParent(part)) {
            return Refusal.NOT_COVERED;
        }
        Refusal ofName = state.arrivals.refusalOf(part.filed);
        boolean takesOver = whole.asked.options().takesOver();
        if (ofName != null) {
            return ofName;
        } else if (whole.parts.stream()
                .anyMatch(other -> other != part && StatelessRules.contains(other.filed, part.filed))) {
            return Refusal.IMPOSSIBLE;
        } else if (existing == null && !request.asked().mayCreate() && (takesOver || !whole.asked.mayWait())) {
            return Refusal.NO_SUCH_RESOURCE;
        } else if (resource.isImpossible(request)) {
            return Refusal.IMPOSSIBLE;
        }
        return takesOver && !resource.hasElementNow(state.nowMicros, state.zone) ? Refusal.BUSY : null;
    }

    /**
     * Finds the oldest incomplete request that is not waiting, and continues acquiring its locks. Returns whether there
     * was such a request.
     */
    boolean advanceNext() {
        for (ReferenceCompound whole : all) {
            if (whole.phase == Phase.ACQUIRING && waiter(whole) == null) {
                advance(whole);
                return true;
            }
        }
        return false;
    }

    private void advance(ReferenceCompound whole) {
        while (whole.phase == Phase.ACQUIRING && waiter(whole) == null) {
            state.letGoOfWhatIsIdle();
            List<Part> missing = missing(whole);
            if (missing.isEmpty()) {
                whole.phase = Phase.HELD;
                state.effects.add(
                        new LockEffect.AllGranted(whole.session.id, whole.number, locks(whole), !whole.isAnswered));
            } else {
                Part next = firstBusy(whole).orElse(missing.get(0));
                boolean hadTurn = whole.isAnswered;
                makeWayFor(whole, next);
                state.arrivals.acquire(whole.session, whole.requestFor(next, state.nowMicros));
                if (whole.phase == Phase.ACQUIRING && waiter(whole) != null) {
                    onWaiting(whole, next, hadTurn);
                }
            }
        }
        whole.isAnswered |= whole.phase != Phase.STEPPING_BACK;
    }

    /**
     * Marks the request as finished immediately, and schedules the release of its locks for the end of the current
     * command.
     */
    void end(ReferenceCompound whole, LeaseStatus outcome, @Nullable Refusal refusal) {
        if (whole.phase != Phase.ENDED) {
            boolean wasIncomplete = whole.isIncomplete();
            whole.phase = Phase.ENDED;
            state.leases.onEnded(whole, whole.loss == null ? outcome : whole.loss, refusal);
            state.later.add(() -> {
                releaseParts(whole);
                all.remove(whole);
                whole.parts.forEach(part -> state.families.onChildGone(wasIncomplete ? part.parent : 0));
            });
        }
    }

    /** Called when a lock of the request was released, revoked or kept. */
    void onLockGone(ReferenceCompound whole, ResourceName filed, LeaseStatus outcome) {
        if (whole.phase == Phase.HELD) {
            state.families.onChildGone(whole.part(filed).parent);
            if (holders(whole).isEmpty()) {
                end(whole, outcome, null);
            }
        }
    }

    /** Releases or withdraws the request on behalf of its client. */
    void release(ReferenceCompound whole, boolean rollback) {
        if (whole.phase == Phase.HELD) {
            holders(whole).forEach(holder -> state.releaseAndWalk(holder, rollback));
            return;
        } else if (waiter(whole) == null) {
            RequestPart shown = shown(whole).wanted;
            state.effects.add(new LockEffect.WaitEnded(
                    whole.session.id,
                    whole.number,
                    shown.resource(),
                    shown.mode(),
                    state.nowMicros - whole.sinceMicros));
        }
        end(whole, LeaseStatus.RELEASED, null);
    }

    /** Refuses the request if it is incomplete. */
    void refuse(ReferenceCompound whole, Refusal refusal, @Nullable SessionInfo other, @Nullable String reason) {
        if (!whole.isIncomplete()) {
            return;
        }
        ReferenceRequest waiter = waiter(whole);
        if (waiter == null || state.awaitingCreation.contains(waiter)) {
            state.effects.add(whole.refused(shown(whole), refusal, other, reason));
            end(whole, LeaseStatus.REFUSED, refusal);
        } else {
            state.refuse(waiter, refusal, other, reason);
            state.walkLater(state.resourceOf(waiter));
        }
    }

    /**
     * If the request was fully granted, notifies its client that one of the locks is lost. Only the first loss is
     * reported.
     */
    void lose(ReferenceCompound whole, Part part, LeaseStatus loss, String reason) {
        if (whole.phase == Phase.HELD && whole.loss == null) {
            whole.loss = loss;
            state.effects.add(
                    new LockEffect.Lost(whole.session.id, whole.number, part.wanted.resource(), loss, reason));
        }
    }

    /**
     * Finds the partly granted compound requests that block the waiter and have a lower priority, and makes them give
     * up their provisional locks.
     */
    void yieldTo(ReferenceRequest waiter, ReferenceResource resource) {
        for (Holder holder : resource.holders) {
            ReferenceCompound whole = holder.request().whole();
            if (whole != null
                    && whole.canStepBack()
                    && whole.asked.options().priority()
                            < waiter.asked().options().priority()
                    && holder.canBlock()
                    && resource.isInTheWay(holder, waiter)) {
                stepBack(whole);
            }
        }
    }

    /**
     * If the compound request already holds a provisional lock on this resource, makes it give up its provisional locks
     * instead of waiting. Returns whether the request is giving them up.
     */
    boolean stepsBackInstead(ReferenceRequest request, ReferenceResource resource) {
        ReferenceCompound whole = request.whole();
        if (whole != null
                && whole.canStepBack()
                && resource.holders.stream().anyMatch(holder -> holder.request().whole() == whole)) {
            stepBack(whole);
        }
        return whole != null && whole.phase == Phase.STEPPING_BACK;
    }

    void stepBack(ReferenceCompound whole) {
        if (whole.phase == Phase.ACQUIRING) {
            whole.phase = Phase.STEPPING_BACK;
            whole.stepsBack++;
            state.later.add(() -> beginAgain(whole));
        }
    }

    private void beginAgain(ReferenceCompound whole) {
        if (whole.phase == Phase.STEPPING_BACK) {
            releaseParts(whole);
            whole.phase = whole.phase == Phase.ENDED ? Phase.ENDED : Phase.ACQUIRING;
        }
    }

    private void releaseParts(ReferenceCompound whole) {
        ReferenceRequest waiter = waiter(whole);
        if (waiter != null && state.awaitingCreation.contains(waiter)) {
            state.endWait(waiter);
        } else if (waiter != null) {
            state.endWait(waiter);
            state.walk(state.resourceOf(waiter));
        }
        holders(whole).forEach(holder -> state.releaseAndWalk(holder, true));
    }

    private Optional<Part> firstBusy(ReferenceCompound whole) {
        return whole.parts.stream()
                .filter(part ->
                        whole.asked.mayWait() && !whole.insists() && part.parent == 0 && holder(whole, part) == null)
                .filter(part -> {
                    ReferenceResource resource = state.resource(part.filed);
                    AcquireRequest plain = whole.requestFor(part, 0).asked();
                    return resource != null
                            && !state.isGrantable(
                                    new ReferenceRequest(whole.session.id, 0, plain, 0, state.nextArrival), resource);
                })
                .findFirst();
    }

    private void makeWayFor(ReferenceCompound owner, Part part) {
        ReferenceResource resource = state.resource(part.filed);
        if (resource != null && owner.namesParent()) {
            for (Holder holder : resource.blockersOf(owner.requestFor(part, 0))) {
                ReferenceCompound other = holder.request().whole();
                if (other != null && other.phase == Phase.ACQUIRING && other.canStepBack() && waiter(other) != null) {
                    giveUp(other, holders(other), true);
                }
            }
            state.letGoOfWhatIsIdle();
        }
    }

    private void onWaiting(ReferenceCompound whole, Part awaited, boolean hadTurn) {
        List<Holder> held = holders(whole);
        if (!whole.insists()) {
            giveUp(whole, held, hadTurn);
        } else if (whole.canStepBack() && held.stream().anyMatch(this::blocksOwner)) {
            giveUp(whole, held, true);
        } else {
            giveUp(
                    whole,
                    held.stream()
                            .filter(holder -> ResourceName.ACQUISITION_ORDER.compare(
                                            holder.request().name(), awaited.filed)
                                    > 0)
                            .toList(),
                    false);
        }
    }

    private boolean blocksOwner(Holder holder) {
        ReferenceResource resource = state.resourceOf(holder.request());
        return resource.waiters.stream()
                .anyMatch(waiter -> waiter.whole() != null
                        && waiter.whole() != holder.request().whole()
                        && waiter.whole().namesParent()
                        && resource.isInTheWay(holder, waiter));
    }

    private void giveUp(ReferenceCompound whole, List<Holder> locks, boolean counts) {
        whole.stepsBack += counts && !locks.isEmpty() ? 1 : 0;
        locks.forEach(holder -> state.releaseAndWalk(holder, true));
    }

    /**
     * Checks that nobody can wait forever for a lock that no client has received. Only a request that insists may hold
     * such locks, and only those that precede the awaited one, so that they form no cycle.
     */
    void checkProvisionalLocks() {
        for (ReferenceCompound whole : all) {
            for (Holder holder : whole.isIncomplete() ? holders(whole) : List.<Holder>of()) {
                ResourceName awaited = Objects.requireNonNull(waiter(whole)).name();
                assertThat(whole.insists()).as("%s is held in vain", holder).isTrue();
                assertThat(ResourceName.ACQUISITION_ORDER.compare(
                                holder.request().name(), awaited))
                        .as("%s is held out of order", holder)
                        .isNegative();
                assertThat(whole.canStepBack() && holder.canBlock() && blocksOwner(holder))
                        .as("%s blocks the owner of a reservation", holder)
                        .isFalse();
            }
        }
    }
}
