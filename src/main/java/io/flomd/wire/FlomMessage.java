package io.flomd.wire;

import io.flomd.resource.TaskName;
import io.flomd.text.Traceparent;
import org.jspecify.annotations.Nullable;

/**
 * A message of the FLoM protocol, level 3, with one record for each verb and step.
 *
 * <p>The parser has checked that numbers fit in 32 bits. The receiver must check whether a lock mode or quantity is
 * valid.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public sealed interface FlomMessage {
    /** Returns the step on the wire: 8, 16, 24 or 32. */
    default int step() {
        return this instanceof DiscoverAnswer ? 16 : 8;
    }

    /**
     * lock_8: a client requests a lock. Components from {@code tokenWanted} on are extensions of flomd.
     *
     * @param peerId machine id of the client; null if missing
     * @param name bytes of the resource name, each as one character
     * @param mode code of the lock mode; 0 if missing
     * @param quantity requested units; 0 if missing
     * @param tokenWanted whether the client wants a fencing token
     * @param process name of the client's program; null if missing
     * @param traceparent see {@link Traceparent}; null if missing or invalid
     * @param lease null if the request does not belong to a lease
     * @param task see {@link TaskName}; null if missing or invalid
     * @param options null if there are none. The quantity of a set is ignored unless options are present
     * @param from the local address and port of the client's socket, with which the client asks for the session timeout
     *     and promises heartbeats; null if missing
     * @param stop null if the client does not state its stop time
     */
    record LockRequest(
            @Nullable String peerId,
            String name,
            int mode,
            boolean mayWait,
            int quantity,
            boolean mayCreate,
            int lifespanMillis,
            boolean tokenWanted,
            @Nullable String process,
            @Nullable String traceparent,
            @Nullable LeaseRequestAttributes lease,
            @Nullable String task,
            @Nullable OptionAttributes options,
            @Nullable String from,
            @Nullable PromiseAttributes promise,
            @Nullable StopAttributes stop)
            implements FlomMessage {
        public LockRequest {
            traceparent = Traceparent.orNull(traceparent);
            task = TaskName.orNull(task);
        }

        /** Creates a request that accepts no promises. */
        public LockRequest(
                @Nullable String peerId,
                String name,
                int mode,
                boolean mayWait,
                int quantity,
                boolean mayCreate,
                int lifespanMillis,
                boolean tokenWanted,
                @Nullable String process,
                @Nullable String traceparent,
                @Nullable LeaseRequestAttributes lease,
                @Nullable String task,
                @Nullable OptionAttributes options,
                @Nullable String from) {
            this(
                    peerId,
                    name,
                    mode,
                    mayWait,
                    quantity,
                    mayCreate,
                    lifespanMillis,
                    tokenWanted,
                    process,
                    traceparent,
                    lease,
                    task,
                    options,
                    from,
                    null,
                    null);
        }

        /** Creates a request that does not ask for the session timeout. */
        public LockRequest(
                @Nullable String peerId,
                String name,
                int mode,
                boolean mayWait,
                int quantity,
                boolean mayCreate,
                int lifespanMillis,
                boolean tokenWanted,
                @Nullable String process,
                @Nullable String traceparent,
                @Nullable LeaseRequestAttributes lease,
                @Nullable String task,
                @Nullable OptionAttributes options) {
            this(
                    peerId,
                    name,
                    mode,
                    mayWait,
                    quantity,
                    mayCreate,
                    lifespanMillis,
                    tokenWanted,
                    process,
                    traceparent,
                    lease,
                    task,
                    options,
                    null,
                    null,
                    null);
        }

        /** Creates a request without extensions other than {@code tokenWanted}. */
        public LockRequest(
                @Nullable String peerId,
                String name,
                int mode,
                boolean mayWait,
                int quantity,
                boolean mayCreate,
                int lifespanMillis,
                boolean tokenWanted) {
            this(
                    peerId,
                    name,
                    mode,
                    mayWait,
                    quantity,
                    mayCreate,
                    lifespanMillis,
                    tokenWanted,
                    null,
                    null,
                    null,
                    null,
                    null);
        }

        /** Returns a copy that asks for the session timeout. */
        public LockRequest sentFrom(String address) {
            return new LockRequest(
                    peerId,
                    name,
                    mode,
                    mayWait,
                    quantity,
                    mayCreate,
                    lifespanMillis,
                    tokenWanted,
                    process,
                    traceparent,
                    lease,
                    task,
                    options,
                    address,
                    promise,
                    stop);
        }

        /** Returns a copy that accepts the promises of a stopping server. */
        public LockRequest promising(PromiseAttributes attributes) {
            return new LockRequest(
                    peerId,
                    name,
                    mode,
                    mayWait,
                    quantity,
                    mayCreate,
                    lifespanMillis,
                    tokenWanted,
                    process,
                    traceparent,
                    lease,
                    task,
                    options,
                    from,
                    attributes,
                    stop);
        }

        /** Returns a copy that states this stop time, or none if it is null. */
        public LockRequest stating(@Nullable StopAttributes attributes) {
            return new LockRequest(
                    peerId,
                    name,
                    mode,
                    mayWait,
                    quantity,
                    mayCreate,
                    lifespanMillis,
                    tokenWanted,
                    process,
                    traceparent,
                    lease,
                    task,
                    options,
                    from,
                    promise,
                    attributes);
        }
    }

    /**
     * lock_16, lock_24 or lock_32: a server answers a lock request. Components from {@code holder} on are extensions of
     * flomd.
     *
     * @param step {@link #FIRST}, {@link #LATER} or {@link #LATE_REFUSAL}
     * @param peerId machine id of the server; only with step 16
     * @param rc number of a {@link ReturnCode}
     * @param element unescaped text; null if missing
     * @param token fencing token; null if missing
     * @param holder client that holds the requested lock; null if missing
     * @param lease null for connections without a lease
     * @param position position of the client's waiting request in the queue, 1 for the next; 0 if unknown
     * @param warning human-readable text about a granted lock; null if missing
     * @param compound null for a plain request
     */
    record LockAnswer(
            int step,
            @Nullable String peerId,
            int rc,
            @Nullable String element,
            @Nullable Long token,
            @Nullable String holder,
            @Nullable LeaseReplyAttributes lease,
            int position,
            @Nullable String warning,
            @Nullable CompoundAnswer compound)
            implements FlomMessage {
        /** Step of the first answer to a request. */
        public static final int FIRST = 16;
        /** Step of the later answer to a request that had to wait. */
        public static final int LATER = 24;
        /**
         * Step of the answer that refuses a waiting request. The original client accepts a refusal only with this step.
         */
        public static final int LATE_REFUSAL = 32;

        /** Creates the answer to a plain request. */
        public LockAnswer(
                int step,
                @Nullable String peerId,
                int rc,
                @Nullable String element,
                @Nullable Long token,
                @Nullable String holder,
                @Nullable LeaseReplyAttributes lease,
                int position,
                @Nullable String warning) {
            this(step, peerId, rc, element, token, holder, lease, position, warning, null);
        }

        public LockAnswer(int step, @Nullable String peerId, int rc, @Nullable String element, @Nullable Long token) {
            this(step, peerId, rc, element, token, null, null, 0, null);
        }
    }

    /**
     * unlock_8: a client releases a lock. The server answers only if the lock belongs to a lease.
     *
     * @param request number of the lock in its lease (flomd's extension); 0 for a lock of the connection
     * @param background whether no caller waits for the answer (flomd's extension)
     */
    record Unlock(String name, boolean rollback, long request, boolean background) implements FlomMessage {
        public Unlock(String name, boolean rollback, long request) {
            this(name, rollback, request, false);
        }

        public Unlock(String name, boolean rollback) {
            this(name, rollback, 0);
        }
    }

    /**
     * ping_8 (server to client) or ping_16 (client to server): defined, but not used by the original programs. flomd
     * sends ping_8 to tell a client that has no lease why it has lost a lock, and to announce the session timeout. This
     * is safe because the original clients ignore the message.
     *
     * @param loss kind and reason of the loss, or the {@linkplain LeaseReplyAttributes#SESSION session timeout}; null
     *     if missing
     * @param name bytes of the lost lock's name, each as one character; null if missing
     */
    record Ping(
            int step,
            @Nullable LeaseReplyAttributes loss,
            @Nullable String name) implements FlomMessage {
        public Ping(int step) {
            this(step, null, null);
        }
    }

    /**
     * discover_8: a client asks for the address of the server.
     *
     * @param table the sender's lock table if the sender is a server that watches its group; null for a client
     */
    record DiscoverRequest(@Nullable TableIdentity table) implements FlomMessage {
        /** Creates the query of a client. */
        public DiscoverRequest() {
            this(null);
        }
    }

    /**
     * discover_16: the address of the server.
     *
     * @param address host to connect to; empty for the sender of the answer
     * @param port TCP port
     * @param table null for FLoM and for releases before 1.1.0
     * @param isWildcard whether the server listens on all addresses of its host, although it announces one
     */
    record DiscoverAnswer(
            String address, int port, @Nullable TableIdentity table, boolean isWildcard) implements FlomMessage {
        /** Creates an answer without an identity. */
        public DiscoverAnswer(String address, int port) {
            this(address, port, null, false);
        }
    }

    /** mngmnt_8: a client asks the server to shut down, at once or when it is idle. */
    record Shutdown(@Nullable String peerId, boolean immediate) implements FlomMessage {}
}
