package io.flomd.client.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.ClientObserver;
import io.flomd.client.Internals;
import io.flomd.client.LockRequest;
import io.flomd.client.transport.Times;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.OptionAttributes;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides progress output for a waiting request. It periodically asks flomd for the lock's holder and the request's
 * queue position, and passes changes to {@link ClientObserver#onWaiting}. It has no thread of its own: the waiting
 * thread calls {@link #poll}. Thread-safe.
 */
public final class QueuePoller {
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    /** The shorter polling interval that applies until a server has queued the request. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

    private final LockRequest request;
    private final ClientObserver observer;
    private final BooleanSupplier isQueued;

    @GuardedBy("this")
    private @Nullable String holder;

    @GuardedBy("this")
    private int position;

    /**
     * Creates a poller for one request.
     *
     * @param isQueued tells whether the request is currently queued at a server
     */
    public QueuePoller(LockRequest request, ClientObserver observer, BooleanSupplier isQueued) {
        this.request = request;
        this.observer = observer;
        this.isQueued = isQueued;
    }

    /**
     * Queries the server if the request is queued and the observer wants progress events.
     *
     * @param connection the connection on which the request waits, or null if there is none
     * @param deadlineNanos the request's deadline, or null if it has none
     * @return when the caller should wake up next: the time of the next poll, or the deadline if that is earlier
     */
    public @Nullable Long poll(@Nullable Connection connection, @Nullable Long deadlineNanos) {
        if (!observer.seesWaits()) {
            return deadlineNanos;
        }
        Duration pause = FIRST_PAUSE;
        if (connection != null && connection.isFlomd() && isQueued.getAsBoolean()) {
            connection.query(holderQuery(request), this::onAnswer);
            pause = INTERVAL;
        }
        long next = System.nanoTime() + Times.nanos(pause);
        return deadlineNanos != null && deadlineNanos - next < 0 ? deadlineNanos : (Long) next;
    }

    /**
     * Builds the query for the holder: a lock request whose name has a "?" prefix. flomd refuses it as invalid, and
     * names the holder in its answer.
     */
    static FlomMessage.LockRequest holderQuery(LockRequest request) {
        String asked = "?" + request.resource().bytesAsText();
        OptionAttributes options = Internals.hasOptionsOfLocks(request)
                ? new OptionAttributes(
                        0,
                        null,
                        request.element(),
                        null,
                        0,
                        Internals.isCompound(request) ? Internals.compound(request, false) : null)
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
        // Ignore an answer that arrives after the grant, because it names this client as the holder.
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
