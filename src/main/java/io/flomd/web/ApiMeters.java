package io.flomd.web;

import io.flomd.observability.LockMeters;
import io.flomd.observability.Meters;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Updates the meter that belongs to each {@link HttpEvent}. */
public final class ApiMeters implements Consumer<HttpEvent> {
    private final Map<HttpEvent, Runnable> counts = new EnumMap<>(HttpEvent.class);

    public ApiMeters(Meters meters) {
        count(HttpEvent.CHANGED_LOCK, meters, LockMeters.OPERATOR_CHANGES, "lock");
        count(HttpEvent.CHANGED_SESSION, meters, LockMeters.OPERATOR_CHANGES, "session");
        count(HttpEvent.CHANGED_SERVER, meters, LockMeters.OPERATOR_CHANGES, "server");
        count(HttpEvent.CHANGED_CLUSTER, meters, LockMeters.OPERATOR_CHANGES, "cluster");
        count(HttpEvent.CHANGED_JOB, meters, LockMeters.OPERATOR_CHANGES, "job");
        count(HttpEvent.UNKNOWN_HOST, meters, LockMeters.HTTP_REFUSED, "unknown-host");
        count(HttpEvent.CROSS_SITE, meters, LockMeters.HTTP_REFUSED, "cross-site");
        count(HttpEvent.WRONG_TOKEN, meters, LockMeters.HTTP_REFUSED, "wrong-token");
        count(HttpEvent.FORBIDDEN, meters, LockMeters.HTTP_REFUSED, "forbidden");
        count(HttpEvent.SLOW_READER, meters, LockMeters.EVENT_STREAMS_LOST);
        count(HttpEvent.PREVIEW_TOO_LARGE, meters, LockMeters.CONSOLE_LIMITS, "release-preview");
        limit(HttpEvent.TOO_MANY_WRONG_TOKENS, meters, "max-wrong-tokens");
        limit(HttpEvent.TOO_MANY_POLLS, meters, "max-polls");
        limit(HttpEvent.TOO_MANY_LEASE_STREAMS, meters, "max-streams");
        limit(HttpEvent.TOO_MANY_STREAMS, meters, "max-event-streams");
        limit(HttpEvent.TOO_MANY_JOBS, meters, "max-jobs");
        AtomicLong streams = meters.gauge(LockMeters.EVENT_STREAMS);
        counts.put(HttpEvent.STREAM_OPENED, streams::incrementAndGet);
        counts.put(HttpEvent.STREAM_CLOSED, streams::decrementAndGet);
    }

    private void count(HttpEvent event, Meters meters, LockMeters meter, String... tagValues) {
        counts.put(event, meters.counter(meter, tagValues)::increment);
    }

    private void limit(HttpEvent event, Meters meters, String name) {
        meters.registerLimit(name);
        counts.put(event, () -> meters.limitReached(name));
    }

    @Override
    public void accept(HttpEvent event) {
        Objects.requireNonNull(counts.get(event)).run();
    }
}
