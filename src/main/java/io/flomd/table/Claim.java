package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.collection.AppendList;
import io.flomd.table.collection.DoublyLinkedList;
import org.jspecify.annotations.Nullable;

/** A request for a lock, as a waiter and then as a holder. A held claim may move to another session. */
final class Claim extends AppendList.Entry implements Groups.Member {
    /** Highest priority that a request inherits from a waiter that it blocks ({@link PriorityRules}). */
    static final int MAX_INHERITED_PRIORITY = AcquireOptions.MAX_PRIORITY + 1;
    /** Priority of a request that takes locks over below {@link LockTable#LEVEL_4}. */
    static final int LEVEL_3_TAKEOVER_PRIORITY = MAX_INHERITED_PRIORITY + 1;
    /** Added to all priorities of a child, because waiters outside its family may wait for its parent. */
    static final int CHILD_PRIORITY_OFFSET = LEVEL_3_TAKEOVER_PRIORITY + 1;
    /** Priority of a request that takes locks over, so that no waiter comes between. */
    static final int TAKEOVER_PRIORITY = CHILD_PRIORITY_OFFSET + MAX_INHERITED_PRIORITY + 1;

    /** More than all arrival numbers. */
    static final long ARRIVAL_BOUND = 1L << 53;

    private static final int[] NONE = {};

    Attachment attachment;
    long request;
    final ResourceName name;
    /** Changes only by {@link Resource#changeMode}. */
    LockMode mode;

    final int quantity;
    final long sinceMicros;
    /** Arrival number, which grows with each request to the table. */
    final long arrival;
    /** Position among waiters, smallest first: by priority, then by arrival. Equal to {@link #arrival} without one. */
    long order;

    /** Task that made the request and releases the lock; null if it is unknown or has abandoned the request. */
    @Nullable
    String task;

    /** Outermost task that certainly waits for the request; null if every task around {@link #task} does. */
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
    /** Indexes of further elements of a set. */
    int[] moreValues = NONE;

    DoublyLinkedList.@Nullable Link<Claim> linkInSession;
    /** Link among the session's holders or waiters on the same path. */
    DoublyLinkedList.@Nullable Link<Claim> linkAtPath;
    /** Link among the holders at {@link #node}; null while the claim waits. */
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

    /** Places the claim before all with a lower priority. */
    void prioritize(int priority) {
        order = firstOrder(priority) + arrival;
    }

    /** Returns the priority; {@link AcquireOptions#MAX_PRIORITY} for a waiter whose turn has come. */
    int priority() {
        return (int) -Math.floorDiv(order, ARRIVAL_BOUND);
    }

    /** Returns the smallest {@link #order} of this priority. */
    static long firstOrder(int priority) {
        return -priority * ARRIVAL_BOUND;
    }

    /** Whether the claim comes before requests without a priority, which must not overtake it. */
    boolean hasPriority() {
        return order < 0;
    }

    boolean isWaiting() {
        return queueIndex >= 0;
    }

    SessionId session() {
        return attachment.session.id;
    }

    /** Returns {@link #CHILD_PRIORITY_OFFSET} for a child, and 0 otherwise. */
    int basePriority() {
        return priority() >= CHILD_PRIORITY_OFFSET && priority() < TAKEOVER_PRIORITY ? CHILD_PRIORITY_OFFSET : 0;
    }

    /** Whether the claim has inherited a priority, or has got its turn after many grants to others. */
    boolean wasRaised() {
        return !options.takesOver() && priority() - basePriority() > options.priority();
    }

    /** Returns the request of which this is a part; null for a plain request. */
    @Nullable
    CompoundRequest compound() {
        return attachment.session.compound(request);
    }

    /** Whether this is a part of a request that does not have all its locks, so that the client does not know it. */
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

    /** Describes the client to others, without the reason of the request. */
    SessionInfo owner() {
        SessionInfo info = attachment.session.info;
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

    /** Returns this lock as views show it. */
    LockView.Holder view() {
        return new LockView.Holder(session(), request, name, mode, quantity, element, token, grantedMicros, options);
    }

    LeasedLock asLeased() {
        return new LeasedLock(name, mode, quantity, element, token, token == 0 ? sinceMicros : grantedMicros, options);
    }

    /** Returns the reason for which holders lose their locks to this request. */
    String takeOverReason() {
        String reason = options.reason();
        return reason == null ? "taken over by " + client().displayName() : reason;
    }

    /** Whether the mode of this lock blocks the other claim for the same resource. */
    boolean blocks(Claim other) {
        return !mode.isCompatibleWith(other.mode) && (name.isSameOrBelow(other.name) || other.name.isSameOrBelow(name));
    }

    /** Whether this lock can block a request at all. Neither one of mode NL nor one of no units does. */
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
