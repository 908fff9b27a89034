package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.connection.ServerCalls.Attempts;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.SessionTimeout;
import io.flomd.client.transport.AsyncThreads;
import io.flomd.client.transport.ChangeSignal;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Resumes the connections that a stopping server has suspended with a promise. Each gets a thread, which looks for a
 * server until the promise can no longer be trusted. A connection that the application has closed meanwhile is resumed
 * too, so that its locks become free. Thread-safe.
 */
public final class Resumptions {
    private final ClientSettings settings;
    /** These calls are not the client's own, because they continue while it closes. */
    private final ServerCalls calls;

    private final ChangeSignal changes = new ChangeSignal();
    private final AtomicInteger running = new AtomicInteger();
    /** Numbers the attempts, so that a late one cannot take a session from a newer one. */
    private final AtomicLong lastAttempt = new AtomicLong();

    Resumptions(ServerCalls calls) {
        this.settings = calls.settings;
        this.calls = calls;
    }

    /** Announces a call of {@link #start}, so that a client that closes in between waits for it. */
    void expect() {
        running.incrementAndGet();
    }

    void start(Connection suspended) {
        AsyncThreads.run(() -> {
            try {
                resume(suspended);
            } finally {
                running.decrementAndGet();
                changes.announce();
            }
        });
    }

    private void resume(Connection suspended) {
        long now = System.nanoTime();
        Patience patience = suspended.inSession(session -> session.resumePatience(settings, now));
        try {
            calls.run(
                    new Call(now, false, null, null, null),
                    patience,
                    (carrier, attempts) -> attempt(suspended, carrier, attempts) ? carrier : null);
        } catch (RuntimeException | InterruptedException e) {
            suspended.onNoServer();
        }
    }

    /** Returns whether the session is resumed or known to be lost. */
    private boolean attempt(Connection suspended, Connection carrier, Attempts attempts) throws InterruptedException {
        FlomMessage.LockRequest message =
                suspended.inSession(session -> session.resumeRequest(settings, lastAttempt.incrementAndGet()));
        if (message == null) {
            carrier.close();
            return true;
        }
        // The reader thread hands the connection over, so that the session misses no later message.
        CompletableFuture<@Nullable FlomException> outcome = new CompletableFuture<>();
        carrier.enableHeartbeats(this);
        carrier.onEnd(end -> outcome.complete(end.asFailure(settings, carrier, end.detail())));
        carrier.query(carrier.announcing(message), answer -> outcome.complete(onAnswer(suspended, carrier, answer)));
        long limitNanos = Math.min(attempts.answerNanos(carrier), SessionTimeout.OF_CONNECTION.heartbeatNanos());
        Future<?> timer = AsyncThreads.runAfter(limitNanos, carrier::close);
        FlomException failure = outcome.join();
        timer.cancel(false);
        if (failure != null) {
            carrier.close();
            attempts.onFailure(carrier, failure);
            return false;
        }
        attempts.onAnswer(carrier);
        if (suspended.isOver()) {
            carrier.closeAfterHandover(settings.nodeTimeout());
        }
        return true;
    }

    /** Returns why another attempt is needed, or null if none is. */
    private @Nullable FlomException onAnswer(Connection suspended, Connection carrier, LockAnswer answer) {
        try {
            PeerIdCheck.verify(settings, carrier, answer.peerId());
        } catch (FlomException impostor) {
            return impostor;
        }
        return suspended.onResumeAnswer(carrier, answer);
    }

    /**
     * Waits until all connections are resumed or lost.
     *
     * @param deadlineNanos null to wait for as long as their promises hold
     */
    public void await(@Nullable Long deadlineNanos) {
        if (running.get() > 0) {
            changes.awaitUninterruptibly(() -> running.get() == 0, deadlineNanos);
        }
    }

    /** Gives up all promises, now and later. */
    public void close() {
        calls.close();
    }
}
