package io.flomd.server.protocol;

import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.table.model.Disconnect;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.StopTime;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.StopAttributes;
import java.time.Duration;

/**
 * The server's side of the stop time of a client without a lease (LK-394). It passes that time to the table, and tells
 * the table how the connection has ended. After a revocation, it keeps the connection open until the client says that
 * it has stopped. Use on the conversation's thread only.
 */
final class ConnectionStopTime {
    private final LockEngine engine;
    private final LockSession session;

    private StopTime stated = StopTime.NONE;

    /** False while the table level has no stop times. */
    private boolean isStored;

    /** Whether the client has been told of a revocation, so that it needs no closed connection to notice the loss. */
    private boolean knowsLoss;

    private boolean hasStoppingLocks;

    ConnectionStopTime(LockEngine engine, LockSession session) {
        this.engine = engine;
        this.session = session;
    }

    static StopTime of(StopAttributes attributes) {
        return StopTime.ofMillis(attributes.millis(), attributes.outlivesProcess());
    }

    /** Whether the message says that all work under the locks of its connection has ended. */
    static boolean isFarewell(FlomMessage message) {
        return message instanceof FlomMessage.LockRequest request
                && request.lease() == null
                && request.stop() != null
                && request.stop().millis() == 0;
    }

    /** Called before each request without a lease. A heartbeat thus stores the time after the table level has risen. */
    void onRequest(FlomMessage.LockRequest request) {
        if (request.stop() != null && stated.micros() == 0) {
            stated = of(request.stop());
        }
        if (!isStored && stated.micros() > 0) {
            isStored = engine.stateStopTime(session.id(), stated);
        }
    }

    void closeSession(Disconnect how) {
        if (isStored) {
            session.close(knowsLoss && how == Disconnect.BROKEN ? Disconnect.REVOKED : how);
        } else {
            session.close();
        }
    }

    void onLossAnnounced() {
        knowsLoss = true;
    }

    void onKept(LockEffect.Kept effect) {
        hasStoppingLocks |= effect.isStopping();
    }

    /** Whether the connection of an ended session must stay open for the client's farewell. */
    boolean awaitsFarewell() {
        return knowsLoss && hasStoppingLocks;
    }

    /** Returns the time after which the farewell would change nothing. */
    Duration duration() {
        return Duration.ofNanos(stated.micros() * 1_000);
    }

    /** Frees the stopping locks of the session. */
    void onFarewell() {
        if (awaitsFarewell()) {
            engine.submit(now -> new LockCommand.EndStopTime(session.id(), now));
        }
        stopWaiting();
    }

    void stopWaiting() {
        knowsLoss = false;
    }
}
