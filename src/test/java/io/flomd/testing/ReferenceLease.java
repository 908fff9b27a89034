package io.flomd.testing;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.Refusal;
import io.flomd.testing.ReferenceState.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A lease of the reference table, with its active requests and the last 64 finished ones. */
final class ReferenceLease {
    private static final int REMEMBERED_REQUESTS = 64;
    private static final int REMEMBERED_GAPS = 64;

    final LeaseKey key;
    final Session session;
    final long order;
    long ttlMicros;
    long endsMicros;
    long attachment;
    boolean isAbandoned;
    final List<Request> requests = new ArrayList<>();
    /** The finished requests, in the order in which they finished. */
    private final List<Request> ended = new ArrayList<>();

    private long highestForgotten;
    /** The request numbers up to {@code highestForgotten} that the client has not used yet. */
    private final SortedSet<Long> missing = new TreeSet<>();

    /** A request with its deadlines in monotonic time. {@link Long#MAX_VALUE} means never. */
    static final class Request {
        final long number;
        final long order;
        /** What the client requested, or null if its release arrived before the request itself. */
        @Nullable
        final AcquireRequest asked;

        private LockTimes times;
        LeaseStatus status = LeaseStatus.WAITING;

        @Nullable
        Refusal refusal;

        long waitEndsMicros = Long.MAX_VALUE;
        private long holdEndsMicros = Long.MAX_VALUE;
        long keptUntilMicros;
        Delivery delivery;

        Request(long number, @Nullable AcquireRequest asked, @Nullable LockTimes times, long order) {
            this.number = number;
            this.asked = asked;
            this.times = times == null ? LockTimes.NONE : times;
            this.delivery = this.times.delivery();
            this.order = order;
        }

        ResourceName name() {
            return Objects.requireNonNull(asked).resource();
        }

        boolean isLive() {
            return status == LeaseStatus.WAITING || status == LeaseStatus.HELD;
        }

        boolean isCompound() {
            return asked != null && asked.compound() != null;
        }

        /** Whether the other request is for the same locks, apart from their modes. */
        boolean isFor(AcquireRequest other) {
            return asked != null
                    && isCompound() == (other.compound() != null)
                    && identities(asked).equals(identities(other));
        }

        private static List<List<?>> identities(AcquireRequest request) {
            return request.parts().stream()
                    .<List<?>>map(part -> Arrays.asList(
                            part.resource(),
                            StatelessRules.shownQuantity(part.resource(), part.quantity()),
                            part.element(),
                            part.parent()))
                    .toList();
        }

        /**
         * Extends the minimum and maximum hold times of the request. A time is never shortened, and it stays unchanged
         * if {@code more} does not set it.
         */
        void lengthen(LockTimes more, long monotonicMicros) {
            if (times.keepMicros() == 0) {
                delivery = more.delivery();
            }
            long keep = Math.max(times.keepMicros(), more.keepMicros());
            long hold = Math.max(keep, Math.max(times.holdMicros(), more.holdMicros()));
            times = new LockTimes(times.waitMicros(), times.holdMicros() == 0 ? 0 : hold, keep);
            if (status == LeaseStatus.HELD) {
                keptUntilMicros =
                        Math.max(keptUntilMicros, more.keepMicros() == 0 ? 0 : monotonicMicros + more.keepMicros());
                long longer = more.holdMicros() == 0 ? 0 : monotonicMicros + more.holdMicros();
                holdEndsMicros = Math.max(holdEndsMicros, Math.max(keptUntilMicros, longer));
            }
        }

        /** Returns the next deadline of the request. */
        long deadlineMicros() {
            return switch (status) {
                case WAITING -> waitEndsMicros;
                case HELD -> holdEndsMicros;
                default -> Long.MAX_VALUE;
            };
        }

        /** Returns the remaining time. An overdue request reports one microsecond, because 0 means unlimited. */
        long leftMicros(long monotonicMicros) {
            if (status == LeaseStatus.KEPT) {
                return Math.max(0, keptUntilMicros - monotonicMicros);
            }
            return deadlineMicros() == Long.MAX_VALUE ? 0 : Math.max(1, deadlineMicros() - monotonicMicros);
        }
    }

