package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The minimum hold times ({@link Locked#keepFor}) of the locked method calls that a thread has completed.
 *
 * <p>While a transaction of the thread still holds the lock, or a path above it, further calls reuse that lock and
 * never reach the server. The client must therefore enforce these times itself. Not thread-safe.
 */
final class KeepTimes {
    private record Kept(FlomClient client, LockRequest request, long endNanos) {}

    private final List<Kept> kept = new ArrayList<>(0);

    /** Records the minimum hold time of the request, if it has one. */
    void add(FlomClient client, LockRequest request, long beginNanos) {
        if (request.keepMillis() > 0) {
            long nanos = Duration.ofMillis(request.keepMillis()).toNanos();
            kept.add(new Kept(client, request, beginNanos + nanos));
        }
    }

    /**
     * Returns how long the recorded minimum hold times still block any of these single-lock requests; zero if none
     * does.
     */
    Duration remaining(FlomClient client, List<LockRequest> parts) {
        long now = System.nanoTime();
        kept.removeIf(one -> one.endNanos - now <= 0);
        long nanos = 0;
        for (Kept one : kept) {
            for (LockRequest part : one.request.parts()) {
                if (one.client == client
                        && parts.stream()
                                .anyMatch(asked -> LockSelection.blocks(part.resource(), part.mode(), asked))) {
                    nanos = Math.max(nanos, one.endNanos - now);
                }
            }
        }
        return Duration.ofNanos(nanos);
    }
}
