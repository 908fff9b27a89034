package io.flomd.table;

import io.flomd.table.CompoundRequest.Part;
import io.flomd.table.CompoundRequest.State;
import io.flomd.table.collection.Items;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Drives {@linkplain CompoundRequest compound requests}, which give a client several locks or none.
 *
 * <p><b>Acquisition.</b> {@link CompoundCheck} first validates all parts. The request then acquires them one at a time
 * through {@link AcquireHandler}. {@link ProvisionalLocks} decides in which order, and which of them it holds while it
 * waits. The client receives one {@link LockEffect.AllGranted} after the last part. If any part is refused, the others
 * are released.
 *
 * <p><b>Stepping back.</b> The client does not know about its locks until it has all of them, so an incomplete request
 * can release them and start again. It does so for a waiter with a higher priority, to break a deadlock, and when one
 * of these locks is taken over. {@link LockTable#MAX_STEPS_BACK} keeps the first two cases from starving the request.
 *
 * <p><b>Reentrancy.</b> A resource calls {@link #onAdded} and {@link #onEnded} in the middle of changing its queue, so
 * these methods must not acquire or release locks. They only record what has to be done. Releases are
 * {@linkplain LockTable#defer deferred} to the end of the command. A request that was granted a part is added to
 * {@link #ready}, from which {@link LockTable#apply} advances it. If the command reaches its work limit first, the
 * request stays there for the next command.
 */
final class CompoundRequests {
    /**
     * Converts the length of a queue to units of work: inserting a part that has a priority costs one extra unit for
     * each group of this many waiters.
     */
    private static final int WAITERS_PER_STEP = 500;

    /**
     * Maximum number of holders that are examined when a waiter with a priority arrives, to find incomplete requests
     * that must release their locks for it.
     */
    static final int MAX_YIELDING = 2_000;

    private final LockTable table;
    /**
     * Requests that can make progress, sorted by arrival. A request is in this map if none of its parts is waiting, or
     * if it must release its locks and start again.
     */
    private final NavigableMap<Long, CompoundRequest> ready = new TreeMap<>();

    private int incomplete;

    CompoundRequests(LockTable table) {
        this.table = table;
    }

    boolean hasIncomplete() {
        return incomplete > 0;
    }

    /** Whether a child of one of these locks conflicts with their upgrade. */
    boolean childBlocks(Claim upgrade, List<Claim> own) {
        return Items.any(own, parent -> table.families.hasChildThatBlocks(parent, upgrade));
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
        // Set wasDetached so that the table tolerates releases of unknown names from this session. After a compound
        // request, the table can no longer tell which names the session has requested.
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
            // Release the parts and try again now instead of deferring that work, because this command must produce the
            // first answer to the client.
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

    /** Finishes restoring a request from a snapshot. All claims must have been restored before. */
    void restore(CompoundRequest compound) {
        table.families.link(compound);
        ready.remove(compound.arrival);
        if (compound.isIncomplete() && (compound.mustStepBack || !compound.isWaiting())) {
            ready.put(compound.arrival, compound);
        }
    }

    /** Advances the oldest ready request. Returns the amount of work done, where one plain request counts as 1. */
    int advanceNext() {
        CompoundRequest compound = ready.firstEntry().getValue();
        if (compound.mustStepBack) {
            stepBack(compound);
            return 2 * compound.parts.size();
        }
        return Math.max(1, advance(compound));
    }

    /** Requests parts until one has to wait or is refused, or until all are held. Returns the amount of work done. */
    private int advance(CompoundRequest compound) {
        int work = 0;
        while (compound.state == State.ACQUIRING && !compound.isWaiting()) {
            Part next = table.provisionalLocks.nextPart(compound);
            if (next == null) {
                complete(compound);
            } else {
                boolean hadTurn = compound.isAnswered;
                table.provisionalLocks.makeWayFor(compound, next);
                table.acquireHandler.acquire(
                        compound.session,
                        compound.number,
                        next.request(compound.request, compound.task),
                        !compound.isAnswered);
                Claim waiter = compound.waiter();
                int passed = waiter != null && waiter.hasPriority() ? waiter.attachment.resource.waiterCount() : 0;
                work += 1 + passed / WAITERS_PER_STEP;
                if (compound.state == State.ACQUIRING && compound.isWaiting()) {
                    table.provisionalLocks.onWaiting(compound, next, hadTurn);
                }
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
        // A request that has only given up a provisional lock keeps waiting.
        boolean wasWaiting = claim.token == 0;
        if ((compound.state == State.ACQUIRING && wasWaiting)
                || (compound.state == State.STEPPING_BACK && outcome.refusal() != null)) {
            end(compound, outcome);
        } else if (compound.state == State.HELD) {
            table.families.unlink(compound, part);
            if (compound.holders().isEmpty()) {
                end(compound, outcome);
            }
        }
    }

    /**
     * Finishes the request, and releases its remaining parts at the end of the command. If the request has lost a lock
     * earlier, its lease records that loss instead of the given outcome.
     */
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
            // No part is queued, but emit WaitEnded anyway, because another connection of the same lease may be waiting
            // for the outcome.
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

    /**
     * Notifies the client that a granted request has lost one of its locks or its parent lock. The client is notified
     * only once, and the other locks of the request stay held.
     */
    void lose(CompoundRequest compound, Part part, LeaseStatus loss, String reason) {
        if (compound.state == State.HELD && compound.loss == null) {
            compound.loss = loss;
            compound.session.noteEndReason(compound.number, reason);
            table.context.emit(
                    new LockEffect.Lost(compound.session.id, compound.number, part.requested.resource(), loss, reason));
        }
    }

    /**
     * Makes incomplete requests of a lower priority release their locks and start again, if those locks block the new
     * waiter. Only the first few requests do so immediately. The others are marked, and do so later as the work limit
     * allows.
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

    /**
     * Releases all parts. The waiting part is cancelled first, because it might otherwise be granted when another part
     * is released.
     */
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
