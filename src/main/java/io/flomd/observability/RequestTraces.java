package io.flomd.observability;

import io.flomd.engine.LockSession;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import org.jspecify.annotations.Nullable;

/** Receives the requests of this node's clients for tracing. Called on event loops; must not block. */
public interface RequestTraces {
    RequestTraces NONE = new RequestTraces() {};

    /**
     * Called before a request for a lock is passed to the engine.
     *
     * @param session the session that will receive the request
     * @param traceparent trace that the request belongs to, in the form of W3C Trace Context; null for none
     */
    default void onRequest(
            SessionInfo client, LockSession session, AcquireRequest request, @Nullable String traceparent) {}

    /**
     * Called before the engine receives a request from a lease, either to acquire a lock or to ask for the status of an
     * earlier request.
     */
    default void onLeaseRequest(
            SessionInfo client, SessionId lease, long number, AcquireRequest request, @Nullable String traceparent) {}

    default void onSessionEnded(SessionId session) {}
}
