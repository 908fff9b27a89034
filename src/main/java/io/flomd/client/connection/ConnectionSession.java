package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.LockLoss.Kind;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.Refusals;
import io.flomd.client.transport.Times;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.PromiseAttributes;
import io.flomd.wire.ReturnCode;
import io.flomd.wire.StopAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one connection, to which the locks of a client without a lease belong. Events and the time go
 * in, and at most one {@link ConnectionEffect} comes out.
 *
 * <pre>
 * State      Event                               Next       Action
 * ---------  ----------------------------------  ---------  ---------------------------------------------------
 * OPEN       a request is answered               OPEN       trust the locks from when that request was sent
 * OPEN       it is quiet, or the host has slept  OPEN       send a heartbeat
 * OPEN       the socket ends                     ENDED      lose the locks, and fail the requests
 * OPEN       silence, without locks              ENDED      fail the requests, and reset the socket
 * OPEN       silence, with locks                 LINGERING  lose the locks; keep the socket until the timeout,
 *                                                           because its end would free them while holders stop
 * OPEN       a revocation, with locks            LINGERING  lose the locks; keep the socket for the farewell
 * OPEN       a stopping server promises          SUSPENDED  fail the requests, and look for a server
 * OPEN       it has resumed another session      CARRIED    give its socket to that session
 * SUSPENDED  a release or a downgrade            SUSPENDED  remember it
 * SUSPENDED  a server resumes it in time         OPEN       give the promise up, repeat the releases, and only
 *                                                           then tell the server
 * SUSPENDED  a server refuses it                 ENDED      lose the locks
 * SUSPENDED  the promise runs out, with locks    GIVEN_UP   lose the locks, and stop looking for a server
 * SUSPENDED  the same without locks, or close    RELEASING  go on looking for a server, without a limit
 * LINGERING  the last lock is released           ENDED      say farewell, and close the socket
 * GIVEN_UP   the last lock is released           RELEASING  look for a server, without a limit
 * RELEASING  a server resumes it                 CLOSING    repeat the releases, and close the socket
 * RELEASING  a server refuses it                 ENDED
 * CLOSING    that server promises too            RELEASING  look for a server again, because it took no release
 * </pre>
 *
 * <p>{@link SessionClock} says how long the locks can be trusted. A session that has ended is never revived. The
 * connections of a lease use this class too, but without heartbeats or promises.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
final class ConnectionSession {
    /** A request for an invalid name, which flomd refuses without side effects. */
    static final FlomMessage.LockRequest HEARTBEAT =
            new FlomMessage.LockRequest(null, LeaseRpc.NO_NAME, 0, false, 1, false, 0, false);

    /** Tells a server that no work needs the stop time any more. Other servers take it for a heartbeat. */
    private static final FlomMessage.LockRequest FAREWELL = HEARTBEAT.stating(StopAttributes.STOPPED);

    private enum State {
        OPEN,
        SUSPENDED,
        GIVEN_UP,
        RELEASING,
        CLOSING,
        LINGERING,
        CARRIED,
        ENDED
    }

    /**
     * What the session knows about its socket.
     *
     * @param localAddress null unless it is a TCP socket
     */
    record Endpoints(String server, @Nullable String localAddress, boolean isTls) {}

    private final PendingAnswers pending = new PendingAnswers();
    private final UnconfirmedChanges unconfirmed = new UnconfirmedChanges();
    /** The locks under which the application may be working, even if they are lost. */
    private final Set<Object> holders = new HashSet<>();

    private State state = State.OPEN;
    private Endpoints endpoints;
    private SessionClock clock;
    private long lastAnswerNanos;

    private boolean sendsHeartbeats;
    private boolean hasAskedForTimeout;
    private @Nullable StopAttributes stopTime;

    /** The number of lock requests that were neither refused nor released, and whose locks a server might keep. */
    private int unreleased;
    /** The server asks with its session timeout. A Unix socket gets no such notice, but is always local. */
    private boolean isBootWanted;

    private long boot;
    private boolean hasAnswered;
    private boolean isFlomd;
    private boolean isClosedHere;
    private boolean isSearching;
    private boolean hasReported;

    /** The promise while a server may keep the session without a socket, and otherwise null. */
    private @Nullable LeaseReplyAttributes promise;

    /** Why the session ends, if silence or a notice has revealed that before the socket did; otherwise null. */
    private @Nullable ConnectionEnd detectedEnd;

    private @Nullable ConnectionEnd end;

    /** When the stop time that a revocation has begun ends, or null. Until then, the server waits for the farewell. */
    private @Nullable Long farewellByNanos;

