package io.flomd.client;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes each failed round of a lease to a waiting {@link Call}, on that call's own thread. */
final class OutageReports {
    private final Call call;
    private final Supplier<@Nullable FlomException> latest;
    private @Nullable FlomException delivered;

    OutageReports(Call call, Supplier<@Nullable FlomException> latest) {
        this.call = call;
        this.latest = latest;
    }

    @SuppressWarnings("ReferenceEquality") // each round has its own exception
    boolean isDue() {
        return call.serverWait() != null && latest.get() != delivered;
    }

    void deliver() {
        if (isDue()) {
            delivered = latest.get();
            if (delivered != null) {
                call.onOutage(delivered);
            }
        }
    }
}
