package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.collection.AppendList;
import io.flomd.table.collection.DoublyLinkedList;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import org.jspecify.annotations.Nullable;

/**
 * The table's record of one lock request, first while it waits and then while it holds the lock. If the lock must stay
 * locked after its client has released it, the claim moves to an internal session.
 */
final class Claim extends AppendList.Entry implements Groups.Member {
    /**
     * Highest priority that a request can inherit. A request inherits a priority when a lock of its client blocks a
     * high-priority waiter ({@link PriorityRules}).
     */
    static final int MAX_INHERITED_PRIORITY = AcquireOptions.MAX_PRIORITY + 1;
    /** Priority of a takeover without the rule {@link TableRules#takeoverOutranksChildren}. */
    static final int LEVEL_3_TAKEOVER_PRIORITY = MAX_INHERITED_PRIORITY + 1;
    /**
     * Offset that is added to the priority of a child lock. Child locks are granted first, because the other waiters
     * may be waiting for the parent lock, which stays locked until its children have finished.
     */
    static final int CHILD_PRIORITY_OFFSET = LEVEL_3_TAKEOVER_PRIORITY + 1;
    /** Priority of a takeover. It is the highest, so that no waiter gets the revoked lock first. */
    static final int TAKEOVER_PRIORITY = CHILD_PRIORITY_OFFSET + MAX_INHERITED_PRIORITY + 1;

    /** Exclusive upper bound of arrival numbers. */
    static final long ARRIVAL_BOUND = 1L << 53;

    private static final int[] NONE = {};

    Attachment attachment;
    long request;
    final ResourceName name;
    /** The lock mode. Only {@link Resource#changeMode} may change it. */
    LockMode mode;

    final int quantity;
    final long sinceMicros;
    /** Arrival number, which grows with each request to the table. */
    final long arrival;
    /**
     * Sort key in the wait queue: higher priorities first, then by arrival. It equals {@link #arrival} if the claim has
     * no priority.
     */
    long order;

    /**
     * The task that made the request and will release the lock. Null if the task is unknown or has abandoned the
     * request.
     */
    @Nullable
    String task;

    /**
     * Among the tasks that enclose {@link #task}, the outermost one that is known to wait for this request. Null if all
     * enclosing tasks wait for the request.
     */
    @Nullable
    String outermostWaiting;

    AcquireOptions options = AcquireOptions.NONE;

    /** Number by which the {@link WaitQueue} finds the claim; -1 if the claim does not wait. */
    int queueIndex = -1;
    /** Node of the path in a hierarchical resource. */
    @Nullable
    PathNode node;

    long token;
    long grantedMicros;

    @Nullable
    String element;
    /** Index of the element of a set, or value of a sequence. */
    int value;
    /** Indexes of the additional elements, if the claim holds several elements of a set. */
    int[] moreValues = NONE;

    DoublyLinkedList.@Nullable Link<Claim> linkInSession;
    /** This claim's entry in the list of its session's holders or waiters for the same path. */
    DoublyLinkedList.@Nullable Link<Claim> linkAtPath;
    /** This claim's entry in the list of holders of {@link #node}; null while the claim waits. */
    DoublyLinkedList.@Nullable Link<Claim> linkAtNode;

    Claim(
            Attachment attachment,
            long request,
            ResourceName name,
            LockMode mode,
            int quantity,
            long sinceMicros,
            long arrival) {
        this.attachment = attachment;
        this.request = request;
        this.name = name;
        this.mode = mode;
        this.quantity = quantity;
        this.sinceMicros = sinceMicros;
        this.arrival = arrival;
        this.order = arrival;
    }

    /** Sets the priority, which sorts the claim before all claims with a lower priority. */
    void prioritize(int priority) {
        order = firstOrder(priority) + arrival;
    }

    /** Returns the effective priority, including any promotion or inheritance. */
    int priority() {
        return (int) -Math.floorDiv(order, ARRIVAL_BOUND);
    }

