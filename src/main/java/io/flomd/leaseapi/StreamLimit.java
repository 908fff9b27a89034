package io.flomd.leaseapi;

import io.flomd.engine.LockEngine;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeaseView;
import io.flomd.web.ApiProblem;
import io.flomd.web.ProblemType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Limits the event streams of leases. A holder gets its promise through its stream, so at the limit it takes the place
 * of the oldest stream whose lease holds no lock. Thread-safe.
 */
final class StreamLimit {
    private final LockEngine engine;
    private final int max;
    private final Runnable onReached;
    /** The oldest stream is first. */
    private final Set<OpenStream> open = new LinkedHashSet<>();

    /** Streams are compared by identity. */
    private static final class OpenStream {
        final LeaseKey key;
        final CompletableFuture<Boolean> end = new CompletableFuture<>();

        OpenStream(LeaseKey key) {
            this.key = key;
        }
    }

    /** @param onReached called for each stream that is refused or ended because of the limit */
    StreamLimit(LockEngine engine, int max, Runnable onReached) {
        this.engine = engine;
        this.max = max;
        this.onReached = onReached;
    }

    /**
     * Counts a stream for as long as it is subscribed, or fails with an {@link ApiProblem}.
     *
     * @param stream creates the stream, which must end when its argument emits
     */
    Flux<String> limit(LeaseKey key, Function<Mono<Boolean>, Flux<String>> stream) {
        return Flux.using(
                () -> admit(key), admitted -> stream.apply(Mono.fromFuture(admitted.end, true)), this::remove);
    }

    private OpenStream admit(LeaseKey key) {
        OpenStream stream = new OpenStream(key);
        // The engine is asked outside the monitor, because a stream may end on a thread that has the engine's lock.
        while (!add(stream)) {
            onReached.run();
            if (!holdsLock(key) || !endStreamWithoutLock()) {
                throw ApiProblem.of(
                        ProblemType.TOO_MANY_POLLS,
                        "flom.lease.max-streams = " + max + ": too many event streams are open; try again");
            }
        }
        return stream;
    }

    private boolean endStreamWithoutLock() {
        for (OpenStream stream : copy()) {
            if (!holdsLock(stream.key)) {
                remove(stream);
                stream.end.complete(true);
                return true;
            }
        }
        return false;
    }

    private boolean holdsLock(LeaseKey key) {
        LeaseView view = engine.query(table -> table.lease(key));
        return view != null && view.requests().stream().anyMatch(request -> request.status() == LeaseStatus.HELD);
    }

    private synchronized boolean add(OpenStream stream) {
        return open.size() < max && open.add(stream);
    }

    private synchronized void remove(OpenStream stream) {
        open.remove(stream);
    }

    private synchronized List<OpenStream> copy() {
        return List.copyOf(open);
    }
}
