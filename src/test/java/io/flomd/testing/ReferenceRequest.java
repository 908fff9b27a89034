package io.flomd.testing;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One request in the reference table.
 *
 * @param sinceMicros time of the request, in microseconds since the epoch
 * @param immediate whether the request has not received its first answer yet
 * @param arrival position among the requests that have reached an existing resource, or 0 before that
 * @param priority the requested priority, or a higher one after a promotion
 * @param whole the compound request to which this part belongs, or null for a plain request
 */
record ReferenceRequest(
        SessionId session,
        long number,
        AcquireRequest asked,
        long sinceMicros,
        boolean immediate,
        long arrival,
        int priority,
        @Nullable ReferenceCompound whole) {
    /**
     * The amount that is added to the priority of a child lock's request, so that it is queued ahead of ordinary
     * waiters.
     */
    static final int CHILD = 100;

    static final int TAKE_OVER = 1_000;

    ReferenceRequest(SessionId session, long number, AcquireRequest asked, long sinceMicros, long arrival) {
        this(session, number, asked, sinceMicros, true, arrival, asked.options().priority(), null);
    }

    /**
     * A granted request.
     *
     * @param slots which of the elements of a set it holds
     */
    record Holder(
            ReferenceRequest request,
            List<Integer> slots,
            @Nullable String element,
            long token,
            long sinceMicros) {
        boolean canBlock() {
            return request.mode() != LockMode.NL
                    && (request.name().type() != ResourceType.NUMERIC || request.quantity() > 0);
        }

        LockView.Holder view() {
            return new LockView.Holder(
                    request.session,
                    request.number,
                    request.name(),
                    request.mode(),
                    request.quantity(),
                    element,
                    token,
                    sinceMicros,
                    request.asked.options());
        }

        LockEffect granted() {
            return new LockEffect.Granted(
                    request.session,
                    request.number,
                    request.name(),
                    request.mode(),
                    request.quantity(),
                    element,
                    token,
                    request.immediate,
                    sinceMicros - request.sinceMicros);
        }

        LockEffect revoked(String reason) {
            return new LockEffect.Revoked(request.session, request.number, request.name(), request.mode(), reason);
        }

        LockEffect expired() {
            return new LockEffect.Expired(request.session, request.number, request.name(), request.mode());
        }

        LockEffect kept(SessionId keeper, long nowMicros, long leftMicros) {
            return new LockEffect.Kept(
                    request.session,
                    request.number,
                    request.name(),
                    request.mode(),
                    keeper,
                    nowMicros - sinceMicros,
                    leftMicros,
                    false);
        }

        /**
         * Returns a copy of this lock that belongs to the given internal session. The copy uses the lock's token as its
         * request number.
         */
        Holder keptBy(SessionId keeper) {
            ReferenceRequest moved = new ReferenceRequest(
                    keeper,
                    token,
                    request.asked.ofTask(null),
                    request.sinceMicros,
                    request.immediate,
                    request.arrival,
                    request.priority,
                    null);
            return new Holder(moved, slots, element, token, sinceMicros);
        }

        Holder inMode(LockMode mode) {
            AcquireRequest old = request.asked;
            AcquireRequest weaker = new AcquireRequest(
                    old.resource(),
                    mode,
                    old.quantity(),
                    old.mayWait(),
                    old.mayCreate(),
                    old.lifespanMillis(),
                    old.task(),
                    old.options());
            return new Holder(request.asking(weaker), slots, element, token, sinceMicros);
        }

        LeasedLock leased() {
            return new LeasedLock(
                    request.name(),
                    request.mode(),
                    request.quantity(),
                    element,
                    token,
                    sinceMicros,
                    request.asked.options());
        }

        LockEffect released(long nowMicros) {
            return new LockEffect.Released(
                    request.session,
                    request.number,
                    request.name(),
                    request.mode(),
                    request.quantity(),
                    nowMicros - sinceMicros,
                    request.whole != null && request.whole.phase != ReferenceCompound.Phase.HELD);
        }
    }

    /**
     * Returns a copy of this request without its task. The copy is used once the task has made another request and no
     * longer waits for this one.
     */
    ReferenceRequest abandoned() {
        return asking(asked.ofTask(null));
    }

    private ReferenceRequest asking(AcquireRequest other) {
        return new ReferenceRequest(session, number, other, sinceMicros, immediate, arrival, priority, whole);
    }

    /** Returns the base priority of this request: {@code CHILD} for a child lock, and 0 otherwise. */
    int lowestPriority() {
        return priority >= CHILD && priority < TAKE_OVER ? CHILD : 0;
    }

    boolean wasRaised() {
        return !asked.options().takesOver()
                && priority > lowestPriority() + asked.options().priority();
    }

    boolean namesLocksBeside() {
        return whole != null && !whole.beside().isEmpty();
    }

    /**
     * Whether this request declares that its own task already holds the given lock. Such a lock does not block the
     * request.
     */
    boolean isBeside(Holder holder) {
        String task = asked.task();
        return whole != null
                && whole.beside().contains(holder.token)
                && name().type().hasModes()
                && task != null
                && task.equals(holder.request.asked.task());
    }

    /**
     * Whether the lock belongs to the same connection, compound request or task as this request, or to an enclosing
     * task.
     */
    boolean isOfOwnerOf(Holder holder) {
        ReferenceRequest held = holder.request;
        String task = asked.task();
        String holding = held.asked.task();
        return (session.equals(held.session) && (!session.isLease() || number == held.number))
                || (task != null && holding != null && (task + ":").startsWith(holding + ":"));
    }

    /** Returns a copy of this request with a raised priority. */
    ReferenceRequest first(int newPriority) {
        return new ReferenceRequest(session, number, asked, sinceMicros, immediate, arrival, newPriority, whole);
    }

    /** Returns the number of set elements that the request needs. */
    int elements() {
        return Math.max(1, quantity());
    }

    /** Returns the sort key of the request in a queue. */
    long order() {
        return arrival - priority * 1_000_000_000L;
    }

    /** Whether this request comes before the other one in a queue. */
    boolean isBefore(ReferenceRequest other) {
        return order() < other.order();
    }

    /** Whether this request has the given session, name and number. */
    boolean is(SessionId other, ResourceName name, long otherNumber) {
        return session.equals(other) && number == otherNumber && name().equals(name);
    }

    boolean is(ReferenceRequest other) {
        return is(other.session, other.name(), other.number);
    }

    /** Returns when the client began to wait, including waits on other servers. */
    long begunMicros() {
        return sinceMicros - 1_000L * asked.options().waitedMillis();
    }

    ResourceName name() {
        return asked.resource();
    }

    LockMode mode() {
        return StatelessRules.shownMode(name(), asked.mode());
    }

    int quantity() {
        return StatelessRules.shownQuantity(name(), asked.quantity());
    }

    ReferenceRequest arrivedAs(long place) {
        return new ReferenceRequest(session, number, asked, sinceMicros, immediate, place, priority, whole);
    }

    /** Returns a copy of this request that records that the client has been told to wait. */
    ReferenceRequest waiting() {
        return new ReferenceRequest(session, number, asked, sinceMicros, false, arrival, priority, whole);
    }

    LeasedLock leased() {
        return new LeasedLock(name(), mode(), quantity(), null, 0, sinceMicros, asked.options());
    }

    LockView.Waiter view() {
        return new LockView.Waiter(session, number, name(), mode(), quantity(), sinceMicros, asked.options());
    }

    LockEffect enqueued(@Nullable SessionInfo holder) {
        return new LockEffect.Enqueued(session, number, name(), mode(), immediate, holder);
    }

    LockEffect awaitsCreation() {
        return new LockEffect.AwaitsCreation(session, number, name(), mode());
    }

    LockEffect refused(Refusal refusal, @Nullable SessionInfo holder) {
        return refused(refusal, holder, null);
    }

    LockEffect refused(Refusal refusal, @Nullable SessionInfo holder, @Nullable String reason) {
        return new LockEffect.Refused(session, number, name(), mode(), refusal, immediate, holder, reason);
    }

    LockEffect waitEnded(long nowMicros) {
        return new LockEffect.WaitEnded(session, number, name(), mode(), nowMicros - sinceMicros);
    }
}
