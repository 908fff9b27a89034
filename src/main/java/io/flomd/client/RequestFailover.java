package io.flomd.client;

import io.flomd.client.transport.Times;
import io.flomd.text.EscapedText;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link RetryPolicy} to one request: which servers to skip, how long to wait for each server's first
 * answer, and when to give up.
 *
 * <p>Servers are tried in rounds. A server that fails is skipped for the rest of the round, and the timeouts and pauses
 * double with each round. The class does no I/O and takes all times, in {@link System#nanoTime()}, as arguments. Not
 * thread-safe.
 */
final class RequestFailover {
    /**
     * Each server gets at least this long for its first answer, unless {@link ClientSettings#answerTimeout} is shorter.
     */
    static final Duration FIRST_ANSWER_FLOOR = Duration.ofMillis(250);

    /**
     * The reconnect timeout restarts only after the request has been queued this long. Otherwise a server in a crash
     * loop would keep the request retrying forever.
     */
    static final Duration MIN_QUEUED_TIME = Duration.ofSeconds(1);

    private static final int MAX_DOUBLINGS = 10;
    /** The server truncates a request's reason to this many characters when it describes a holder. */
    private static final int MAX_SHOWN_REASON_LENGTH = 60;

    final LockRequest request;
    final ClientSettings settings;
    private final Set<String> skipped = new LinkedHashSet<>();
    final Call call;
    /**
     * The time at which the request started to wait for a first answer, or null if it is not waiting for one. For a
     * request that does not wait for the lock, the wait includes the time to connect.
     */
    private @Nullable Long askedNanos;
    /** The deadline for finding another server, or null if no search is in progress. */
    private @Nullable Long searchUntilNanos;
    /** The first failure of the current search for a server. It is thrown if the search fails. */
    private @Nullable FlomException failure;
    /** The most recent failure after the first one. It is attached to {@link #failure} as a suppressed exception. */
    private @Nullable FlomException latest;

    private boolean queued;
    /** When a server last queued the request. Meaningful only if the request has been queued. */
    private long enqueuedNanos;
    /**
     * The deadline for reconnecting after a server failed while the request was queued; null if that has not happened.
     */
    private @Nullable Long reconnectUntilNanos;

    /**
     * Whether a failed server may have granted the request without answering. Such a lock stays held until the other
     * nodes have noticed the failure and their grace period has passed.
     */
    private boolean mayBeGranted;

    private int rounds;
    private long pauseNanos = Times.nanos(RetryPolicy.FIRST_PAUSE);

    RequestFailover(LockRequest request, ClientSettings settings, Call call) {
        this.request = request;
        this.settings = settings;
        this.call = call;
        this.askedNanos = request.mayWait() ? null : (Long) call.startNanos();
    }

    /** Returns the servers to skip, named as by {@link io.flomd.client.transport.Transport#server}. */
    Set<String> skipped() {
        return skipped;
    }

    /** Returns when the request times out, or null if it waits indefinitely or not at all. */
    @Nullable
    Long deadlineNanos() {
        return request.deadlineNanos(call.startNanos());
    }

    void onSending(long nowNanos) {
        if (askedNanos == null) {
            askedNanos = nowNanos;
        }
    }

    /**
     * Returns how long the next server may take for its first answer. The remaining time is divided among the servers,
     * and the limit per server doubles with each round.
     *
     * @param addressCount the number of known server addresses, including this one
     */
    long answerLimitNanos(int addressCount, long nowNanos) {
        long limit = Times.nanos(settings.answerTimeout());
        if (addressCount > 1) {
            int doublings = Math.min(rounds, MAX_DOUBLINGS);
            limit = Math.min(limit, Math.min(limit >> doublings, Times.nanos(settings.nodeTimeout())) << doublings);
        }
        Long until = searchUntilNanos;
        if (until != null) {
            limit = Math.min(limit, Math.max(until - nowNanos, Times.nanos(FIRST_ANSWER_FLOOR)));
        }
        long share = remainingNanos(nowNanos) / Math.max(1, addressCount - skipped.size());
        return Math.min(limit, Math.max(share, Times.nanos(FIRST_ANSWER_FLOOR)));
    }

    long remainingNanos(long nowNanos) {
        Long deadline = deadlineNanos();
        long remaining = answerDeadlineNanos(nowNanos) - nowNanos;
        return deadline == null ? remaining : Math.min(remaining, deadline - nowNanos);
    }

    /** Returns the deadline for connecting, or null if only the configured timeouts apply. */
    @Nullable
    Long connectDeadlineNanos(long nowNanos) {
        Long deadline = request.mayWait() ? deadlineNanos() : (Long) answerDeadlineNanos(nowNanos);
        if (deadline != null) {
            // Give a new server a minimum time to answer, even if the request's timeout is shorter.
            deadline = Math.max(deadline, nowNanos + Times.nanos(FIRST_ANSWER_FLOOR));
        }
        Long until = searchUntilNanos;
        return until == null || (deadline != null && deadline - until < 0) ? deadline : until;
    }

    void onEnqueued(long nowNanos) {
        queued = true;
        enqueuedNanos = nowNanos;
        askedNanos = null;
        searchUntilNanos = null;
        latest = null;
        rounds = 0;
    }

    boolean isQueued() {
        return queued;
    }

    /**
     * Handles a server that rejects the client because it is full or not ready. Cluster nodes do this briefly during a
     * leader election, so with several addresses the request keeps trying. If the peer does not speak the protocol,
     * each other server is tried only once.
     *
     * @param addressCount as for {@link #answerLimitNanos}
     */
    void onRejected(String server, int addressCount, FlomException why, long nowNanos) {
        skipped.add(server);
        boolean mayBeReady = RetryPolicy.waitsForElection(why, addressCount > 1);
        note(why, mayBeReady ? answerDeadlineNanos(nowNanos) : null);
    }

    /**
     * Handles the failure of the server that had queued the request. The request is retried at another server, or at
     * the same one after its restart.
     */
    void onQueueLost(String server, FlomException why, long nowNanos) {
        boolean wasQueuedLong = nowNanos - enqueuedNanos >= Times.nanos(MIN_QUEUED_TIME);
        if (reconnectUntilNanos == null || wasQueuedLong) {
            reconnectUntilNanos = nowNanos + Times.nanos(settings.reconnectTimeout());
        }
        queued = false;
        skipped.add(server);
        note(why, reconnectUntilNanos);
    }

    void onUnanswered() {
        mayBeGranted = true;
    }

    /**
     * Whether the lock seems busy only because a failed server granted it to this very request without answering. In
     * that case, even a request that does not wait for busy locks is retried until its answer timeout expires.
     */
    boolean isBlockedByOwnGrant(LockNotAcquiredException refusal) {
        String holder = refusal.holder();
        return mayBeGranted
                && !request.mayWait()
                && refusal.reason() == LockNotAcquiredException.Reason.BUSY
                && holder != null
                && isOwnName(holder);
    }

    /**
     * Whether the description of the holder matches this request. The server's description consists of the holder's
     * process, which may be truncated, followed by the reason in the holder's request.
     */
    private boolean isOwnName(String holder) {
        String reason = request.reason();
        String end = reason == null
                ? ""
                : EscapedText.plain(
                        " (" + reason.substring(0, Math.min(reason.length(), MAX_SHOWN_REASON_LENGTH)) + ")");
        String process = settings.process();
        return process != null
                && holder.endsWith(end)
                && EscapedText.plain(process).startsWith(holder.substring(0, holder.length() - end.length()));
    }

    /**
     * Returns the pause before retrying a request that is {@linkplain #isBlockedByOwnGrant blocked by its own grant}.
     *
     * @throws FlomException if the answer timeout has expired. This is not reported as a busy lock, because no other
     *     client holds it
     */
    long pauseForOwnGrant(long nowNanos) {
        if (nowNanos - answerDeadlineNanos(nowNanos) >= 0) {
            throw new FlomException(
                    ReturnCode.NETWORK_TIMEOUT,
                    "resource '" + request.resource()
                            + "': a server failed before it responded, and the lock that it may have granted was not released within "
                            + Times.millis(settings.answerLimit(request)) + " ms");
        }
        return nextPauseNanos();
    }

    /**
     * Handles a server that did not answer in time, and starts a new round if no other server is left to try.
     *
     * @param addressCount as for {@link #answerLimitNanos}
     * @throws FlomException if the request must not be retried
     */
    void onNoAnswer(String server, int addressCount, long nowNanos) {
        onUnanswered();
        skipped.add(server);
        String what = "server " + server + " did not answer";
        note(timeout(what), answerDeadlineNanos(nowNanos));
        if (skipped.size() >= addressCount) {
            beginRound(what, false, nowNanos);
        }
    }

    private FlomException timeout(String what) {
        return new FlomException(
                ReturnCode.NETWORK_TIMEOUT,
                "resource '" + request.resource() + "': " + what + " within "
                        + Times.millis(settings.answerLimit(request)) + " ms");
    }

    private long answerDeadlineNanos(long nowNanos) {
        return (askedNanos == null ? nowNanos : askedNanos) + Times.nanos(settings.answerLimit(request));
    }

    /**
     * Records a failure, and starts the search for another server if none is running.
     *
     * @param untilNanos the deadline of that search, or null to give up after the current round
     */
    private void note(FlomException why, @Nullable Long untilNanos) {
        if (searchUntilNanos == null) {
            failure = why;
            searchUntilNanos = untilNanos;
        } else {
            latest = why;
        }
    }

    /**
     * Handles a failure to connect to any of the remaining servers.
     *
     * @param why the failure, or null after a timeout
     * @return the pause before the next round
     * @throws FlomException if the request must not be retried
     */
    long onNoServer(@Nullable FlomException why, long nowNanos) {
        if (failure == null) {
            failure = why == null && !request.mayWait() ? timeout("not connected to a server") : why;
        } else if (why != null) {
            latest = why;
        }
        beginRound("not connected to a server", why == null, nowNanos);
        return nextPauseNanos();
    }

    long nextPauseNanos() {
        long pause = pauseNanos;
        pauseNanos = RetryPolicy.nextPauseNanos(pause, RetryPolicy.MAX_PAUSE);
        return pause;
    }

    /**
     * Starts a new round in which all servers may be tried again, or throws if the request has run out of time.
     *
     * @param state what most recently prevented the grant; it appears in the message of a timeout exception
     * @param timeIsUp whether a timeout is already known to have expired
     */
    private void beginRound(String state, boolean timeIsUp, long nowNanos) {
        Long deadline = deadlineNanos();
        Long until = searchUntilNanos;
        boolean isLate = deadline != null && nowNanos - deadline >= 0;
        FlomException known = failure;
        if (known == null || (isLate && (until != null || timeIsUp))) {
            throw Refusals.timeout(request, state);
        }
        if (until == null || nowNanos - until >= 0) {
            if (latest != null) {
                known.addSuppressed(latest);
            }
            throw known;
        }
        skipped.clear();
        rounds++;
    }
}
