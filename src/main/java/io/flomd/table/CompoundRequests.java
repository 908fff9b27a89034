package io.flomd.table;

import io.flomd.table.CompoundRequest.Part;
import io.flomd.table.CompoundRequest.State;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Begins, advances and ends {@linkplain CompoundRequest compound requests}.
 *
 * <p>A resource notifies a request while it changes its own queue. So notifications only record what is due. Ended
 * requests release their parts {@linkplain LockTable#later at the end of the command}, and requests that were granted a
 * part ask for the next one after that.
 */
final class CompoundRequests {
    /** Number of waiters that a part with a priority passes for the same work as one plain request. */
    private static final int WAITERS_PER_STEP = 500;

    /** Maximum number of holders that are checked for a new waiter with a priority. */
    static final int MAX_YIELDING = 2_000;

    private final LockTable table;
    /** Incomplete requests without a waiting part, and those that must step back, by arrival. */
    private final NavigableMap<Long, CompoundRequest> ready = new TreeMap<>();

    private int incomplete;

    CompoundRequests(LockTable table) {
        this.table = table;
    }

    boolean hasOverdueWork() {
        return !ready.isEmpty();
    }

    /** Returns the reason for the refusal, or null if the request was not refused. */
    @Nullable
    Refusal begin(Session session, long number, AcquireRequest request) {
        List<Part> parts = new ArrayList<>();
        for (RequestPart wanted : request.parts()) {
            parts.add(new Part(wanted, table.families.parentOf(wanted)));
        }
        // The table cannot tell later whether the client unlocks a part that it has never asked for.
        session.wasDetached = true;
        LockEffect.Refused refused = new CompoundCheck(table, session, number, request, parts).refusal();
        if (refused != null) {
            table.context.emit(refused);
            session.noteEndReason(number, refused.reason());
            return refused.refusal();
        }
        CompoundRequest whole = new CompoundRequest(
                this, session, number, table.state.nextArrival++, table.context.nowMicros, request, parts);
        add(whole);
        advance(whole);
        while (whole.state == State.STEPPING_BACK) {
            // The first answer must come from this command.
            finishSteppingBack(whole);
            advance(whole);
        }
        if (whole.refusal == null && request.options().group() != null) {
            table.groups.replaceRivals(whole);
        }
        return whole.refusal;
    }

    /** Adds a new or restored request. The caller must {@link Families#link} a restored one. */
    void add(CompoundRequest whole) {
        whole.session.addCompound(whole);
        table.count(MemoryEstimate.ofCompound(whole.request));
        if (whole.session.lease != null) {
            whole.session.lease.add(whole);
        }
        if (whole.isIncomplete()) {
            incomplete++;
            table.groups.add(whole);
        }
        if (!whole.isAnswered) {
            table.families.link(whole);
        }
    }

    /** Completes a request of a snapshot, after all claims were restored. */
    void restore(CompoundRequest whole) {
        table.families.link(whole);
        ready.remove(whole.arrival);
        if (whole.isIncomplete() && (whole.mustStepBack || !whole.isWaiting())) {
            ready.put(whole.arrival, whole);
        }
    }

    /** Advances the earliest request that is ready. Returns the work, where one plain request is 1. */
    int advanceNext() {
        CompoundRequest whole = ready.firstEntry().getValue();
        if (whole.mustStepBack) {
            stepBack(whole);
            return 2 * whole.parts.size();
        }
        return Math.max(1, advance(whole));
    }

    /** Requests parts until one has to wait or is refused, or until all are held. Returns the work. */
    private int advance(CompoundRequest whole) {
        int work = 0;
        while (whole.state == State.ACQUIRING && !whole.isWaiting()) {
            Part next = whole.nextPart();
            if (next == null) {
                complete(whole);
            } else {
                table.acquireHandler.acquire(
                        whole.session, whole.number, next.request(whole.request, whole.task), !whole.isAnswered);
                Claim waiter = whole.waiter();
                int passed = waiter != null && waiter.hasPriority() ? waiter.attachment.resource.waiterCount() : 0;
                work += 1 + passed / WAITERS_PER_STEP;
            }
        }
        if (!whole.mustStepBack) {
            ready.remove(whole.arrival);
        }
        return work;
    }

    private void complete(CompoundRequest whole) {
        leaveIncomplete(whole, State.HELD);
        Lease lease = whole.session.lease;
        if (lease != null) {
            table.leases.startTimes(Objects.requireNonNull(lease.requests.get(whole.number)));
        }
        table.context.emit(new LockEffect.AllGranted(whole.session.id, whole.number, whole.locks(), !whole.isAnswered));
        whole.isAnswered = true;
    }

    private void leaveIncomplete(CompoundRequest whole, State next) {
        if (whole.isIncomplete()) {
            incomplete--;
            table.groups.remove(whole);
            ready.remove(whole.arrival);
        }
        whole.mustStepBack = false;
        whole.state = next;
    }

    void onAdded(CompoundRequest whole, Claim claim) {
        if (claim.isWaiting()) {
            claim.outermostWaiting = whole.outermostWaiting;
            table.context.upgrades.add(claim, whole);
            return;
        }
        table.context.upgrades.remove(claim);
        if (whole.state == State.ACQUIRING) {
            ready.put(whole.arrival, whole);
        }
    }

    void onEnded(CompoundRequest whole, Part part, Claim claim, RequestOutcome outcome) {
        table.context.upgrades.remove(claim);
        if (whole.state == State.ACQUIRING || (whole.state == State.STEPPING_BACK && outcome.refusal() != null)) {
            end(whole, outcome);
        } else if (whole.state == State.HELD) {
            table.families.unlink(whole, part);
            if (whole.holders().isEmpty()) {
                end(whole, outcome);
            }
        }
    }

    /** Ends the request with this outcome, unless it has lost a lock before. Its remaining parts are released later. */
    void end(CompoundRequest whole, RequestOutcome outcome) {
        if (whole.state == State.ENDED) {
            return;
        }
        leaveIncomplete(whole, State.ENDED);
        whole.refusal = outcome.refusal();
        Lease lease = whole.session.lease;
        if (lease != null) {
            lease.onEnded(whole.number, whole.loss == null ? outcome : RequestOutcome.of(whole.loss, null, 0));
        }
        table.later(() -> remove(whole));
    }

    private void remove(CompoundRequest whole) {
        releaseParts(whole);
        whole.parts.forEach(part -> table.families.unlink(whole, part));
        whole.session.removeCompound(whole);
        table.count(-MemoryEstimate.ofCompound(whole.request));
    }

    /** Releases the held parts, or ends the wait, on behalf of the client. */
    void release(CompoundRequest whole, boolean rollback) {
        if (whole.state == State.HELD) {
            whole.holders().forEach(holder -> table.sessionCleanup.release(holder, rollback));
            return;
        }
        Part next = whole.nextPart();
        if (!whole.isWaiting()) {
            // Another connection of a lease may await the request.
            RequestPart shown = (next == null ? whole.parts.get(0) : next).wanted;
            table.context.emit(new LockEffect.WaitEnded(
                    whole.session.id,
                    whole.number,
                    shown.resource(),
                    shown.mode(),
                    table.context.nowMicros - whole.sinceMicros));
        }
        end(whole, RequestOutcome.RELEASED);
    }

    /**
     * Refuses a request unless it is complete or has ended.
     *
     * @param other client that has replaced the request, or null
     * @param reason human-readable details, or null
     */
    void refuse(CompoundRequest whole, Refusal refusal, @Nullable SessionInfo other, @Nullable String reason) {
        if (!whole.isIncomplete()) {
            return;
        }
        Claim waiter = whole.waiter();
        if (waiter != null) {
            Resource resource = waiter.attachment.resource;
            resource.refuseWaiter(waiter, refusal, other, reason, table.context);
            table.serveLater(resource);
            return;
        }
        Part next = whole.nextPart();
        RequestPart shown = (next == null ? whole.parts.get(0) : next).wanted;
        end(whole, RequestOutcome.refused(refusal));
        whole.session.noteEndReason(whole.number, reason);
        table.context.emit(new LockEffect.Refused(
                whole.session.id,
                whole.number,
                shown.resource(),
                shown.mode(),
                refusal,
                !whole.isAnswered,
                other,
                reason));
        whole.isAnswered = true;
    }

    /** Notifies the client once that a held request has lost a part or its parent. Its other parts stay locked. */
    void lose(CompoundRequest whole, Part part, LeaseStatus loss, String reason) {
        if (whole.state == State.HELD && whole.loss == null) {
            whole.loss = loss;
            whole.session.noteEndReason(whole.number, reason);
            table.context.emit(
                    new LockEffect.Lost(whole.session.id, whole.number, part.wanted.resource(), loss, reason));
        }
    }

    /**
     * Makes incomplete requests of a lower priority step back if their provisional parts block the new waiter. The
     * first few do so before the command ends, and the others within the limit of work.
     */
    void yieldTo(Claim waiter) {
        Resource resource = waiter.attachment.resource;
        int checks = MAX_YIELDING;
        int steps = LockTable.MAX_SERVED_PER_COMMAND / Compound.MAX_PARTS;
        for (Claim holder : incomplete == 0 ? List.<Claim>of() : resource.holdersNear(waiter)) {
            if (checks-- == 0) {
                break;
            }
            boolean blocks = holder.options.priority() < waiter.options.priority()
                    && holder.canBlock()
                    && resource.blocks(holder, waiter);
            CompoundRequest whole = blocks ? holder.whole() : null;
            if (whole == null || whole.state != State.ACQUIRING || !whole.canStepBack()) {
                continue;
            }
            if (steps-- > 0) {
                stepBack(whole);
            } else {
                whole.mustStepBack = true;
                ready.put(whole.arrival, whole);
            }
        }
    }

    void stepBack(CompoundRequest whole) {
        if (whole.state == State.ACQUIRING) {
            whole.state = State.STEPPING_BACK;
            whole.mustStepBack = false;
            whole.stepsBack = Math.min(LockTable.MAX_STEPS_BACK, whole.stepsBack + 1);
            ready.remove(whole.arrival);
            table.later(() -> finishSteppingBack(whole));
        }
    }

    private void finishSteppingBack(CompoundRequest whole) {
        if (whole.state == State.STEPPING_BACK) {
            releaseParts(whole);
        }
        if (whole.state == State.STEPPING_BACK) {
            whole.state = State.ACQUIRING;
            ready.put(whole.arrival, whole);
        }
    }

    /** Ends the waiting part first, because releasing another part could grant it. */
    private void releaseParts(CompoundRequest whole) {
        Session.CreationWait wait = whole.creationWait();
        Claim waiter = whole.waiter();
        if (wait != null) {
            table.creationWaits.cancel(whole.session, wait.request.resource());
        } else if (waiter != null) {
            table.sessionCleanup.release(waiter, true);
        }
        whole.holders().forEach(holder -> table.sessionCleanup.release(holder, true));
    }
}
