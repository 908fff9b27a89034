package io.flomd.server;

import io.flomd.server.protocol.ServerListener.Rejection;
import io.flomd.table.model.SessionInfo;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the connections and the request rate of each {@linkplain SessionInfo#source() source address}. The rate limit
 * is the generic cell rate algorithm, a form of token bucket. A source is remembered for about a second after its last
 * connection, so that a client cannot reset its rate limit by reconnecting. Thread-safe.
 */
final class SourceLimits {
    /**
     * Size of the allowed burst, expressed as a duration. An idle source may send at once as many requests as its rate
     * limit allows in this duration.
     */
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ServerSettings.PerSource bounds;
    private final LongSupplier nanoTime;
    private final Map<String, Source> sources = new HashMap<>();
    /**
     * Sources that have no connections, but whose recent requests still count towards their rate limit. They are
     * ordered by the time of their last disconnect.
     */
    private final Set<Source> idle = new LinkedHashSet<>();

    SourceLimits(ServerSettings.PerSource bounds, LongSupplier nanoTime) {
        this.bounds = bounds;
        this.nanoTime = nanoTime;
    }

    /**
     * Counts a new connection towards the limits of its source address until {@link Permit#leave} is called. Rejected
     * connections are counted too. A connection that has no source address is not counted.
     */
    Permit enter(SessionInfo client) {
        String key = bounds.equals(ServerSettings.PerSource.UNBOUNDED) ? null : client.source();
        if (key == null) {
            return new Permit(null, null);
        }
        synchronized (sources) {
            forgetIdle();
            Source source = sources.computeIfAbsent(key, Source::new);
            idle.remove(source);
            source.connections++;
            source.handshakes++;
            return new Permit(source, rejection(source));
        }
    }

    private @Nullable Rejection rejection(Source source) {
        if (bounds.maxConnections() > 0 && source.connections > bounds.maxConnections()) {
            return Rejection.TOO_MANY_CONNECTIONS_OF_SOURCE;
        }
        return bounds.maxHandshakes() > 0 && source.handshakes > bounds.maxHandshakes()
                ? Rejection.TOO_MANY_HANDSHAKES_OF_SOURCE
                : null;
    }

    private void onIdle(Source source) {
        if (source.remainingNanos(nanoTime.getAsLong()) > 0) {
            idle.add(source);
        } else {
            sources.remove(source.key);
        }
    }

    private void forgetIdle() {
        long nowNanos = nanoTime.getAsLong();
        Iterator<Source> next = idle.iterator();
        while (next.hasNext()) {
            Source source = next.next();
            if (source.remainingNanos(nowNanos) > 0) {
                // This source's requests still count, so stop here. The sources after it became idle more recently, and
                // a later call will remove them.
                return;
            }
            next.remove();
            sources.remove(source.key);
        }
    }

    int sourcesRemembered() {
        synchronized (sources) {
            return sources.size();
        }
    }

    private final class Source {
        private final String key;
        private int connections;
        private int handshakes;
        /**
         * The monotonic time at which this source's past requests stop counting towards its rate limit. Each request
         * moves this time forward by the interval that the limit allows between two requests.
         */
        private long theoreticalArrivalNanos = nanoTime.getAsLong();

        Source(String key) {
            this.key = key;
        }

        /** Returns the time until the source's earlier requests no longer count towards its rate limit. */
        synchronized long remainingNanos(long nowNanos) {
            return theoreticalArrivalNanos - nowNanos;
        }

        synchronized void countRequest(long nowNanos) {
            theoreticalArrivalNanos = nowNanos + Math.max(0, theoreticalArrivalNanos - nowNanos) + nanosPerRequest();
        }

        long pauseNanos(long nowNanos) {
            return Math.max(0, Math.max(0, remainingNanos(nowNanos)) + nanosPerRequest() - BURST_NANOS);
        }

        private long nanosPerRequest() {
            return BURST_NANOS / bounds.maxRequestsPerSecond();
        }
    }

    /** Represents one connection in the limits of its source. */
    final class Permit {
        private final @Nullable Source source;
        /** Why the connection must be rejected, or null. */
        final @Nullable Rejection rejection;

        private boolean hasSentMessage;
        private boolean left;

        private Permit(@Nullable Source source, @Nullable Rejection rejection) {
            this.source = source;
            this.rejection = rejection;
        }

        void onFirstMessage() {
            if (source != null && !hasSentMessage) {
                synchronized (sources) {
                    hasSentMessage = true;
                    source.handshakes--;
                }
            }
        }

        void countRequest() {
            if (source != null && bounds.maxRequestsPerSecond() > 0) {
                source.countRequest(nanoTime.getAsLong());
            }
        }

        /** Returns the delay of the next request in nanoseconds; 0 for none. */
        long pauseNanos() {
            return source == null || bounds.maxRequestsPerSecond() == 0 ? 0 : source.pauseNanos(nanoTime.getAsLong());
        }

        void leave() {
            if (source != null && !left) {
                onFirstMessage();
                synchronized (sources) {
                    left = true;
                    if (--source.connections == 0) {
                        onIdle(source);
                    }
                }
            }
        }
    }
}
