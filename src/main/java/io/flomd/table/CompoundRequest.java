package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@linkplain io.flomd.table.model.Compound compound} request. The request acquires its parts one at a
 * time, so at most one part is waiting. The claims of all parts carry the number of the request.
 *
 * <p>Until all parts are granted, the granted ones are <i>provisional</i>: the client has not been told about them. The
 * request can therefore <i>step back</i>, which means that it releases them and starts again.
 */
final class CompoundRequest implements Groups.Member {
    enum State {
        ACQUIRING,
        /**
         * The request will release the locks that it has acquired so far before the current command ends, and will then
         * start again.
         */
        STEPPING_BACK,
        HELD,
        /** The request is finished. Any locks that it still holds will be released before the current command ends. */
        ENDED
    }

    final Session session;
    final long number;
    final long arrival;
    final long sinceMicros;
    /** The request as it was submitted. The modes of its parts may have been downgraded since. */
    final AcquireRequest request;
    /** Parts in the order of the request. */
    final List<Part> parts;

    State state = State.ACQUIRING;
    /** The task that made the request. Null if the task is unknown or has abandoned the request. */
    @Nullable
    String task;

    /** The {@link Claim#outermostWaiting} value to give to the next part that has to wait. */
    @Nullable
    String outermostWaiting;

    /** How often the request has stepped back or {@linkplain ProvisionalLocks missed a turn}. */
    int stepsBack;

    /**
     * Whether the request must release the locks that it has acquired so far and start again. It does so as soon as a
     * command has not used up its work limit.
     */
    boolean mustStepBack;
    /** Whether the client has received a first answer to the request. */
    boolean isAnswered;
    /**
     * If the request was granted and has since lost one of its locks or its parent lock, the kind of that loss.
     * Otherwise null.
     */
    @Nullable
    LeaseStatus loss;
    /** Why the request was refused; null if it was not. */
    @Nullable
    Refusal refusal;

    private final CompoundRequests all;

    CompoundRequest(
            CompoundRequests all,
            Session session,
            long number,
            long arrival,
            long sinceMicros,
            AcquireRequest request,
            List<Part> parts) {
        this.all = all;
        this.session = session;
        this.number = number;
        this.arrival = arrival;
        this.sinceMicros = sinceMicros;
        this.request = request;
        this.parts = List.copyOf(parts);
        this.task = request.task();
    }

    /** One lock of the request. */
    static final class Part {
        RequestPart requested;
        /**
         * Internal name under which the table stores the lock. It differs from the requested name only for a child
         * lock.
         */
        final ResourceName filedName;
        /** Element that a child gets from its parent; null for none. */
        final @Nullable String inherited;
        /** Fencing token of the parent lock, or 0 if the part has no parent or is no longer linked to it. */
        long parentToken;
        /** The claim of this part while the part waits in a queue or holds its lock; null at other times. */
        @Nullable
        Claim claim;

        Part(RequestPart requested, @Nullable Claim parent) {
            this(
                    requested,
                    parent == null ? requested.resource() : requested.resource().under(parent.name, parent.token),
                    parent == null ? null : Families.inheritedElement(parent, requested),
                    parent == null ? 0 : parent.token);
        }

        Part(RequestPart requested, ResourceName filedName, @Nullable String inherited, long parentToken) {
            this.requested = requested;
            this.filedName = filedName;
            this.inherited = inherited;
            this.parentToken = parentToken;
        }

        boolean isChild() {
            return !filedName.equals(requested.resource());
        }

        boolean isHeld() {
            return claim != null && !claim.isWaiting();
        }

        /**
         * Returns a single-lock request for this part. The request for a child lock uses an internal path, and is
         * always allowed to create that resource.
         */
        AcquireRequest request(AcquireRequest original, @Nullable String task) {
            return new AcquireRequest(
                    filedName,
                    requested.mode(),
                    requested.quantity(),
                    original.mayWait(),
                    requested.mayCreate() || isChild(),
                    isChild() ? 0 : requested.lifespanMillis(),
                    task,
                    original.options().withElement(isChild() ? null : requested.element()));
        }
    }

    List<Long> beside() {
        return Objects.requireNonNull(request.compound()).beside();
    }

    /** See {@link CompoundRequests#childBlocks}. */
    boolean isBlockedByChild(Claim upgrade, List<Claim> own) {
        return all.childBlocks(upgrade, own);
    }

    boolean isIncomplete() {
        return state == State.ACQUIRING || state == State.STEPPING_BACK;
    }

