package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * State machine of one request of a lease: decides whether the client holds the lock, and what it sends next.
 *
 * <p>Has no clock, threads or sockets. Times are those of {@link System#nanoTime()}. Not thread-safe.
 */
final class LeaseLockMachine {
    /** End of a lock that has no known one. */
    static final long NO_END = Long.MAX_VALUE;

    enum State {
        /** The request was sent, or will be on the next connection. */
        SENT,
        QUEUED,
        HELD,
        /** A compound request has lost a lock. The server keeps the others until the holder releases them. */
        LOST,
        /** The holder has released the lock, but a server must first confirm its keep time. */
        KEEPING,
        /** The client has released the lock or withdrawn the request, but no server has confirmed that. */
        RELEASING,
        REFUSED,
        /** No server accepted the request in time. */
        FAILED,
        /** The lease or server ended before the decision. The client may repeat the request elsewhere. */
        DISCONNECTED,
        /** The lock was lost completely, or a server has confirmed its release. */
        ENDED;

        /** Whether the request waits for its decision. */
        boolean isOpen() {
            return this == SENT || this == QUEUED;
        }

        /** Whether a server has locks that the holder has not released. */
        boolean isGranted() {
            return this == HELD || this == LOST;
        }

        boolean isReleasing() {
            return this == KEEPING || this == RELEASING;
        }

        /** Whether the client has nothing more to send about the request. */
        boolean isLast() {
            return !isOpen() && !isGranted() && !isReleasing();
        }
    }

    /** What the caller must do after an answer. */
    enum Effect {
        /** Send the {@linkplain #nextMessage next message}. */
        SEND,
        /** A server has the request in its queue. */
        QUEUED,
        /** Notify the holder of the loss. */
        LOST,
        TIME_AGREED,
        TIME_REFUSED,
        MODE_AGREED,
        MODE_REFUSED
    }

    enum Verb {
        /** Asks for the lock. */
        ACQUIRE,
        /** Asks for the state of a granted lock, and changes its modes and times. */
        UPDATE,
        RELEASE
    }

    /**
     * A message to a server.
     *
     * @param nanos when it is sent
     * @param request the request with the modes that the client wants
     */
    record Message(Verb verb, long nanos, LockRequest request, long holdMillis, long keepMillis) {}

    private final LockRequest request;
    /** Messages on the current connection that await their replies, oldest first. */
    private final Queue<Message> unanswered = new ArrayDeque<>(2);

    private State state = State.SENT;
    private boolean wasQueued;
    private @Nullable LockAnswer answer;

    /** The request with the modes that the client wants now. */
    private LockRequest wanted;
    /** The request with the modes that a server has confirmed. */
    private LockRequest confirmed;

    /** End of the hold time. */
    private long endNanos = NO_END;
    /** Requested end of the lock; null if it was never extended. */
    private @Nullable Long wantedNanos;
    /** Requested end of the keep time; null if there is none, or a server has confirmed it. */
    private @Nullable Long keptUntilNanos;
    /** When the client last asked for a longer hold or keep time; null if it never has. */
    private @Nullable Long timeAskedNanos;

    LeaseLockMachine(LockRequest request) {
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

    /** Like {@link #nextMessage}, but expects no reply. */
    @Nullable
    Message peekMessage(long nowNanos) {
        long keepMillis = millisUntil(keptUntilNanos, nowNanos);
        return switch (state) {
            // The request names its keep time, because a later message may not arrive before the job has run.
            case SENT, QUEUED ->
                new Message(Verb.ACQUIRE, nowNanos, wanted, request.holdMillis(), request.keepMillis());
            case HELD, LOST -> {
                boolean isExtended = wantedNanos != null && endNanos != NO_END && endNanos - wantedNanos >= 0;
                long extensionMillis = isExtended ? 0 : millisUntil(wantedNanos, nowNanos);
                long holdMillis = extensionMillis == 0 ? 0 : Math.max(extensionMillis, keepMillis);
                yield new Message(Verb.UPDATE, nowNanos, wanted, holdMillis, keepMillis);
            }
            // A server that does not know the keep time would grant the lock to the next client.
            case KEEPING, RELEASING ->
                new Message(keepMillis > 0 ? Verb.UPDATE : Verb.RELEASE, nowNanos, wanted, 0, keepMillis);
            case REFUSED, FAILED, DISCONNECTED, ENDED -> null;
        };
    }

    /** Returns 0 if the time is over, or there is none. */
    private static long millisUntil(@Nullable Long endNanos, long nowNanos) {
        return endNanos == null ? 0 : Times.millis(Duration.ofNanos(endNanos - nowNanos));
    }

    /** Applies the reply to the oldest unanswered message, or a notification that the server sends by itself. */
    Set<Effect> onAnswer(LockAnswer received, LeaseReplyAttributes attributes) {
        Message asked = received.step() == LockAnswer.FIRST ? unanswered.poll() : null;
        LeaseAnswer kind = LeaseAnswer.of(received, attributes, request.isCompound());
        Set<Effect> effects = EnumSet.noneOf(Effect.class);
        State before = state;
        state = switch (before) {
            case SENT, QUEUED -> whileOpen(kind, asked, effects);
            case HELD, LOST -> whileGranted(kind, asked, effects);
            case KEEPING, RELEASING -> whileReleasing(kind, asked, effects);
            case REFUSED, FAILED, DISCONNECTED, ENDED -> before;
        };
        if (before.isOpen() && (state != before || kind == LeaseAnswer.WAITING)) {
            answer = received;
        }
        if (state.isGranted() && kind == LeaseAnswer.HELD && asked != null && attributes.leftMillis() > 0) {
            // Counted from the question, so that the lock ends here before it ends at the server.
            long end = asked.nanos + Times.nanosOfMillis(attributes.leftMillis());
            endNanos = endNanos == NO_END ? end : Math.max(endNanos, end);
        }
        return effects;
    }

    /** @param asked the message that the answer replies to; null for a notification */
    private State whileOpen(LeaseAnswer kind, @Nullable Message asked, Set<Effect> effects) {
        return switch (kind) {
            // Only a reply tells how long the lock has been held, and so when it ends.
            case HELD -> asked == null && request.holdMillis() > 0 ? sending(state, effects) : State.HELD;
            case WAITING -> {
                wasQueued = true;
                effects.add(Effect.QUEUED);
                yield State.QUEUED;
            }
            case PART_LOST, PART_REFUSED -> {
                if (asked == null && !unanswered.isEmpty()) {
                    // Only the reply that follows tells a refusal from the loss of a granted lock.
                    yield state;
                }
                // A lock that was granted and lost before this client learnt of either needs a release.
                yield kind == LeaseAnswer.PART_LOST ? sending(State.RELEASING, effects) : State.REFUSED;
            }
            case RETIRED -> State.DISCONNECTED;
            case BAD_VALUE, OTHER_REQUEST, ENDED -> State.REFUSED;
        };
    }

    private State whileGranted(LeaseAnswer kind, @Nullable Message asked, Set<Effect> effects) {
        return switch (kind) {
            case HELD -> {
                confirm(asked, effects);
                yield state;
            }
            // The reply to a message from before the grant may be out of date. Any other means that the grant is gone.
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
            case RETIRED, ENDED -> losing(State.ENDED, effects);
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
            case OTHER_REQUEST -> refuseMode(asked, effects) ? state : afterFutileMessage(asked, effects);
            case BAD_VALUE -> {
                forgetTimes(effects);
                yield afterFutileMessage(asked, effects);
            }
            case PART_LOST, PART_REFUSED -> afterFutileMessage(asked, effects);
            case RETIRED, ENDED -> State.ENDED;
        };
    }

    /** Handles a reply after which the server may still have locks, unless the message was the release itself. */
    private State afterFutileMessage(Message asked, Set<Effect> effects) {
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

    /** Records that the server has accepted the modes and times of a message. */
    @SuppressWarnings("ReferenceEquality") // each downgrade makes a new request
    private void confirm(@Nullable Message asked, Set<Effect> effects) {
        if (asked == null) {
            return;
        }
        if (asked.request != confirmed && asked.request == wanted) {
            effects.add(Effect.MODE_AGREED);
        }
        confirmed = asked.request;
        if (timeAskedNanos != null && asked.nanos - timeAskedNanos >= 0) {
            keptUntilNanos = null;
            effects.add(Effect.TIME_AGREED);
        }
    }

    /**
     * Returns to the confirmed modes if the message was a downgrade, which a server that refuses it takes for another
     * request. Returns false for any other message.
     */
    @SuppressWarnings("ReferenceEquality") // each downgrade makes a new request
    private boolean refuseMode(@Nullable Message asked, Set<Effect> effects) {
        if (asked == null || asked.request == confirmed) {
            return false;
        }
        wanted = confirmed;
        effects.add(Effect.MODE_REFUSED);
        // The refused message may have had new times, too.
        effects.add(Effect.SEND);
        return true;
    }

    /** Forgets the refused times. The server would refuse them again, and never receive the release. */
    private void forgetTimes(Set<Effect> effects) {
        wantedNanos = null;
        keptUntilNanos = null;
        effects.add(Effect.TIME_REFUSED);
    }

    /** Forgets the messages that will get no reply. Returns whether the first answer to the request was among them. */
    boolean onDisconnected() {
        boolean isSendingLost = state == State.SENT && !unanswered.isEmpty();
        unanswered.clear();
        return isSendingLost;
    }

    /** Whether the request has awaited its first answer since before this time. */
    boolean isUnansweredSince(long momentNanos) {
        Message oldest = unanswered.peek();
        return state == State.SENT && oldest != null && oldest.nanos - momentNanos < 0;
    }

    /** Gives up a request that waits for its decision. Returns false if it was decided before. */
    boolean fail() {
        boolean isOpen = state.isOpen();
        state = isOpen ? State.FAILED : state;
        return isOpen;
    }

    /** Returns whether the holder loses its lock. */
    boolean onLeaseOver() {
        boolean isLost = state == State.HELD;
        if (!state.isLast()) {
            state = state.isOpen() ? State.DISCONNECTED : State.ENDED;
        }
        return isLost;
    }

    /**
     * Releases the lock if its hold time is over, because a server may have extended it and not replied yet. Returns
     * whether the caller must send the next message.
     */
    boolean onTime(long nowNanos) {
        return endNanos() != NO_END && nowNanos - endNanos >= 0 && release();
    }

    long endNanos() {
        return state.isGranted() ? endNanos : NO_END;
    }

    /** Forgets when the lock ends. Returns whether the caller must send the next message to learn it again. */
    boolean forgetEnd() {
        endNanos = NO_END;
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

    void keepFor(Duration time, long nowNanos) {
        keptUntilNanos = later(keptUntilNanos, time, nowNanos);
        state = state == State.RELEASING ? State.KEEPING : state;
    }

    void downgrade(Set<ResourceName> names, LockMode mode) {
        wanted = wanted.withMode(names, mode);
    }

    /** Returns the end of this time from now, or the known end if that is later. */
    private long later(@Nullable Long knownNanos, Duration time, long nowNanos) {
        timeAskedNanos = nowNanos;
        long endOfTime = nowNanos + Times.nanos(time);
        return knownNanos == null ? endOfTime : Math.max(endOfTime, knownNanos);
    }
}
