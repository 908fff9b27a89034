package io.flomd.observability;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import org.jspecify.annotations.Nullable;

/**
 * The two Micrometer observations of one lock: the wait for the lock, and the time for which it is held. The hold is a
 * child of the wait, so that both belong to one trace. The names and keys of the observations must stay stable, because
 * users search for them. Not thread-safe.
 */
final class LockTrace {
    /** Name of the observation that lasts from the request until it is granted, refused or abandoned. */
    static final String WAIT = "flom.lock.wait";
    /** Name of the observation that lasts from the grant until the lock ends. */
    static final String HOLD = "flom.lock.hold";

    private static final String TRACEPARENT = "traceparent";

    enum Key implements KeyName {
        /** The resource type, as returned by {@link io.flomd.resource.ResourceType#word()}. */
        TYPE,
        /** NL, CR, CW, PR, PW or EX; EX for resources without modes. */
        MODE,
        /**
         * The outcome. For a wait, it is {@code granted}, {@code abandoned} (by the client), {@code lost} (the node was
         * partitioned), or the reason for a refusal. For a hold, it is {@code released}, {@code revoked} (by an
         * operator), or {@code lost} (the connection ended).
         */
        OUTCOME,
        RESOURCE,
        PEER,
        /** Name in the client's certificate; absent without one. */
        PRINCIPAL,
        /** Session id, as in the log and the API. */
        SESSION,
        /** Fencing token; only for a hold. */
        TOKEN;

        @Override
        public String asString() {
            return "flom." + MeterNames.of(this);
        }
    }

    private final ObservationRegistry registry;
    private final SessionInfo client;
    private final SessionId session;
    private final AcquireRequest request;
    private final String traceparent;
    /** The running observation: the wait before the grant, and the hold after it. */
    private Observation current = Observation.NOOP;

    private boolean isGranted;

    /** @param traceparent trace that the wait belongs to; null for none */
    LockTrace(
            ObservationRegistry registry,
            SessionInfo client,
            SessionId session,
            AcquireRequest request,
            @Nullable String traceparent) {
        this.registry = registry;
        this.client = client;
        this.session = session;
        this.request = request;
        this.traceparent = traceparent == null ? "" : traceparent;
    }

    void begin() {
        ReceiverContext<String> context = new ReceiverContext<>(
                (carrier, key) -> key.equalsIgnoreCase(TRACEPARENT) && !carrier.isEmpty() ? carrier : null,
                Kind.SERVER);
        context.setCarrier(traceparent);
        current = start(WAIT, context);
    }

    /** Records the grant; later calls have no effect. */
    void granted(long token) {
        if (isGranted) {
            return;
        }
        isGranted = true;
        Observation wait = current;
        end("granted");
        Observation.Context context = new Observation.Context();
        context.setParentObservation(wait);
        context.addHighCardinalityKeyValue(Key.TOKEN.withValue(Long.toString(token)));
        current = start(HOLD, context);
    }

    void end(String outcome) {
        current.lowCardinalityKeyValue(Key.OUTCOME.withValue(outcome));
        current.stop();
    }

    private Observation start(String name, Observation.Context context) {
        ResourceName resource = request.resource();
        context.addLowCardinalityKeyValue(Key.TYPE.withValue(resource.type().word()));
        context.addLowCardinalityKeyValue(Key.MODE.withValue(request.mode().name()));
        context.addHighCardinalityKeyValue(Key.RESOURCE.withValue(resource.text()));
        context.addHighCardinalityKeyValue(Key.PEER.withValue(client.peerAddress()));
        context.addHighCardinalityKeyValue(Key.SESSION.withValue(session.toString()));
        if (client.principal() != null) {
            context.addHighCardinalityKeyValue(Key.PRINCIPAL.withValue(client.principal()));
        }
        return Observation.start(name, () -> context, registry);
    }
}