    ConnectionSession(Endpoints endpoints, long nowNanos) {
        this.endpoints = endpoints;
        this.clock = new SessionClock(nowNanos);
        this.lastAnswerNanos = nowNanos;
        this.isBootWanted = endpoints.localAddress == null;
    }

    /** Declares that {@link #onTime} is called while the connection is in use. A promise is counted from heartbeats. */
    void enableHeartbeats() {
        sendsHeartbeats = true;
    }

    /** Sets the stop time that {@link #announcing} states. */
    void stateStopTime(@Nullable StopAttributes time) {
        stopTime = time;
    }

    /**
     * Makes the first request that has room for it ask for the session timeout, state the stop time, and accept
     * promises. The server might be the original one, which exits on a long message.
     */
    FlomMessage.LockRequest announcing(FlomMessage.LockRequest message) {
        if (!sendsHeartbeats || hasAskedForTimeout) {
            return message;
        }
        String address = endpoints.localAddress;
        FlomMessage.LockRequest asking = (address == null ? message : message.sentFrom(address)).stating(stopTime);
        asking = asking.promise() == null ? asking.promising(PromiseAttributes.ACCEPTS) : asking;
        if (message.promise() == null && !Acquisition.fits(asking)) {
            return message;
        }
        hasAskedForTimeout = true;
        return asking;
    }

    /**
     * Records a message that is about to be sent.
     *
     * @param request receives the answers, or is null
     * @return false if there is no socket to write it to
     */
    boolean onSending(FlomMessage message, @Nullable ConnectionRequest request, long nowNanos) {
        long changesSoFar = unconfirmed.onSending(message);
        if (request != null && promise == null) {
            request.confirms = changesSoFar;
            pending.add(request, nowNanos);
            unreleased += request.isProbe ? 0 : 1;
        }
        return promise == null;
    }

    /** Returns why a request would get no answer, or null if it can get one. */
    @Nullable
    ConnectionEnd whyUnusable() {
        return promise == null ? end : ConnectionEnd.draining(endpoints.server);
    }

    /** Records that the application has released a lock that it had not lost. */
    void onReleased() {
        unreleased--;
    }

    /**
     * Returns the message to send before the socket is closed, or null. Without it, the server would keep a lost lock,
     * or one that it has just granted to a withdrawn request, for the stop time.
     */
    @Nullable
    FlomMessage takeFarewell() {
        if (stopTime == null || !isFlomd || unreleased <= 0 || !holders.isEmpty()) {
            return null;
        }
        unreleased = 0;
        return FAREWELL;
    }

    /** Records that the application has received a lock. */
    void onHeld(Object holder) {
        holders.add(holder);
    }

    /** Remembers the release of a lost lock, if a server may still keep it. */
    void onLostLockReleased(FlomMessage.Unlock unlock) {
        if (state == State.GIVEN_UP) {
            unconfirmed.onSending(unlock);
        }
    }

    /**
     * Records that the application has released a lock.
     *
     * @return whether the driver must end the session at the server, because this was the last of its lost locks
     */
    boolean onWorkEnded(Object holder) {
        holders.remove(holder);
        if (!holders.isEmpty() || (state != State.GIVEN_UP && state != State.LINGERING)) {
            return false;
        }
        state = state == State.GIVEN_UP ? State.RELEASING : State.ENDED;
        return true;
    }

    /** Returns whether the caller must begin to look for a server that takes the releases. */
    boolean claimSearch() {
        boolean isNeeded = state == State.RELEASING && !isSearching;
        isSearching |= isNeeded;
        return isNeeded;
    }

    /** Whether a recent release may have crossed a promise, whose secret the client then needs to repeat it. */
    boolean awaitsConfirmation(long nowNanos) {
        return state == State.OPEN
                && isFlomd
                && sendsHeartbeats
                && clock.isTrusted(nowNanos)
                && !unconfirmed.releasedNames().isEmpty();
    }

    /** Returns the locks whose releases no server has confirmed, but only to the first caller. */
    List<String> claimUnconfirmed() {
        List<String> names = hasReported || state == State.ENDED ? List.of() : unconfirmed.releasedNames();
        hasReported = true;
        return names;
    }

    /** Returns what is left of a promise. */
    long promisedNanos(long nowNanos) {
        return clock.trust.promisedNanos(nowNanos);
    }

