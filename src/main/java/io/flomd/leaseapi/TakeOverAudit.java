package io.flomd.leaseapi;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.SessionId;
import io.flomd.web.credential.Caller;
import java.util.List;
import reactor.core.publisher.Mono;

/** Records which holders lose their locks when an operator's lease takes them over. */
public interface TakeOverAudit {
    /**
     * Reads the current holders of the resources. Call this method before their locks are revoked. The result arrives
     * on an arbitrary thread.
     */
    Mono<TakeOver> prepareTakeOver(List<ResourceName> names, Caller operator, String reason);

    /** One take-over that is about to be submitted to the engine. */
    @FunctionalInterface
    interface TakeOver {
        /**
         * Arranges for the audit log to record the locks that the next command for this request revokes. Call this
         * method before submitting that command.
         */
        void expect(SessionId lease, long request);
    }
}
