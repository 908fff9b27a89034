package io.flomd.lock;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** A request for a lock, as a waiter and then as a holder. A held claim may move to another session. */
final class Claim extends AppendList.Entry {
    /** Priority of a request whose session or task has a lock of the resource ({@link PriorityRules#isOfHolder}). */
    static final int OF_HOLDER = AcquireOptions.MAX_PRIORITY + 1;
    /** Priority of a request that takes locks over, so that no waiter comes between. */
    static final int TAKES_OVER = OF_HOLDER + 1;

    /** How much two sendings of one request may seem to differ in their begin, because of delays and clocks. */
    static final long SAME_REQUEST_MICROS = 1_000_000;

    /** More than all arrival numbers. */
    static final long ARRIVALS = 1L << 55;

    private static final int[] NONE = {};

    Attachment attachment;
    long request;
    final ResourceName name;
    final LockMode mode;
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

    /** Index in the {@link WaitQueue}; -1 if the claim does not wait. */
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
        return (int) -Math.floorDiv(order, ARRIVALS);
    }

    /** Returns the smallest {@link #order} of this priority. */
    static long firstOrder(int priority) {
        return -priority * ARRIVALS;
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

    /** Describes the client to others, with the reason of the request. */
    SessionInfo client() {
        SessionInfo info = attachment.session.info;
        return (attachment.session.id.isKept() ? info.afterItsEnd() : info).withReason(options.reason());
    }

    /**
     * Whether this waiter's client began to want the lock after that of a new claim. False if the waiter may be the
     * same request at a failed server, because the request would otherwise be replaced by itself.
     */
    boolean isLaterThan(Claim arriving) {
        String process = client().process();
        boolean mayBeTheSame = attachment.session != arriving.attachment.session
                && process != null
                && process.equals(arriving.client().process());
        return begunMicros() - arriving.begunMicros() > (mayBeTheSame ? SAME_REQUEST_MICROS : 0);
    }

    /** Returns since when the client has wanted the lock, also from other servers. */
    private long begunMicros() {
        return sinceMicros - 1_000L * options.waitedMillis();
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
