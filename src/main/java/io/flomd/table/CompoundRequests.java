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
 * requests release their parts {@linkplain LockTable#defer at the end of the command}, and requests that were granted a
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
        for (RequestPart requested : request.parts()) {
            parts.add(new Part(requested, table.families.parentOf(requested)));
        }
        // The table cannot tell later whether the client unlocks a part that it has never asked for.
        session.wasDetached = true;
        LockEffect.Refused refused = new CompoundCheck(table, session, number, request, parts).refusal();
        if (refused != null) {
            table.context.emit(refused);
            session.noteEndReason(number, refused.reason());
            return refused.refusal();
        }
        CompoundRequest compound = new CompoundRequest(
                this, session, number, table.state.nextArrival++, table.context.nowMicros, request, parts);
        add(compound);
        advance(compound);
        while (compound.state == State.STEPPING_BACK) {
            // The first answer must come from this command.
            finishSteppingBack(compound);
            advance(compound);
        }
        if (compound.refusal == null && request.options().group() != null) {
            table.groups.replaceOthers(compound);
        }
        return compound.refusal;
    }

    /** Adds a new or restored request. The caller must {@link Families#link} a restored one. */
    void add(CompoundRequest compound) {
        compound.session.addCompound(compound);
        table.memory.add(MemoryEstimate.ofCompound(compound.request));
        if (compound.session.lease != null) {
            compound.session.lease.add(compound);
        }
        if (compound.isIncomplete()) {
            incomplete++;
            table.groups.add(compound);
        }
        if (!compound.isAnswered) {
            table.families.link(compound);
        }
    }

    /** Completes a request of a snapshot, after all claims were restored. */
    void restore(CompoundRequest compound) {
        table.families.link(compound);
        ready.remove(compound.arrival);
        if (compound.isIncomplete() && (compound.mustStepBack || !compound.isWaiting())) {
            ready.put(compound.arrival, compound);
        }
    }

    /** Advances the earliest request that is ready. Returns the work, where one plain request is 1. */
    int advanceNext() {
        CompoundRequest compound = ready.firstEntry().getValue();
        if (compound.mustStepBack) {
            stepBack(compound);
            return 2 * compound.parts.size();
        }
        return Math.max(1, advance(compound));
    }

    /** Requests parts until one has to wait or is refused, or until all are held. Returns the work. */
    private int advance(CompoundRequest compound) {
        int work = 0;
        while (compound.state == State.ACQUIRING && !compound.isWaiting()) {
            Part next = compound.nextPart();
            if (next == null) {
                complete(compound);
            } else {
                table.acquireHandler.acquire(
                        compound.session,
                        compound.number,
                        next.request(compound.request, compound.task),
                        !compound.isAnswered);
                Claim waiter = compound.waiter();
                int passed = waiter != null && waiter.hasPriority() ? waiter.attachment.resource.waiterCount() : 0;
                work += 1 + passed / WAITERS_PER_STEP;
            }
        }
        if (!compound.mustStepBack) {
            ready.remove(compound.arrival);
        }
        return work;
    }

    private void complete(CompoundRequest compound) {
        leaveIncomplete(compound, State.HELD);
        Lease lease = compound.session.lease;
        if (lease != null) {
            table.leases.startTimes(Objects.requireNonNull(lease.requests.get(compound.number)));
        }
        table.context.emit(new LockEffect.AllGranted(
                compound.session.id, compound.number, compound.locks(), !compound.isAnswered));
        compound.isAnswered = true;
    }

    private void leaveIncomplete(CompoundRequest compound, State next) {
        if (compound.isIncomplete()) {
            incomplete--;
            table.groups.remove(compound);
            ready.remove(compound.arrival);
        }
        compound.mustStepBack = false;
        compound.state = next;
    }

    void onAdded(CompoundRequest compound, Claim claim) {
        if (claim.isWaiting()) {
            claim.outermostWaiting = compound.outermostWaiting;
            table.context.upgrades.add(claim, compound);
            return;
        }
        table.context.upgrades.remove(claim);
        if (compound.state == State.ACQUIRING) {
            ready.put(compound.arrival, compound);
        }
    }

    void onEnded(CompoundRequest compound, Part part, Claim claim, RequestOutcome outcome) {
        table.context.upgrades.remove(claim);
        if (compound.state == State.ACQUIRING || (compound.state == State.STEPPING_BACK && outcome.refusal() != null)) {
            end(compound, outcome);
        } else if (compound.state == State.HELD) {
            table.families.unlink(compound, part);
            if (compound.holders().isEmpty()) {
                end(compound, outcome);
            }
        }
    }

    /** Ends the request with this outcome, unless it has lost a lock before. Its remaining parts are released later. */
    void end(CompoundRequest compound, RequestOutcome outcome) {
        if (compound.state == State.ENDED) {
            return;
        }
        leaveIncomplete(compound, State.ENDED);
        compound.refusal = outcome.refusal();
        Lease lease = compound.session.lease;
        if (lease != null) {
            lease.onEnded(compound.number, compound.loss == null ? outcome : RequestOutcome.of(compound.loss, null, 0));
        }
        table.defer(() -> remove(compound));
    }

    private void remove(CompoundRequest compound) {
        releaseParts(compound);
        compound.parts.forEach(part -> table.families.unlink(compound, part));
        compound.session.removeCompound(compound);
        table.memory.add(-MemoryEstimate.ofCompound(compound.request));
    }

    /** Releases the held parts, or ends the wait, on behalf of the client. */
    void release(CompoundRequest compound, boolean rollback) {
        if (compound.state == State.HELD) {
            compound.holders().forEach(holder -> table.sessionCleanup.release(holder, rollback));
            return;
        }
        Part next = compound.nextPart();
        if (!compound.isWaiting()) {
            // Another connection of a lease may await the request.
            RequestPart shown = (next == null ? compound.parts.get(0) : next).requested;
            table.context.emit(new LockEffect.WaitEnded(
                    compound.session.id,
                    compound.number,
                    shown.resource(),
                    shown.mode(),
                    table.context.nowMicros - compound.sinceMicros));
        }
        end(compound, RequestOutcome.RELEASED);
    }

    /**
     * Refuses a request unless it is complete or has ended.
     *
     * @param other client that has replaced the request, or null
     * @param reason human-readable details, or null
     */
    void refuse(CompoundRequest compound, Refusal refusal, @Nullable SessionInfo other, @Nullable String reason) {
        if (!compound.isIncomplete()) {
            return;
        }
        Claim waiter = compound.waiter();
        if (waiter != null) {
            Resource resource = waiter.attachment.resource;
            resource.refuseWaiter(waiter, refusal, other, reason, table.context);
            table.serveLater(resource);
            return;
        }
        Part next = compound.nextPart();
        RequestPart shown = (next == null ? compound.parts.get(0) : next).requested;
        end(compound, RequestOutcome.refused(refusal));
        compound.session.noteEndReason(compound.number, reason);
        table.context.emit(new LockEffect.Refused(
                compound.session.id,
                compound.number,
                shown.resource(),
                shown.mode(),
                refusal,
                !compound.isAnswered,
                other,
                reason));
        compound.isAnswered = true;
    }

    /** Notifies the client once that a held request has lost a part or its parent. Its other parts stay locked. */
    void lose(CompoundRequest compound, Part part, LeaseStatus loss, String reason) {
        if (compound.state == State.HELD && compound.loss == null) {
            compound.loss = loss;
            compound.session.noteEndReason(compound.number, reason);
            table.context.emit(
                    new LockEffect.Lost(compound.session.id, compound.number, part.requested.resource(), loss, reason));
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
            CompoundRequest compound = blocks ? holder.compound() : null;
            if (compound == null || compound.state != State.ACQUIRING || !compound.canStepBack()) {
                continue;
            }
            if (steps-- > 0) {
                stepBack(compound);
            } else {
                compound.mustStepBack = true;
                ready.put(compound.arrival, compound);
            }
        }
    }

    void stepBack(CompoundRequest compound) {
        if (compound.state == State.ACQUIRING) {
            compound.state = State.STEPPING_BACK;
            compound.mustStepBack = false;
            compound.stepsBack = Math.min(LockTable.MAX_STEPS_BACK, compound.stepsBack + 1);
            ready.remove(compound.arrival);
            table.defer(() -> finishSteppingBack(compound));
        }
    }

    private void finishSteppingBack(CompoundRequest compound) {
        if (compound.state == State.STEPPING_BACK) {
            releaseParts(compound);
        }
        if (compound.state == State.STEPPING_BACK) {
            compound.state = State.ACQUIRING;
            ready.put(compound.arrival, compound);
        }
    }

    /** Ends the waiting part first, because releasing another part could grant it. */
    private void releaseParts(CompoundRequest compound) {
        Session.CreationWait wait = compound.creationWait();
        Claim waiter = compound.waiter();
        if (wait != null) {
            table.creationWaits.cancel(compound.session, wait.request.resource());
        } else if (waiter != null) {
            table.sessionCleanup.release(waiter, true);
        }
        compound.holders().forEach(holder -> table.sessionCleanup.release(holder, true));
    }
}
