package io.flomd.client;

import io.flomd.text.EscapedText;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one request which servers to skip, how long each may take for its first answer, and when to give up.
 *
 * <p>Times are those of {@link System#nanoTime()}. Not thread-safe.
 */
final class RequestFailover {
    /** Minimum time for a server's first answer, unless {@link ClientSettings#answerTimeout} is shorter. */
    static final Duration FIRST_ANSWER_FLOOR = Duration.ofMillis(250);

    /** First pause when no server accepts the request; it doubles each time, up to {@link #MAX_PAUSE}. */
    static final Duration FIRST_PAUSE = Duration.ofMillis(50);

    static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** If a server ends sooner after it has queued the request, the time limit for finding a server is not reset. */
    static final Duration MIN_QUEUED_TIME = Duration.ofSeconds(1);

    private static final int MAX_DOUBLINGS = 10;
    /** Maximum number of characters of a reason in the name of a holder. */
    private static final int MAX_SHOWN_REASON_LENGTH = 60;

    final LockRequest request;
    final ClientSettings settings;
    private final Set<String> skipped = new LinkedHashSet<>();
    final Call call;
    /**
     * Start of the time without an answer; null if no server was asked since the last answer. For a request that does
     * not wait, it includes connecting.
     */
    private @Nullable Long askedNanos;
    /** Deadline for finding another server; null if the request does not look for one. */
    private @Nullable Long searchUntilNanos;
    /** First failure since then, which is thrown if no other server accepts the request. */
    private @Nullable FlomException failure;
    /** Latest failure after that. */
    private @Nullable FlomException latest;

    private boolean queued;
    /** When the request was last queued; valid only if it was. */
    private long enqueuedNanos;
    /** Deadline for finding a server after the loss of a queue position; null if none was lost. */
    private @Nullable Long reconnectUntilNanos;

    /**
     * Whether a server that failed may have granted the request. Then the lock becomes free when the other servers
     * notice that.
     */
    private boolean mayBeGranted;

    private int rounds;
    private long pauseNanos = Times.nanos(FIRST_PAUSE);

    RequestFailover(LockRequest request, ClientSettings settings, Call call) {
        this.request = request;
        this.settings = settings;
        this.call = call;
        this.askedNanos = request.mayWait() ? null : (Long) call.startNanos();
    }

    /** Returns the servers to skip, named as by {@link Transport#server}. */
    Set<String> skipped() {
        return skipped;
    }

    /** Returns null if the request has no limit, or does not wait. */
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
     * Returns how long a server may take for its first answer. Several servers share the time; it doubles each time
     * that none of them has answered.
     *
     * @param places number of addresses where the client could find a server, including this one
     */
    long answerLimitNanos(int places, long nowNanos) {
        long limit = Times.nanos(settings.answerTimeout());
        if (places > 1) {
            int doublings = Math.min(rounds, MAX_DOUBLINGS);
            limit = Math.min(limit, Math.min(limit >> doublings, Times.nanos(settings.nodeTimeout())) << doublings);
        }
        Long until = searchUntilNanos;
        if (until != null) {
            limit = Math.min(limit, Math.max(until - nowNanos, Times.nanos(FIRST_ANSWER_FLOOR)));
        }
        long share = remainingNanos(nowNanos) / Math.max(1, places - skipped.size());
        return Math.min(limit, Math.max(share, Times.nanos(FIRST_ANSWER_FLOOR)));
    }

    long remainingNanos(long nowNanos) {
        Long deadline = deadlineNanos();
        long remaining = answerDeadlineNanos(nowNanos) - nowNanos;
        return deadline == null ? remaining : Math.min(remaining, deadline - nowNanos);
    }

    /** Returns the deadline for connecting; null to use only the limits of the settings. */
    @Nullable
    Long connectDeadlineNanos(long nowNanos) {
        Long deadline = request.mayWait() ? deadlineNanos() : (Long) answerDeadlineNanos(nowNanos);
        if (deadline != null) {
            // A server that was not asked yet has time to answer, even if the limit is shorter.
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
     * Handles a server that is full or not ready. Nodes of a cluster are so briefly while they elect a leader. Waiting
     * is useless if the peer does not speak the protocol, but another server may work.
     *
     * @param places as for {@link #answerLimitNanos}
     */
    void onTurnedAway(String server, int places, FlomException why, long nowNanos) {
        skipped.add(server);
        boolean mayBeReady = places > 1 && !(why instanceof ProtocolMismatchException);
        note(why, mayBeReady ? answerDeadlineNanos(nowNanos) : null);
    }

    /**
     * Handles the end of the server that had queued the request. The request continues at another one, or at the same
     * when it is back.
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
     * Whether the lock may be busy because a server granted it to this request and stopped before it could reply. A
     * request that does not wait is then repeated until the time for an answer is over.
     */
    boolean isItsOwn(LockNotAcquiredException refusal) {
        String holder = refusal.holder();
        return mayBeGranted
                && !request.mayWait()
                && refusal.reason() == LockNotAcquiredException.Reason.BUSY
                && holder != null
                && isOwnName(holder);
    }

    /** Whether a server names this client so: its process, perhaps cut, and the reason of the request. */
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
     * Returns the pause before a request that {@linkplain #isItsOwn blocks itself} is repeated.
     *
     * @throws FlomException if the time for an answer is over; the lock is not reported as busy, because no other
     *     client has it
     */
    long pauseForItsOwn(long nowNanos) {
        if (nowNanos - answerDeadlineNanos(nowNanos) >= 0) {
            throw new FlomException(
                    ReturnCode.NETWORK_TIMEOUT,
                    "resource '" + request.resource()
                            + "': a server ended before it answered, and the lock that it may have granted was not free again within "
                            + Times.millis(settings.answerLimit(request)) + " ms");
        }
        return nextPauseNanos();
    }

    /**
     * Handles a server that has not answered in time. When all have failed, they are asked again.
     *
     * @param places as for {@link #answerLimitNanos}
     * @throws FlomException if the request has failed
     */
    void onSilence(String server, int places, long nowNanos) {
        onUnanswered();
        skipped.add(server);
        String what = "server " + server + " did not answer";
        note(timeout(what), answerDeadlineNanos(nowNanos));
        if (skipped.size() >= places) {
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

    /** @param untilNanos deadline for finding another server; null to stop after this failure */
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
     * @param why null if the time was over
     * @return pause before all servers are tried again
     * @throws FlomException if the request has failed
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
        pauseNanos = Math.min(2 * pause, Times.nanos(MAX_PAUSE));
        return pause;
    }

    /**
     * Allows all servers to be asked again, unless the request has failed.
     *
     * @param state what prevented the grant last
     * @param timeIsUp whether a limit is known to have passed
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