    /**
     * Whether this request may still release the locks that it has acquired so far, to let another request go first.
     */
    boolean canStepBack() {
        return isIncomplete() && stepsBack < LockTable.MAX_STEPS_BACK;
    }

    /** Returns the next part to acquire, in the order of their internal names, or null if all parts are held. */
    @Nullable
    Part nextPart() {
        Part next = null;
        for (Part part : parts) {
            if (!part.isHeld()
                    && (next == null || ResourceName.ACQUISITION_ORDER.compare(part.filedName, next.filedName) < 0)) {
                next = part;
            }
        }
        return next;
    }

    /** Returns the claim that waits in a queue, or null. */
    @Nullable
    Claim waiter() {
        for (Part part : parts) {
            if (part.claim != null && part.claim.isWaiting()) {
                return part.claim;
            }
        }
        return null;
    }

    /** Returns the part that waits until another client creates its resource, or null. */
    Session.@Nullable CreationWait creationWait() {
        for (Part part : parts) {
            Session.CreationWait wait = session.creationWaits().get(part.filedName);
            if (wait != null && wait.number == number) {
                return wait;
            }
        }
        return null;
    }

    boolean isWaiting() {
        return waiter() != null || creationWait() != null;
    }

    List<Claim> holders() {
        List<Claim> holders = new ArrayList<>(parts.size());
        for (Part part : parts) {
            if (part.claim != null && part.isHeld()) {
                holders.add(part.claim);
            }
        }
        return holders;
    }

    /** @throws IllegalStateException if the request has no such part */
    Part partOf(Claim claim) {
        for (Part part : parts) {
            if (part.filedName.equals(claim.name)) {
                return part;
            }
        }
        throw new IllegalStateException("request " + number + " of " + session.id + " has no part " + claim.name);
    }

    /** Returns the locks under their requested names. Their tokens are included only once all parts are granted. */
    List<LeasedLock> locks() {
        List<LeasedLock> locks = new ArrayList<>(parts.size());
        for (Part part : parts) {
            RequestPart requested = part.requested;
            Claim held = state == State.HELD ? part.claim : null;
            locks.add(new LeasedLock(
                    requested.resource(),
                    requested.mode(),
                    RequestPart.effectiveQuantity(requested.resource(), requested.quantity()),
                    held == null ? null : held.element,
                    held == null ? 0 : held.token,
                    held == null ? sinceMicros : held.grantedMicros,
                    request.options().withElement(requested.element())));
        }
        return List.copyOf(locks);
    }

    /**
     * If the request is releasing its locks in order to start again, wraps the effect so that it is not sent to the
     * client. From the client's point of view, the request is still waiting.
     */
    static LockEffect ofWaitEnded(@Nullable CompoundRequest compound, LockEffect.WaitEnded effect) {
        return compound != null && compound.state == State.STEPPING_BACK ? new LockEffect.OfPart(effect) : effect;
    }

    /**
     * Makes the request release the locks that it has acquired so far and start again. The locks are released before
     * the current command ends.
     */
    void stepBack() {
        all.stepBack(this);
    }

    /**
     * If this incomplete request already holds a lock on the resource, makes the request step back, because that lock
     * may be blocking one of its other parts. To step back is to release all parts and start again. Returns whether the
     * request is stepping back.
     */
    boolean stepsBackFrom(Resource resource) {
        for (Claim holder : canStepBack() ? holders() : List.<Claim>of()) {
            if (holder.attachment.resource == resource) {
                stepBack();
            }
        }
        return state == State.STEPPING_BACK;
    }

    /** Called when a part begins to wait, and when it gets its lock. */
    void onAdded(Claim claim) {
        partOf(claim).claim = claim;
        all.onAdded(this, claim);
    }

    /** Called when a part no longer waits or holds its lock. */
    void onEnded(Claim claim, RequestOutcome outcome) {
        Part part = partOf(claim);
        part.claim = null;
        all.onEnded(this, part, claim, outcome);
    }

    /** Called when a part was refused without being queued, or when it stops waiting for its resource to be created. */
    void onNotQueued(RequestOutcome outcome) {
        if (state == State.ACQUIRING) {
            all.end(this, outcome);
        }
    }

    @Override
    public Session owningSession() {
        return session;
    }

    @Override
    public SessionInfo client() {
        return session.info.withReason(request.options().reason());
    }

    @Override
    public long waitStartMicros() {
        return sinceMicros - 1_000L * request.options().waitedMillis();
    }
}
