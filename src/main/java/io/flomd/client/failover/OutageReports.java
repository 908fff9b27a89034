package io.flomd.client.failover;

import io.flomd.client.FlomException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes each failed round of a lease to a waiting {@link Call}, on that call's own thread. */
public final class OutageReports {
    private final Call call;
    private final Supplier<@Nullable FlomException> latest;
    private @Nullable FlomException delivered;

    public OutageReports(Call call, Supplier<@Nullable FlomException> latest) {
        this.call = call;
        this.latest = latest;
    }

    @SuppressWarnings("ReferenceEquality") // each round has its own exception
    public boolean isDue() {
        return call.serverWait() != null && latest.get() != delivered;
    }

    public void deliver() {
        if (isDue()) {
            delivered = latest.get();
            if (delivered != null) {
                call.onOutage(delivered);
            }
        }
    }
}
