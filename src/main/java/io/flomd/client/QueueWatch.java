package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.OptionAttributes;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Asks flomd who holds the lock while a request waits, if the observer wants to know. Thread-safe. */
final class QueueWatch {
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    /** Time until the next check whether a server has queued the request. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

    private final LockRequest request;
    private final ClientObserver observer;
    private final BooleanSupplier isQueued;

    @GuardedBy("this")
    private @Nullable String holder;

    @GuardedBy("this")
    private int position;

    /** @param isQueued whether the request still waits */
    QueueWatch(LockRequest request, ClientObserver observer, BooleanSupplier isQueued) {
        this.request = request;
        this.observer = observer;
        this.isQueued = isQueued;
    }

    /**
     * Sends the question if the request waits.
     *
     * @param connection connection that the request waits on, or null
     * @param deadlineNanos null for none
     * @return when to call this again, or the deadline if that is earlier
     */
    @Nullable
    Long ask(@Nullable Connection connection, @Nullable Long deadlineNanos) {
        if (!observer.seesWaits()) {
            return deadlineNanos;
        }
        Duration pause = FIRST_PAUSE;
        if (connection != null && connection.isFlomd() && isQueued.getAsBoolean()) {
            connection.askAside(question(request), this::onAnswer);
            pause = INTERVAL;
        }
        long next = System.nanoTime() + Times.nanos(pause);
        return deadlineNanos != null && deadlineNanos - next < 0 ? deadlineNanos : (Long) next;
    }

    /** Returns a request for an invalid name, which flomd answers with the holder. */
    static FlomMessage.LockRequest question(LockRequest request) {
        String asked = "?" + request.resource().bytesAsText();
        OptionAttributes options = request.hasOptionsOfLocks()
                ? new OptionAttributes(
                        0, null, request.element(), null, 0, request.isCompound() ? request.compound(false) : null)
                : null;
        return new FlomMessage.LockRequest(
                null,
                asked,
                request.mode().code(),
                false,
                request.quantity(),
                false,
                0,
                false,
                null,
                null,
                null,
                null,
                options);
    }

    private void onAnswer(LockAnswer answer) {
        String now = answer.holder();
        // The answers come in order: after the grant, the holder is this client.
        if (now == null || !isQueued.getAsBoolean()) {
            return;
        }
        synchronized (this) {
            if (now.equals(holder) && answer.position() == position) {
                return;
            }
            holder = now;
            position = answer.position();
        }
        observer.onWaiting(request, now.isEmpty() ? null : EscapedText.plain(now), answer.position());
    }
}