    /**
     * Handles a message from the server.
     *
     * @throws ConnectionEndedException if the server violates the protocol
     */
    @Nullable
    ConnectionEffect onMessage(FlomMessage message, long nowNanos) throws ConnectionEndedException {
        if (message instanceof LockAnswer answer) {
            return onAnswer(answer, nowNanos);
        }
        return message instanceof FlomMessage.Ping ping && ping.loss() != null
                ? onNotice(ping, ping.loss(), nowNanos)
                : null;
    }

    private @Nullable ConnectionEffect onAnswer(LockAnswer answer, long nowNanos) throws ConnectionEndedException {
        hasAnswered = true;
        isFlomd |= answer.token() != null || answer.holder() != null || answer.lease() != null;
        lastAnswerNanos = nowNanos;
        ConnectionRequest request = pending.takeAnswered(answer, nowNanos);
        if (request == null) {
            request = pending.latest();
        } else {
            unconfirmed.confirm(request.confirms);
            if (state == State.OPEN) {
                clock.trust.onConfirmed(request.sentNanos);
            }
        }
        if (request != null && request.onAnswer(answer)) {
            unreleased -= !request.isProbe && request.state() == ConnectionRequest.State.REFUSED ? 1 : 0;
            return new ConnectionEffect.Answered(request, answer);
        }
        pending.onUnsolicited(endpoints.server);
        return null;
    }

    private @Nullable ConnectionEffect onNotice(FlomMessage.Ping notice, LeaseReplyAttributes news, long nowNanos) {
        ConnectionRequest latest = pending.latest();
        if (news.state().equals(LeaseReplyAttributes.SESSION)) {
            isFlomd = true;
            clock.onServerTimeout(news.leftMillis());
            isBootWanted = news.promise() > 0;
        } else if (news.state().equals(LeaseReplyAttributes.PROMISED)
                && (state == State.OPEN || state == State.CLOSING)
                && sendsHeartbeats) {
            return suspend(news);
        } else if (latest != null && latest.partLost != null) {
            return new ConnectionEffect.PartLost(latest, notice);
        } else if (detectedEnd == null) {
            // The server has ended the session. It may leave the connection open while the holders stop.
            detectedEnd = new ConnectionEnd(
                    Kind.CLOSED_BY_SERVER,
                    endpoints.isTls ? ReturnCode.SSL_READ_ERROR : ReturnCode.RECV_ERROR,
                    Losses.ofConnection(endpoints.server, news, notice.name()));
            farewellByNanos =
                    stopTime == null ? null : (Long) (nowNanos + TimeUnit.MILLISECONDS.toNanos(stopTime.millis()));
            return state == State.OPEN
                    ? finish(holders.isEmpty() ? State.ENDED : State.LINGERING, detectedEnd, false)
                    : null;
        }
        return null;
    }

    private ConnectionEffect suspend(LeaseReplyAttributes news) {
        state = state == State.OPEN ? State.SUSPENDED : State.RELEASING;
        promise = news;
        isSearching = true;
        clock.onPromise(news.leftMillis());
        List<ConnectionRequest> open = pending.open();
        pending.forgetUnanswered();
        return new ConnectionEffect.Suspended(open);
    }

    /** Whether a server may keep the session without a socket. */
    boolean isSuspended() {
        return promise != null;
    }

    /** Returns for how long to look for a server that resumes the session. */
    Patience resumePatience(ClientSettings settings, long nowNanos) {
        Patience.Limits limits =
                new Patience.Limits(0, 0, state == State.RELEASING ? Times.MAX_NANOS : promisedNanos(nowNanos));
        Patience patience = new Patience(limits, null, settings, nowNanos, nowNanos);
        patience.onQueued(nowNanos);
        patience.onQueueLost(Refusals.shuttingDown(endpoints.server), nowNanos);
        return patience;
    }

    /**
     * Returns the request with which a new connection, the carrier, resumes this session. Null ends the search.
     *
     * @param attempt increases with each call, so that a late attempt cannot take the session from a newer one
     */
    FlomMessage.@Nullable LockRequest resumeRequest(ClientSettings settings, long attempt) {
        isSearching = state == State.SUSPENDED || state == State.RELEASING;
        return promise == null || !isSearching
                ? null
                : LeaseRpc.message(settings, null, settings.process())
                        .promising(new PromiseAttributes(promise.promise(), attempt + "@" + promise.secret(), boot));
    }

