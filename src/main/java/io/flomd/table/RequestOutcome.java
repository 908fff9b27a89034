package io.flomd.table;

import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.Refusal;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Outcome of a lease request.
 *
 * @param keptUntilMicros end of the keep time of a released lock, in microseconds of monotonic time; 0 if it was free
 *     at once
 */
record RequestOutcome(LeaseStatus status, @Nullable Refusal refusal, long keptUntilMicros) {
    static final RequestOutcome RELEASED = new RequestOutcome(LeaseStatus.RELEASED, null, 0);
    static final RequestOutcome EXPIRED = new RequestOutcome(LeaseStatus.EXPIRED, null, 0);
    static final RequestOutcome REVOKED = new RequestOutcome(LeaseStatus.REVOKED, null, 0);
    static final RequestOutcome PARENT_ENDED = new RequestOutcome(LeaseStatus.PARENT_ENDED, null, 0);
    static final RequestOutcome FORGOTTEN = new RequestOutcome(LeaseStatus.FORGOTTEN, null, 0);
    /** The outcome of a kept lock, for callers that store its expiry time separately. */
    static final RequestOutcome KEPT = new RequestOutcome(LeaseStatus.KEPT, null, 0);

    private static final Map<Refusal, RequestOutcome> REFUSED = new EnumMap<>(Refusal.class);

    static {
        for (Refusal refusal : Refusal.values()) {
            REFUSED.put(refusal, new RequestOutcome(LeaseStatus.REFUSED, refusal, 0));
        }
    }

    /**
     * Returns a shared instance if possible, to save memory.
     *
     * @throws IllegalArgumentException if a request cannot end like this
     */
    static RequestOutcome of(LeaseStatus status, @Nullable Refusal refusal, long keptUntilMicros) {
        return switch (status) {
            case RELEASED -> RELEASED;
            case EXPIRED -> EXPIRED;
            case REVOKED -> REVOKED;
            case PARENT_ENDED -> PARENT_ENDED;
            case KEPT -> kept(keptUntilMicros);
            case REFUSED -> {
                if (refusal == null) {
                    throw new IllegalArgumentException("a refused request has no reason");
                }
                yield refused(refusal);
            }
            case OPENED, RENEWED, NO_LEASE, LEASE_OVER, WAITING, HELD, OTHER_REQUEST, UNKNOWN, FORGOTTEN ->
                throw new IllegalArgumentException("a request cannot end with status " + status);
        };
    }

    static RequestOutcome refused(Refusal refusal) {
        return REFUSED.getOrDefault(refusal, FORGOTTEN);
    }

    static RequestOutcome kept(long untilMicros) {
        return new RequestOutcome(LeaseStatus.KEPT, null, untilMicros);
    }
}
