package io.flomd.client.failover;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.client.transport.Times;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How one call waits for a server, if the client's settings do not decide that.
 *
 * @param onOutage is called on the caller's thread after each failed round
 * @param finishesWork see {@link Patience#finishesWork}
 * @param queueWatch is called on the caller's thread while a request of a lease waits, and returns the
 *     {@link System#nanoTime()} of its next call. An exception from it withdraws the request
 */
public record WaitRule(
        Patience.Limits limits,
        Consumer<FlomException> onOutage,
        boolean finishesWork,
        @Nullable LongSupplier queueWatch) {
    /**
     * Tries each address once, within the node timeout. If a server queues the request, it continues like any other.
     */
    static WaitRule forOneRound(LockRequest request, ClientSettings settings) {
        Patience.Limits usual = Patience.Limits.of(request, settings);
        return new WaitRule(
                new Patience.Limits(
                        -1, Math.min(usual.answer(), Times.nanos(settings.nodeTimeout())), usual.reconnect()),
                outage -> {},
                false,
                null);
    }

    /** Returns a copy that a shutdown of the application does not end. */
    public WaitRule finishingWork() {
        return new WaitRule(limits, onOutage, true, queueWatch);
    }

    public WaitRule watchedBy(LongSupplier watch) {
        return new WaitRule(limits, onOutage, finishesWork, watch);
    }
}
