package io.flomd.server;

import io.flomd.observability.LockMeters;
import io.flomd.observability.MeterNames;
import io.flomd.observability.Meters;
import io.flomd.observability.SafeCounter;
import io.flomd.server.protocol.ServerListener;
import io.flomd.wire.MalformedMessageException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts connections and the errors of their clients. Thread-safe. */
public final class ConnectionMeters implements ServerListener {
    private static final String UNANSWERED_REQUESTS = "max-unanswered-requests";
    private static final String JOBS = "max-jobs";
    private static final String REQUESTS_OF_SOURCE = "max-requests-per-source-per-second";

    /**
     * Maps each event that is caused by a limit to the name of that limit. These events are also counted in the meter
     * {@code flom.limits}.
     */
    private static final Map<Enum<?>, String> LIMITS = Map.ofEntries(
            Map.entry(Rejection.TOO_MANY_CONNECTIONS, "max-connections"),
            Map.entry(Rejection.TOO_MANY_CONNECTIONS_OF_SOURCE, "max-connections-per-source"),
            Map.entry(Rejection.TOO_MANY_HANDSHAKES_OF_SOURCE, "max-handshakes-per-source"),
            Map.entry(Rejection.TLS_HANDSHAKE_TIMEOUT, "first-message-timeout"),
            Map.entry(Violation.FIRST_MESSAGE_TIMEOUT, "first-message-timeout"),
            Map.entry(Violation.UNREAD_ANSWERS, "max-pending-answer-bytes"),
            Map.entry(Violation.UNREAD_ANSWERS_TOTAL, "max-pending-answer-bytes-total"),
            Map.entry(MalformedMessageException.Reason.TOO_LONG, "max-message-bytes"));

    private final Meters meters;
    private final Map<Enum<?>, SafeCounter> events = new HashMap<>();
    private final Map<String, AtomicLong> open = new ConcurrentHashMap<>();
    private final Map<String, SafeCounter> accepted = new ConcurrentHashMap<>();

    /**
     * Registers each meter in advance for all known tag values, so that every counter is reported as 0 before its first
     * event.
     */
    public ConnectionMeters(Meters meters) {
        this.meters = meters;
        register(LockMeters.CONNECTIONS_LOST, Loss.values());
        register(LockMeters.PROTOCOL_ERRORS, MalformedMessageException.Reason.values());
        register(LockMeters.PROTOCOL_ERRORS, Violation.values());
        register(LockMeters.CONNECTIONS_REJECTED, Rejection.values());
        LIMITS.values().forEach(meters::registerLimit);
        meters.registerLimit(UNANSWERED_REQUESTS);
        meters.registerLimit(REQUESTS_OF_SOURCE);
        meters.registerLimit(JOBS);
        shutdowns(true);
        shutdowns(false);
        gauge("tcp");
        accepted("tcp");
    }

    private void register(LockMeters meter, Enum<?>... reasons) {
        for (Enum<?> reason : reasons) {
            events.put(reason, meters.counter(meter, MeterNames.of(reason)));
        }
    }

    private void count(Enum<?> event) {
        Objects.requireNonNull(events.get(event)).increment();
        String limit = LIMITS.get(event);
        if (limit != null) {
            meters.limitReached(limit);
        }
    }

    @Override
    public void onConnected(String transport) {
        accepted(transport).increment();
        gauge(transport).incrementAndGet();
    }

    @Override
    public void onDisconnected(String transport) {
        gauge(transport).decrementAndGet();
    }

    @Override
    public void onRejected(Rejection rejection) {
        count(rejection);
    }

    @Override
    public void onMalformed(MalformedMessageException.Reason reason) {
        count(reason);
    }

    @Override
    public void onViolation(Violation violation) {
        count(violation);
    }

    @Override
    public void onRequestsPaused() {
        meters.limitReached(UNANSWERED_REQUESTS);
    }

    @Override
    public void onSourcePaused() {
        meters.limitReached(REQUESTS_OF_SOURCE);
    }

    @Override
    public void onTooManyJobs() {
        meters.limitReached(JOBS);
    }

    @Override
    public void onLost(Loss why) {
        count(why);
    }

    @Override
    public void onShutdownMessage(boolean allowed) {
        shutdowns(allowed).increment();
    }

    private AtomicLong gauge(String transport) {
        return open.computeIfAbsent(transport, word -> meters.gauge(LockMeters.CONNECTIONS, word));
    }

    private SafeCounter accepted(String transport) {
        return accepted.computeIfAbsent(transport, word -> meters.counter(LockMeters.CONNECTIONS_ACCEPTED, word));
    }

    private SafeCounter shutdowns(boolean honoured) {
        return meters.counter(LockMeters.SHUTDOWN_MESSAGES, honoured ? "honoured" : "ignored");
    }
}