    ReferenceLease(LeaseKey key, Session session, long ttlMicros, long monotonicMicros, long order) {
        this.key = key;
        this.session = session;
        this.ttlMicros = ttlMicros;
        this.endsMicros = monotonicMicros + ttlMicros;
        this.order = order;
    }

    void renew(long monotonicMicros) {
        isAbandoned = false;
        endsMicros = Math.max(endsMicros, monotonicMicros + ttlMicros);
    }

    @Nullable
    Request request(long number) {
        return requests.stream()
                .filter(request -> request.number == number)
                .findFirst()
                .orElse(null);
    }

    boolean isForgotten(long number) {
        return number <= highestForgotten && !missing.contains(number);
    }

    private void forget(long number) {
        missing.remove(number);
        for (long between = highestForgotten + 1; between < number; between++) {
            if (request(between) == null) {
                missing.add(between);
            }
        }
        highestForgotten = Math.max(highestForgotten, number);
        while (missing.stream().filter(gap -> !missing.contains(gap - 1)).count() > REMEMBERED_GAPS) {
            long shortest = missing.stream()
                    .filter(gap -> !missing.contains(gap - 1))
                    .min(Comparator.comparingLong(this::lengthOfGap))
                    .orElseThrow();
            while (missing.remove(shortest)) {
                shortest++;
            }
        }
    }

    private long lengthOfGap(long first) {
        long next = first;
        while (missing.contains(next)) {
            next++;
        }
        return next - first;
    }

    /** Updates the request to which the effect refers. */
    void follow(LockEffect effect, long monotonicMicros) {
        if (effect instanceof LockEffect.Granted granted) {
            startTimes(granted.request(), monotonicMicros);
        } else if (effect instanceof LockEffect.AllGranted granted) {
            startTimes(granted.request(), monotonicMicros);
        } else if (effect instanceof LockEffect.Refused refused) {
            end(request(refused.request()), LeaseStatus.REFUSED, refused.refusal());
        } else if (effect instanceof LockEffect.Revoked revoked) {
            end(plain(revoked.request()), LeaseStatus.REVOKED, null);
        } else if (effect instanceof LockEffect.Expired expired) {
            end(plain(expired.request()), LeaseStatus.EXPIRED, null);
        } else if (effect instanceof LockEffect.Kept kept) {
            end(plain(kept.request()), kept.leftMicros() == 0 ? LeaseStatus.RELEASED : LeaseStatus.KEPT, null);
        } else if (effect instanceof LockEffect.Released released) {
            end(plain(released.request()), LeaseStatus.RELEASED, null);
        } else if (effect instanceof LockEffect.WaitEnded over) {
            end(plain(over.request()), LeaseStatus.RELEASED, null);
        }
    }

    private void startTimes(long number, long monotonicMicros) {
        Request request = Objects.requireNonNull(request(number));
        request.status = LeaseStatus.HELD;
        request.holdEndsMicros = after(monotonicMicros, request.times.holdMicros());
        request.keptUntilMicros = monotonicMicros + request.times.keepMicros();
    }

    /**
     * Returns the request with this number, unless it is a compound request. Compound requests yield null, because
     * releasing one of their locks does not finish them.
     */
    private @Nullable Request plain(long number) {
        Request request = request(number);
        return request == null || request.isCompound() ? null : request;
    }

    /** Records the outcome of a request. Later calls do not change it. */
    void end(@Nullable Request request, LeaseStatus status, @Nullable Refusal refusal) {
        if (request == null || ended.contains(request)) {
            return;
        }
        request.status = status;
        request.refusal = refusal;
        ended.add(request);
        if (ended.size() > REMEMBERED_REQUESTS) {
            Request forgotten = ended.remove(0);
            requests.remove(forgotten);
            forget(forgotten.number);
        }
    }

    /**
     * Returns the deadline that is the given duration after the given time. A duration of 0 means that there is no
     * deadline.
     */
    static long after(long monotonicMicros, long micros) {
        return micros == 0 ? Long.MAX_VALUE : monotonicMicros + micros;
    }
}
