package io.flomd.client.lease;

import io.flomd.client.Internals;
import io.flomd.client.LockRequest;
import io.flomd.client.transport.Times;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one lock request of a lease. It decides whether the client holds the lock and which message to
 * send next.
 *
 * <p>Messages state what the client wants rather than what has changed, so they can be repeated after a reconnect. The
 * server replies to each message in order, and also sends unsolicited notifications. A reply describes the state at the
 * time when the server received the client's message, so each reply is interpreted together with the message that it
 * answers.
 *
 * <p>The class has no clock, threads or sockets. All times are in {@link System#nanoTime()}. Not thread-safe.
 */
final class LeaseLockMachine {
    /** The expiry time of a lock that has no maximum hold time, or whose expiry time is unknown. */
    static final long NO_EXPIRY = Long.MAX_VALUE;

    enum State {
        /** The request has been sent, or will be sent on the next connection. */
        SENT,
        QUEUED,
        /**
         * The grant has arrived, and the client is starting the keep time. The first request carries none, so a grant
         * that never arrives keeps nothing. The application gets the lock once a server has confirmed that time.
         */
        ACCEPTING,
        HELD,
        /** The request has lost a lock. The server waits for the release, which says that the holder has stopped. */
        LOST,
        /**
         * The application has released the lock, but the client delays the release message until a server has confirmed
         * the keep time.
         */
        KEEPING,
        /** The client has released the lock or withdrawn the request, but no server has confirmed that. */
        RELEASING,
        REFUSED,
        /** No server accepted the request in time. */
        FAILED,
        /**
         * The lease was lost, or the server shut down or withdrew the request, before it was decided. The request may
         * be retried.
         */
        DISCONNECTED,
        /** The lock was lost completely, or a server has confirmed its release. */
        ENDED;

        /** Whether the request is neither granted nor refused yet. */
        boolean isOpen() {
            return this == SENT || this == QUEUED || this == ACCEPTING;
        }

        /** Whether the server still holds locks for this request that the application has not released. */
        boolean isGranted() {
            return this == HELD || this == LOST;
        }

        boolean isReleasing() {
            return this == KEEPING || this == RELEASING;
        }

        /** Whether this is a final state, in which the client has nothing more to send. */
        boolean isTerminal() {
            return !isOpen() && !isGranted() && !isReleasing();
        }
    }

    /** What the caller must do after an answer. */
    enum Effect {
        /** Send the {@linkplain #nextMessage next message}. */
        SEND,
        /** Record that a server has queued the request. */
        QUEUED,
        /** Notify the holder of the loss. */
        LOST,
        TIME_CONFIRMED,
        TIME_REFUSED,
        MODE_CONFIRMED,
        MODE_REFUSED
    }

    enum Verb {
        /** Requests the lock. */
        ACQUIRE,
        /** Queries the state of a granted lock, and updates its modes and hold times. */
        UPDATE,
        RELEASE
    }

    /**
     * A message to the server.
     *
     * @param nanos when it is sent
     * @param request the lock request, with the modes that the client wanted at that time
     */
    record Message(Verb verb, long nanos, LockRequest request, long holdMillis, long keepMillis) {}

    private final LockRequest request;
    private final HoldMargin margin;
    /** Messages on the current connection that await their replies, oldest first. */
    private final Queue<Message> unanswered = new ArrayDeque<>(2);

    private State state = State.SENT;
    private boolean wasQueued;
    private @Nullable LockAnswer answer;

    /** The request with the lock modes that the client currently wants. A downgrade changes these modes. */
    private LockRequest wanted;
    /** The request with the modes that a server has confirmed. */
    private LockRequest confirmed;

    /** When the maximum hold time and its margin expire, as confirmed by a server. */
    private long endNanos = NO_EXPIRY;
    /** The expiry time that the application has asked for, or null if it never extended the lock. */
    private @Nullable Long wantedNanos;
    /** The end of a keep time that no server has confirmed yet, or null if there is none. */
    private @Nullable Long keptUntilNanos;
    /** When the client last asked for a longer maximum or keep time; null if it never has. */
    private @Nullable Long timeAskedNanos;

    /** Whether a server has confirmed the latest keep time that the holder asked for, if any. */
    private boolean isKeepConfirmed = true;

    private boolean isReleaseConfirmed;

    LeaseLockMachine(LockRequest request, HoldMargin margin) {
        this.margin = margin;
        this.request = request;
        this.wanted = request;
        this.confirmed = request;
    }

    State state() {
        return state;
    }

    boolean wasQueued() {
        return wasQueued;
    }

    /** Returns the answer that has queued, granted or refused the request; null if there was none. */
    @Nullable
    LockAnswer answer() {
        return answer;
    }

    /** Returns the next message, which the caller must send; null if there is none. */
    @Nullable
    Message nextMessage(long nowNanos) {
        Message message = peekMessage(nowNanos);
        if (message != null) {
            unanswered.add(message);
        }
        return message;
    }

    /** Like {@link #nextMessage}, but does not record the message as sent. */
    @Nullable
    Message peekMessage(long nowNanos) {
        long keepMillis = millisUntil(keptUntilNanos, nowNanos);
        return switch (state) {
            case SENT, QUEUED -> new Message(Verb.ACQUIRE, nowNanos, wanted, margin.addTo(request.holdMillis()), 0);
            case ACCEPTING ->
                new Message(Verb.ACQUIRE, nowNanos, wanted, margin.addTo(request.holdMillis()), request.keepMillis());
            case HELD, LOST -> {
                boolean isExtended =
                        wantedNanos != null && endNanos != NO_EXPIRY && endNanos - margin.nanos() - wantedNanos >= 0;
                long extensionMillis = isExtended ? 0 : millisUntil(wantedNanos, nowNanos);
                // A keep time extends the hold time too, but the server would add no margin.
                long holdMillis = extensionMillis == 0 && margin.millis() == 0
                        ? 0
                        : margin.addTo(Math.max(extensionMillis, keepMillis));
                yield new Message(Verb.UPDATE, nowNanos, wanted, holdMillis, keepMillis);
            }
            // Send an unconfirmed keep time before the release. Otherwise the server would grant the lock to
            // the next client immediately.
            case KEEPING, RELEASING ->
                new Message(keepMillis > 0 ? Verb.UPDATE : Verb.RELEASE, nowNanos, wanted, 0, keepMillis);
            case REFUSED, FAILED, DISCONNECTED, ENDED -> null;
        };
    }

    /** Returns the milliseconds until the given time, or 0 if it has passed or is null. */
    private static long millisUntil(@Nullable Long endNanos, long nowNanos) {
        return endNanos == null ? 0 : Times.millis(Duration.ofNanos(endNanos - nowNanos));
    }

    /**
     * Applies a server message, which is either the reply to the oldest unanswered message or an unsolicited
     * notification.
     */
    Set<Effect> onAnswer(LockAnswer received, LeaseReplyAttributes attributes) {
        Message asked = received.step() == LockAnswer.FIRST ? unanswered.poll() : null;
        LeaseAnswer kind = LeaseAnswer.of(received, attributes);
        Set<Effect> effects = EnumSet.noneOf(Effect.class);
        State before = state;
        isReleaseConfirmed |= asked != null && asked.verb == Verb.RELEASE && received.rc() == ReturnCode.OK.code();
        state = switch (before) {
            case SENT, QUEUED, ACCEPTING -> whileOpen(kind, asked, effects);
            case HELD, LOST -> whileGranted(kind, asked, effects);
            case KEEPING, RELEASING -> whileReleasing(kind, asked, effects);
            case REFUSED, FAILED, DISCONNECTED, ENDED -> before;
        };
        if (before.isOpen() && (state != before || kind == LeaseAnswer.WAITING)) {
            answer = received;
        }
        if (state.isGranted() && kind == LeaseAnswer.HELD && asked != null && attributes.leftMillis() > 0) {
            // Count the remaining time from when the client sent its message, so that the lock expires in this client
            // before it expires at the server.
            long end = asked.nanos + Times.nanosOfMillis(attributes.leftMillis());
            endNanos = endNanos == NO_EXPIRY ? end : Math.max(endNanos, end);
        }
        return effects;
    }

    /**
     * Returns the next state of a request that is not decided yet.
     *
     * @param asked the message that the answer replies to, or null for a notification
     */
    private State whileOpen(LeaseAnswer kind, @Nullable Message asked, Set<Effect> effects) {
        return switch (kind) {
            case HELD -> onGrant(asked, effects);
            case WAITING -> {
                wasQueued = true;
                effects.add(Effect.QUEUED);
                yield State.QUEUED;
            }
            case PART_LOST, PART_REFUSED -> {
                if (asked == null && !unanswered.isEmpty()) {
                    // This is a notification, and a reply is still outstanding. Wait for that reply, because it shows
                    // whether the request was refused or was granted and then lost.
                    yield state;
                }
                // If the request was granted and then lost a lock, the server still holds its other locks, so release
                // them.
                yield kind == LeaseAnswer.PART_LOST ? sending(State.RELEASING, effects) : State.REFUSED;
            }
            case RETIRED -> State.DISCONNECTED;
            case RELEASED -> request.mayWait() && state != State.ACCEPTING ? State.DISCONNECTED : State.REFUSED;
            case BAD_VALUE -> state == State.ACCEPTING ? sending(State.RELEASING, effects) : State.REFUSED;
            case OTHER_REQUEST, ENDED -> State.REFUSED;
        };
    }

    private State onGrant(@Nullable Message asked, Set<Effect> effects) {
        if (request.keepMillis() > 0 && (asked == null || asked.keepMillis == 0)) {
            return state == State.ACCEPTING ? state : sending(State.ACCEPTING, effects);
        }
        // A notification does not say when the lock expires. If it has a hold time, ask again to find out.
        return asked == null && request.holdMillis() > 0 ? sending(state, effects) : State.HELD;
    }

    private State whileGranted(LeaseAnswer kind, @Nullable Message asked, Set<Effect> effects) {
        return switch (kind) {
            case HELD -> {
                confirm(asked, effects);
                yield state;
            }
            // A WAITING reply to the original lock request is only out of date, so ignore it. Any other WAITING answer
            // means that the server has forgotten the grant, so the lock is lost.
            case WAITING ->
                asked != null && asked.verb == Verb.ACQUIRE
                        ? state
                        : losing(sending(State.RELEASING, effects), effects);
            case BAD_VALUE -> {
                forgetTimes(effects);
                yield state;
            }
            case OTHER_REQUEST -> refuseMode(asked, effects) ? state : losing(State.ENDED, effects);
            case PART_LOST, PART_REFUSED -> losing(State.LOST, effects);
            case RETIRED, RELEASED, ENDED -> losing(State.ENDED, effects);
        };
    }

    private State whileReleasing(LeaseAnswer kind, @Nullable Message asked, Set<Effect> effects) {
        if (asked == null) {
            return state;
        }
        return switch (kind) {
            case HELD -> {
                confirm(asked, effects);
                yield state == State.KEEPING && keptUntilNanos == null ? sending(State.RELEASING, effects) : state;
            }
            case WAITING -> state;
            case OTHER_REQUEST -> refuseMode(asked, effects) ? state : afterUnconfirmedMessage(asked, effects);
            case BAD_VALUE -> {
                forgetTimes(effects);
                yield afterUnconfirmedMessage(asked, effects);
            }
            case PART_LOST, PART_REFUSED -> afterUnconfirmedMessage(asked, effects);
            case RETIRED, RELEASED, ENDED -> State.ENDED;
        };
    }

    /**
     * Returns the next state after the server has replied to {@code asked} without confirming it. If {@code asked} was
     * the release, the request is finished. Otherwise the release still has to be sent.
     */
    private State afterUnconfirmedMessage(Message asked, Set<Effect> effects) {
        if (asked.verb == Verb.RELEASE) {
            return State.ENDED;
        } else if (state == State.KEEPING) {
            keptUntilNanos = null;
            return sending(State.RELEASING, effects);
        }
        return state;
    }

    private static State sending(State next, Set<Effect> effects) {
        effects.add(Effect.SEND);
        return next;
    }

    private State losing(State next, Set<Effect> effects) {
        if (state == State.HELD) {
            effects.add(Effect.LOST);
        }
        return next;
    }

    /** Records that the server has accepted the lock modes and hold times in a message. */
    @SuppressWarnings("ReferenceEquality") // each downgrade creates a new LockRequest instance
    private void confirm(@Nullable Message asked, Set<Effect> effects) {
        if (asked == null) {
            return;
        }
        if (asked.request != confirmed && asked.request == wanted) {
            effects.add(Effect.MODE_CONFIRMED);
        }
        confirmed = asked.request;
        if (timeAskedNanos != null && asked.nanos - timeAskedNanos >= 0) {
            isKeepConfirmed = true;
            keptUntilNanos = null;
            effects.add(Effect.TIME_CONFIRMED);
        }
    }

    /**
     * If the rejected message was a downgrade, reverts to the modes that a server last confirmed and returns true. A
     * server reports a refused downgrade as {@link LeaseAnswer#OTHER_REQUEST}.
     */
    @SuppressWarnings("ReferenceEquality") // each downgrade creates a new LockRequest instance
    private boolean refuseMode(@Nullable Message asked, Set<Effect> effects) {
        if (asked == null || asked.request == confirmed) {
            return false;
        }
        wanted = confirmed;
        effects.add(Effect.MODE_REFUSED);
        // Send again, because the refused message may also have carried new hold times.
        effects.add(Effect.SEND);
        return true;
    }

    /**
     * Discards the hold times that the server refused. Otherwise they would be resent forever, and the release would
     * never be sent.
     */
    private void forgetTimes(Set<Effect> effects) {
        wantedNanos = null;
        keptUntilNanos = null;
        effects.add(Effect.TIME_REFUSED);
    }

    /**
     * Handles a disconnect by discarding the messages that still await replies. Returns whether the initial lock
     * request was one of them.
     */
    boolean onDisconnected() {
        boolean wasUnanswered = state == State.SENT && !unanswered.isEmpty();
        unanswered.clear();
        return wasUnanswered;
    }

    /** Whether a message on the current connection has not been answered yet. */
    boolean awaitsReply() {
        return !unanswered.isEmpty();
    }

    /** Fails a request that is still pending. Returns false if it was already granted or refused. */
    boolean fail() {
        boolean isOpen = state.isOpen() && state != State.ACCEPTING;
        state = isOpen ? State.FAILED : state;
        return isOpen;
    }

    /** Handles the loss of the lease. Returns whether the lock was held, so that its holder must be notified. */
    boolean onLeaseLost() {
        boolean isLost = state == State.HELD;
        if (state == State.ACCEPTING) {
            // The keep time may have started, so a retry could find the lock busy although no job has run.
            state = State.FAILED;
        } else if (!state.isTerminal()) {
            state = state.isOpen() ? State.DISCONNECTED : State.ENDED;
        }
        return isLost;
    }

    /**
     * Loses the lock if its maximum hold time has passed, and releases it if the margin has passed too. The client must
     * send a release, because the server may have extended the lock without its reply having arrived yet. Returns
     * whether the state has changed.
     */
    boolean onTime(long nowNanos) {
        if (endNanos() == NO_EXPIRY || nowNanos - endNanos() < 0) {
            return false;
        } else if (nowNanos - endNanos >= 0) {
            return release();
        }
        state = State.LOST;
        wantedNanos = null;
        return true;
    }

    /** Returns when {@link #onTime} has work. */
    long endNanos() {
        if (!state.isGranted() || endNanos == NO_EXPIRY) {
            return NO_EXPIRY;
        }
        return state == State.HELD ? endNanos - margin.nanos() : endNanos;
    }

    /**
     * Discards the lock's expiry time. Returns whether the caller must send the next message to get the expiry time
     * from the server again.
     */
    boolean forgetExpiry() {
        endNanos = NO_EXPIRY;
        return state.isGranted() && request.holdMillis() > 0;
    }

    /** Releases the lock or withdraws the request. Returns whether the caller must send the next message. */
    boolean release() {
        if (!state.isOpen() && !state.isGranted()) {
            return false;
        }
        state = keptUntilNanos == null ? State.RELEASING : State.KEEPING;
        return true;
    }

    void extend(Duration time, long nowNanos) {
        wantedNanos = later(wantedNanos, time, nowNanos);
    }

    /** Whether a server has stored what the release records: the keep time and, if it commits, the sequence value. */
    boolean isRecorded(boolean commits) {
        return isReleaseConfirmed || (isKeepConfirmed && !commits);
    }

    void keepFor(Duration time, long nowNanos) {
        isKeepConfirmed = false;
        keptUntilNanos = later(keptUntilNanos, time, nowNanos);
        state = state == State.RELEASING ? State.KEEPING : state;
    }

    void downgrade(Set<ResourceName> names, LockMode mode) {
        wanted = Internals.withMode(wanted, names, mode);
    }

    /**
     * Records that the application has asked for a longer hold time. Returns {@code knownNanos} or the moment
     * {@code time} from now, whichever is later.
     */
    private long later(@Nullable Long knownNanos, Duration time, long nowNanos) {
        timeAskedNanos = nowNanos;
        long endOfTime = nowNanos + Times.nanos(time);
        return knownNanos == null ? endOfTime : Math.max(endOfTime, knownNanos);
    }
}