    /** Handles the answer to {@link #resumeRequest}, after the carrier has handled it. */
    @Nullable
    ConnectionEffect onResumeAnswer(ConnectionSession carrier, LockAnswer answer, long nowNanos) {
        LeaseReplyAttributes reply = answer.lease();
        String server = carrier.endpoints.server;
        if (reply != null && reply.state().equals(LeaseReplyAttributes.RESUMED)) {
            return promise == null
                            || state == State.GIVEN_UP
                            || carrier.isClosedHere
                            || carrier.clock.isHeartbeatDue(nowNanos)
                    ? new ConnectionEffect.NotResumed(Refusals.silence(server))
                    : resume(carrier, promise.promise(), nowNanos);
        } else if (reply != null && reply.isTemporary() && clock.isTrusted(nowNanos)) {
            // Attempts without a limit would keep that server alive, and its port taken.
            return new ConnectionEffect.NotResumed(Refusals.temporary(server));
        }
        String why = reply == null ? Refusals.UPGRADE : EscapedText.plain(Refusals.why(reply));
        return onRefused("server " + server + " cannot resume the session: " + why);
    }

    private ConnectionEffect resume(ConnectionSession carrier, long promiseNumber, long nowNanos) {
        carrier.state = State.CARRIED;
        state = state == State.SUSPENDED ? State.OPEN : State.CLOSING;
        isSearching = false;
        endpoints = carrier.endpoints;
        // The promise is given up here, before the server hears of that.
        clock = carrier.clock;
        isBootWanted = carrier.isBootWanted;
        promise = null;
        lastAnswerNanos = nowNanos;
        List<FlomMessage> changes = unconfirmed.takeAll();
        List<FlomMessage> messages = new ArrayList<>();
        // The server tolerates a repeated release only until the promise has ended.
        changes.stream().filter(FlomMessage.Unlock.class::isInstance).forEach(messages::add);
        messages.add(HEARTBEAT.promising(new PromiseAttributes(promiseNumber, null)));
        changes.stream().filter(FlomMessage.LockRequest.class::isInstance).forEach(messages::add);
        return new ConnectionEffect.Resumed(messages);
    }

    /** Handles the end of the search for a server that resumes the session. */
    @Nullable
    ConnectionEffect onNoServer() {
        isSearching = false;
        return giveUpPromise();
    }

    private @Nullable ConnectionEffect giveUpPromise() {
        if (state != State.SUSPENDED) {
            return null;
        }
        detectedEnd = new ConnectionEnd(
                Kind.CONNECTION_BROKEN,
                ReturnCode.RECV_ERROR,
                "server " + endpoints.server + " has stopped, and has not returned in time");
        return finish(holders.isEmpty() ? State.RELEASING : State.GIVEN_UP, detectedEnd, false);
    }

    private @Nullable ConnectionEffect onRefused(String detail) {
        if (promise == null) {
            return null;
        }
        promise = null;
        state = State.ENDED;
        detectedEnd = new ConnectionEnd(Kind.CLOSED_BY_SERVER, ReturnCode.RECV_ERROR, detail);
        return finish(State.ENDED, detectedEnd, false);
    }

    /**
     * Gives the session up if it can no longer be trusted, or if an answer from flomd is overdue.
     *
     * @param answerNanos how long the server may take to answer
     */
    @Nullable
    ConnectionEffect onTime(long answerNanos, long nowNanos) {
        if (promise != null) {
            return clock.isTrusted(nowNanos) ? null : giveUpPromise();
        }
        boolean isExpired = clock.checkExpired(nowNanos);
        boolean isOverdue = pending.isOverdue(answerNanos, nowNanos) && !clock.isInGrace(nowNanos);
        if (!isFlomd || !hasAnswered || state != State.OPEN || !(isExpired || isOverdue)) {
            return null;
        }
        detectedEnd = new ConnectionEnd(
                Kind.CONNECTION_BROKEN,
                ReturnCode.RECV_ERROR,
                "server " + endpoints.server + " has not answered for "
                        + TimeUnit.NANOSECONDS.toSeconds(nowNanos - lastAnswerNanos) + " s");
        return finish(holders.isEmpty() ? State.ENDED : State.LINGERING, detectedEnd, true);
    }

    /**
     * Returns whether the driver must send a {@link #HEARTBEAT}.
     *
     * @param lastWakeNanos when the host last woke from sleep, during which the server may have dropped the client
     */
    boolean needsHeartbeat(long quietNanos, long lastWakeNanos, long nowNanos) {
        boolean isQuiet = nowNanos - lastAnswerNanos >= quietNanos
                || clock.isHeartbeatDue(nowNanos)
                || !clock.trust.isConfirmedSince(lastWakeNanos);
        return isFlomd && state == State.OPEN && (isQuiet || !hasAskedForTimeout) && pending.isEmpty();
    }

