package io.flomd.leaseapi;

import io.flomd.resource.ResourceName;
import io.flomd.table.LockView;
import io.flomd.table.SessionId;
import io.flomd.web.credential.Caller;
import java.util.List;
import reactor.core.publisher.Mono;

/** Records which holders lose their locks when an operator's lease takes them over. */
public interface TakeOverAudit {
    /**
     * Reads the current holders of the resources, which must happen before their locks are revoked. The result arrives
     * on an arbitrary thread.
     */
    Mono<TakeOver> prepareTakeOver(List<ResourceName> names, Caller operator, String reason);

    /** One take-over that is about to be submitted to the engine. */
    interface TakeOver {
        /** Returns the holders that may lose their locks. */
        List<LockView.Holder> holders();

        /** Records the revocations that the next command for this request causes. Call it before that command. */
        void expect(SessionId lease, long request);
    }
}
