package io.flomd.client.failover;

import io.flomd.client.ClientSettings;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.transport.Times;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many short calls of a client wait during a long outage, because they would use up the threads and database
 * connections of a web application. The decision is made when a call begins.
 *
 * <pre>
 * The call, and the outage                                      The call
 * ------------------------------------------------------------  -----------------------
 * It may wait for more than 30 s.                               waits, and is not counted
 * There is no outage, or one younger than its wait time.        waits
 * Fewer short calls than the limit are under way.               waits
 * The limit does not apply to its thread.                       waits
 * An attempt has just failed, or other calls have kept trying.  fails at once
 * Otherwise, the server may have returned unnoticed.            tries each address once
 * </pre>
 *
 * <p>The class has no clock, threads or sockets. All times are in nanoseconds. Thread-safe.
 */
public final class OutageLimit {
    static final long MAX_SHORT_WAIT_NANOS = 30_000_000_000L;

    /** Failures that are further apart belong to different outages, because nobody has looked in between. */
    static final long MAX_GAP_NANOS = MAX_SHORT_WAIT_NANOS + 5_000_000_000L;

    /** A shutdown outlasts an outage of this length, so that an election or a network pause fails no call. */
    static final long SHUTDOWN_WAIT_NANOS = 10_000_000_000L;

    /** More waiting calls than this can use up the threads or database connections of a web application. */
    private static final int WEB_WAITERS = 3;

    private final ClientSettings settings;
    private volatile @Nullable FlomException failure;
    private long sinceNanos;
    private long failedNanos;
    /** Whether some call has been under way ever since the last failure, and would have noticed a server. */
    private boolean isWatched;

    private int waiting;
    private long rejected;

    public OutageLimit(ClientSettings settings) {
        this.settings = settings;
    }

    /** Takes note of the client's most recent round. */
    @SuppressWarnings("ReferenceEquality") // each round has its own exception
    public void update(Failover failover, long nowNanos) {
        if (failover.outage() == failure) {
            return;
        }
        synchronized (this) {
            FlomException latest = failover.outage();
            if (latest != null && latest != failure) {
                sinceNanos = isOutage(nowNanos) ? sinceNanos : nowNanos;
                onFailure(nowNanos);
            }
            failure = latest;
        }
    }

    private boolean isOutage(long nowNanos) {
        return failure != null && nowNanos - failedNanos <= MAX_GAP_NANOS;
    }

    /**
     * Whether an outage has lasted this long, and at least the node timeout, before which a server may just be slow.
     */
    public synchronized boolean isOlderThan(long nanos, long nowNanos) {
        return isOutage(nowNanos) && nowNanos - sinceNanos >= Math.max(nanos, Times.nanos(settings.nodeTimeout()));
    }

    /** Whether an application that is shutting down should no longer expect a server to return. */
    public boolean isTooOldForShutdown(long nowNanos) {
        return isOlderThan(SHUTDOWN_WAIT_NANOS, nowNanos);
    }

    private void onFailure(long nowNanos) {
        failedNanos = nowNanos;
        isWatched = true;
    }

    /**
     * Admits a call, which must be passed to {@link #leave} when it ends.
     *
     * @return the call to make instead of the given one
     * @throws FlomException if the call must fail at once
     */
    public Call enter(LockRequest request, Call call) {
        if (!isShort(request, call)) {
            return call;
        }
        long now = call.startNanos();
        synchronized (this) {
            isWatched &= waiting > 0 || now - failedNanos <= Failover.MAX_PAUSE_NANOS;
            boolean isSurplus = isOlderThan(waitNanos(request), now)
                    && waiting >= settings.maxOutageWaiters()
                    && Internals.limitsCurrentThread(settings);
            if (isSurplus && isWatched) {
                rejected++;
                throw rejection(request, Objects.requireNonNull(failure), now - sinceNanos);
            }
            waiting++;
            return isSurplus ? call.waiting(WaitRule.forOneRound(request, settings)) : call;
        }
    }

    /**
     * Ends a call that was passed to {@link #enter}.
     *
     * @param thrown what the call has thrown, or null
     */
    public void leave(LockRequest request, Call call, @Nullable Throwable thrown, long nowNanos) {
        if (!isShort(request, call)) {
            return;
        }
        synchronized (this) {
            waiting--;
            if (isOutage(nowNanos)
                    && thrown instanceof FlomException why
                    && FailureKind.of(why).isOutage()) {
                // Silence is noticed only some time after it has begun.
                sinceNanos = Times.earlier(sinceNanos, call.startNanos());
                onFailure(nowNanos);
            }
        }
    }

    /**
     * Returns what to add to the message of a call that has waited in vain while no limit has kept such calls few, or
     * null. The call must not have {@linkplain #leave left} yet.
     */
    public synchronized @Nullable String advice(LockRequest request, Call call, FlomException why) {
        boolean hasWaitedInVain = FailureKind.of(why).isOutage() && !(why instanceof LockLostException);
        return hasWaitedInVain
                        && isShort(request, call)
                        && waiting > WEB_WAITERS
                        && settings.maxOutageWaiters() == Integer.MAX_VALUE
                ? "; " + waiting + " calls were waiting, and a web application should limit them with maxOutageWaiters"
                : null;
    }

    public synchronized long rejectedCount() {
        return rejected;
    }

    /** The command and scheduled jobs have their own wait for a server, which this limit does not shorten. */
    private boolean isShort(LockRequest request, Call call) {
        return call.serverWait() == null && waitNanos(request) <= MAX_SHORT_WAIT_NANOS;
    }

    private long waitNanos(LockRequest request) {
        if (!request.mayWait()) {
            return Times.nanos(Internals.answerLimit(settings, request));
        }
        return request.waitsForever() ? Times.MAX_NANOS : Times.nanosOfMillis(request.waitLimitMillis());
    }

    private FlomException rejection(LockRequest request, FlomException why, long ageNanos) {
        return FailureKind.of(why)
                .mark(Internals.unavailable(
                        why.code(),
                        "resource '" + request.resource() + "': no server has been available for "
                                + Patience.inSeconds(ageNanos)
                                + ", and at most " + settings.maxOutageWaiters()
                                + " calls wait for one (maxOutageWaiters): "
                                + why.getMessage(),
                        null));
    }
}
