package io.flomd.web;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;

/** Limits the number of concurrent streams or long polls. Thread-safe. */
public final class ConcurrencyLimit {
    private final int max;
    private final Supplier<ApiProblem> onTooMany;
    private final AtomicInteger open = new AtomicInteger();

    public ConcurrencyLimit(int max, Supplier<ApiProblem> onTooMany) {
        this.max = max;
        this.onTooMany = onTooMany;
    }

    /**
     * Counts the response towards the limit for as long as it is subscribed. Above the limit, it fails with an
     * {@link ApiProblem}.
     */
    public <T> Flux<T> limit(Flux<T> answer) {
        return Flux.defer(() -> {
            if (open.incrementAndGet() > max) {
                open.decrementAndGet();
                throw onTooMany.get();
            }
            return answer.doFinally(end -> open.decrementAndGet());
        });
    }
}