    /** Whether the driver must send a {@link #bootReport}. The first request has no room to spare for it. */
    boolean needsBootReport() {
        return isFlomd && sendsHeartbeats && state == State.OPEN && isBootWanted && pending.isEmpty();
    }

    /** Returns a heartbeat that names the boot of this host, whose end also ends a promise. */
    FlomMessage.LockRequest bootReport(long currentBoot) {
        isBootWanted = false;
        boot = currentBoot;
        return HEARTBEAT.promising(new PromiseAttributes(0, null, boot));
    }

    /**
     * Whether the server has answered a request that was sent after this moment and within the session timeout. The
     * original FLoM server does not support heartbeats, so with that server an open connection counts as confirmed.
     */
    boolean isConfirmedSince(long momentNanos, long nowNanos) {
        return end == null && (!isFlomd || (isTrusted(nowNanos) && clock.trust.isConfirmedSince(momentNanos)));
    }

    /** Returns a request whose answer will make {@link #isConfirmedSince} true, or null if a heartbeat is needed. */
    @Nullable
    ConnectionRequest confirmationSince(long momentNanos, long nowNanos) {
        return isTrusted(nowNanos) ? pending.sentSince(momentNanos) : null;
    }

    /** A process that was suspended can ask this before {@link #onTime} has noticed anything. */
    private boolean isTrusted(long nowNanos) {
        return !sendsHeartbeats || clock.isTrusted(nowNanos);
    }

    /**
     * Counts the host's sleep against a promise. The driver calls this before {@link #onTime} and {@link #isPromised}.
     *
     * @param sleptNanosAfter returns for how long the host has slept after a moment
     */
    void onSleep(long lastWakeNanos, LongUnaryOperator sleptNanosAfter) {
        clock.trust.onSleep(sleptNanosAfter.applyAsLong(clock.trust.confirmedNanos()), lastWakeNanos);
    }

    /** Whether a promise protects the locks. */
    boolean isPromised(long nowNanos) {
        return state == State.SUSPENDED && promisedNanos(nowNanos) > 0;
    }

    /** Records that this client has begun to close the connection, which explains the end of the socket. */
    void onClosing() {
        isClosedHere = true;
    }

    /** Closes the session. One that has a socket ends with {@link #onSocketEnd}. */
    @Nullable
    ConnectionEffect close() {
        onClosing();
        return state == State.SUSPENDED
                ? finish(State.RELEASING, ConnectionEnd.draining(endpoints.server), false)
                : null;
    }

    @Nullable
    ConnectionEffect onSocketEnd(ConnectionEnd reason) {
        return finish(State.ENDED, detectedEnd == null ? reason : detectedEnd, false);
    }

    private @Nullable ConnectionEffect finish(State next, ConnectionEnd reason, boolean isForSilence) {
        if (end != null) {
            return null;
        }
        state = next;
        end = isClosedHere ? ConnectionEnd.closedHere(endpoints.server) : reason;
        boolean isByServer = !isClosedHere && (detectedEnd == null || isEndedByNotice());
        return new ConnectionEffect.Ended(end, pending.open(), isByServer, isForSilence);
    }

    private boolean isEndedByNotice() {
        return detectedEnd != null && detectedEnd.kind() == Kind.CLOSED_BY_SERVER;
    }

    /** Whether the driver may close the socket now. */
    boolean mayCloseSocket() {
        return state == State.OPEN || state == State.CLOSING || state == State.ENDED;
    }

    /** Returns when the driver closes a socket that lingers, or {@link Times#NEVER}. */
    long lingersUntilNanos() {
        if (state != State.LINGERING) {
            return Times.NEVER;
        }
        return farewellByNanos == null ? clock.endNanos() : Math.max(clock.endNanos(), farewellByNanos);
    }

    /** See {@link LockHandle#stopByNanos}. */
    @Nullable
    Long stopByNanos() {
        return end == null || isEndedByNotice() || !sendsHeartbeats || !isFlomd
                ? null
                : (Long) clock.trust.stopByNanos();
    }

    /** Returns how the session has ended, or null while its locks are held. */
    @Nullable
    ConnectionEnd end() {
        return end;
    }

    /** Whether the session has ended, or this client is closing it. */
    boolean isOver() {
        return isClosedHere || end != null;
    }

    /** Whether the server has sent a readable answer. */
    boolean hasAnswered() {
        return hasAnswered;
    }

    /** Whether the server has sent something that only flomd sends. */
    boolean isFlomd() {
        return isFlomd;
    }

    /** See {@link PendingAnswers#latest}. */
    @Nullable
    ConnectionRequest latestRequest() {
        return pending.latest();
    }
}
