package io.flomd.client.failover;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.client.transport.Times;
import java.util.function.Consumer;

/**
 * How one call waits for a server, if the client's settings do not decide that.
 *
 * @param onOutage is called on the caller's thread after each failed round
 * @param finishesWork see {@link Patience#finishesWork}
 */
public record WaitRule(Patience.Limits limits, Consumer<FlomException> onOutage, boolean finishesWork) {
    /**
     * Tries each address once, within the node timeout. If a server queues the request, it continues like any other.
     */
    static WaitRule forOneRound(LockRequest request, ClientSettings settings) {
        Patience.Limits usual = Patience.Limits.of(request, settings);
        return new WaitRule(
                new Patience.Limits(
                        -1, Math.min(usual.answer(), Times.nanos(settings.nodeTimeout())), usual.reconnect()),
                outage -> {},
                false);
    }

    /** Returns a copy that a shutdown of the application does not end. */
    public WaitRule finishingWork() {
        return new WaitRule(limits, onOutage, true);
    }
}