    /** Returns the smallest {@link #order} that a claim with the given priority can have. */
    static long firstOrder(int priority) {
        return -priority * ARRIVAL_BOUND;
    }

    /**
     * Whether the claim has a priority. Such a claim is queued before all requests without a priority, and they must
     * not overtake it.
     */
    boolean hasPriority() {
        return order < 0;
    }

    boolean isWaiting() {
        return queueIndex >= 0;
    }

    /** Whether the claim is a lock, and has not been removed from its resource. */
    boolean isHeld() {
        return attachment.resource.holder(token) == this;
    }

    /** See {@link StoppingLocks}. */
    boolean isStopping() {
        return attachment.session.stoppingFor != null;
    }

    SessionId session() {
        return attachment.session.id;
    }

    /** Returns {@link #CHILD_PRIORITY_OFFSET} for a child, and 0 otherwise. */
    int basePriority() {
        return priority() >= CHILD_PRIORITY_OFFSET && priority() < TAKEOVER_PRIORITY ? CHILD_PRIORITY_OFFSET : 0;
    }

    /** Whether the priority is higher than requested, because it was inherited or raised to prevent starvation. */
    boolean wasRaised() {
        return !options.takesOver() && priority() - basePriority() > options.priority();
    }

    /** Returns the request of which this is a part; null for a plain request. */
    @Nullable
    CompoundRequest compound() {
        return attachment.session.compound(request);
    }

    /**
     * Whether the claim belongs to a compound request that does not have all its locks yet. The client has not been
     * told about such a lock.
     */
    boolean isProvisional() {
        CompoundRequest compound = compound();
        return compound != null && compound.state != CompoundRequest.State.HELD;
    }

    /** Notifies the compound request or the lease that the claim no longer waits or holds its lock. */
    void notifyEnd(RequestOutcome outcome) {
        CompoundRequest compound = compound();
        Lease lease = attachment.session.lease;
        if (compound != null) {
            compound.onEnded(this, outcome);
        } else if (lease != null) {
            lease.onEnded(request, outcome);
        }
    }

    @Override
    public Session owningSession() {
        return attachment.session;
    }

    /**
     * Returns the description of this claim's client that is shown to other clients. It omits the reason that the
     * client gave for the request.
     */
    SessionInfo owner() {
        SessionInfo info = attachment.session.info;
        if (isStopping()) {
            return info.asStopping();
        }
        return attachment.session.id.isKept() ? info.asKeeper() : info;
    }

    @Override
    public SessionInfo client() {
        return owner().withReason(options.reason());
    }

    @Override
    public long waitStartMicros() {
        return sinceMicros - 1_000L * options.waitedMillis();
    }

    /** Returns an immutable view of this held lock. */
    LockView.Holder view() {
        return new LockView.Holder(session(), request, name, mode, quantity, element, token, grantedMicros, options);
    }

    LeasedLock asLeased() {
        return new LeasedLock(name, mode, quantity, element, token, token == 0 ? sinceMicros : grantedMicros, options);
    }

    /** Returns the reason that is reported to the holders whose locks this request takes over. */
    String takeOverReason() {
        String reason = options.reason();
        return reason == null ? "taken over by " + client().displayName() : reason;
    }

    /** Whether the mode of this lock blocks the other claim for the same resource. */
    boolean blocks(Claim other) {
        return !mode.isCompatibleWith(other.mode) && (name.isSameOrBelow(other.name) || other.name.isSameOrBelow(name));
    }

    /** Whether this lock can block any request. A lock in mode NL and a lock on zero units cannot. */
    boolean canBlock() {
        return mode != LockMode.NL && (quantity > 0 || name.type() != ResourceType.NUMERIC);
    }

    PathNode path() {
        PathNode path = node;
        if (path == null) {
            throw new IllegalStateException(name + " has no path");
        }
        return path;
    }
}
