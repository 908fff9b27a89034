package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import io.flomd.client.NameIndex;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The keep times ({@link Locked#keepFor}) of the locked method calls that a thread has completed.
 *
 * <p>While a transaction of the thread still holds the lock, or a path above it, further calls reuse that lock and
 * never reach the server. The client must therefore enforce these times itself. Not thread-safe.
 */
final class KeepTimes {
    private record Kept(FlomClient client, ResourceName name, LockMode mode) {}

    private final NameIndex<Kept> index = new NameIndex<>();

    /** When each keep time ends, in the order of the calls. */
    private final Map<Kept, Long> endNanos = new LinkedHashMap<>();

    /** Records the keep time of the request, if it has one. */
    void add(FlomClient client, LockRequest request, long beginNanos) {
        if (request.keepMillis() > 0) {
            long nanos = Duration.ofMillis(request.keepMillis()).toNanos();
            for (LockRequest part : request.parts()) {
                Kept kept = new Kept(client, part.resource(), part.mode());
                Long earlier = endNanos.remove(kept);
                endNanos.put(kept, beginNanos + (earlier == null ? nanos : Math.max(nanos, earlier - beginNanos)));
                index.add(kept.name, kept);
            }
        }
    }

    /** Returns how long the recorded keep times still block any of these single-lock requests; zero if none does. */
    Duration remaining(FlomClient client, List<LockRequest> parts) {
        long now = System.nanoTime();
        forgetEnded(now);
        long nanos = 0;
        for (LockRequest asked : parts) {
            for (Kept kept : index.overlapping(asked.resource())) {
                if (kept.client == client && !kept.mode.isCompatibleWith(asked.mode())) {
                    nanos = Math.max(nanos, endNanos.getOrDefault(kept, now) - now);
                }
            }
        }
        return Duration.ofNanos(nanos);
    }

    private void forgetEnded(long now) {
        for (var entries = endNanos.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Kept, Long> oldest = entries.next();
            if (oldest.getValue() - now > 0) {
                return;
            }
            index.remove(oldest.getKey().name, oldest.getKey());
            entries.remove();
        }
    }
}
