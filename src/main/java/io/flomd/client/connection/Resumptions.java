package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.connection.ServerCalls.Attempts;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.Home;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.ReleaseWait;
import io.flomd.client.failover.SessionTimeout;
import io.flomd.client.transport.AsyncThreads;
import io.flomd.client.transport.ChangeSignal;
import io.flomd.client.transport.Times;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Resumes the connections that a stopping server has suspended with a promise. Each gets a thread, which looks for a
 * server for as long as its {@link ConnectionSession} needs one, either to keep its locks or to release them.
 * Thread-safe.
 */
public final class Resumptions {
    final ClientSettings settings;
    /** These calls are not the client's own, because they continue while it closes. */
    private final ServerCalls calls;

    private final ChangeSignal changes = new ChangeSignal();
    private final ReleaseWait releaseWait;
    /** Has one entry for each thread that works for a connection. */
    private final Queue<Connection> running = new ConcurrentLinkedQueue<>();
    /** Held during a report, so that the process does not exit in the middle of it. */
    private final ReentrantLock reporting = new ReentrantLock();
    /** Numbers the attempts, so that a late one cannot take a session from a newer one. */
    private final AtomicLong lastAttempt = new AtomicLong();

    private volatile boolean isClosed;

    Resumptions(ServerCalls calls, ReleaseWait releaseWait) {
        this.releaseWait = releaseWait;
        this.settings = calls.settings;
        this.calls = calls;
    }

    /** Announces a call of {@link #start}, so that a client that closes in between waits for it. */
    void expect(Connection connection) {
        running.add(connection);
    }

    void start(Connection suspended) {
        runFor(suspended, () -> resume(suspended));
    }

    /** Closes a connection whose server is slow to confirm its releases, because a promise may be on its way. */
    void closeLater(Connection closing, long sinceNanos) {
        expect(closing);
        runFor(closing, () -> {
            try {
                closing.awaitEnd(Duration.ofNanos(releaseWait.untilNanos(sinceNanos) - System.nanoTime()));
                if (!closing.isSuspended()) {
                    report(List.of(closing));
                }
            } finally {
                closing.close();
            }
        });
    }

    private void runFor(Connection connection, Runnable work) {
        AsyncThreads.run(() -> {
            try {
                work.run();
            } finally {
                running.remove(connection);
                changes.announce();
            }
        });
    }

    private void resume(Connection suspended) {
        long now = System.nanoTime();
        Patience patience = suspended.inSession(session -> session.resumePatience(settings, now));
        try {
            calls.run(new Call(now, false, null, null, null), patience, new Return(suspended));
        } catch (FlomException promiseHasRunOut) {
            suspended.onNoServer();
            suspended.searchIfNeeded();
        } catch (RuntimeException | InterruptedException clientIsClosed) {
            suspended.onNoServer();
            report(List.of(suspended));
        }
    }

    /** The search of one suspended session for its server. */
    private final class Return implements ServerCalls.Exchange<Connection> {
        private final Connection suspended;

        Return(Connection suspended) {
            this.suspended = suspended;
        }

        /** After the promise, any server may end the search, which would otherwise outlive a table that is gone. */
        @Override
        public @Nullable Home home() {
            long now = System.nanoTime();
            return suspended.inSession(session -> session.promisedNanos(now)) > 0 ? suspended.home : null;
        }

        @Override
        public @Nullable Connection attempt(Connection carrier, Attempts attempts) throws InterruptedException {
            return Resumptions.this.attempt(suspended, carrier, attempts) ? carrier : null;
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
        suspended.home = carrier.home;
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

    /** Waits until all releases are delivered, for as long as the {@link ReleaseWait} allows. */
    public void await(long closedNanos) {
        while (!isSettled()) {
            long now = System.nanoTime();
            long promisedNanos = 0;
            for (Connection connection : running) {
                promisedNanos = Math.max(promisedNanos, connection.inSession(session -> session.promisedNanos(now)));
            }
            long stayNanos = Times.earlier(now + promisedNanos, releaseWait.promisedUntilNanos(closedNanos)) - now;
            long leftNanos = Math.max(releaseWait.untilNanos(closedNanos) - now, stayNanos);
            if (leftNanos <= 0) {
                return;
            }
            changes.awaitUninterruptibly(this::isSettled, now + leftNanos);
        }
    }

    private boolean isSettled() {
        return isClosed || running.isEmpty();
    }

    /** Carries out {@link ReleaseWait#onSignal}. */
    @SuppressWarnings("FutureReturnValueIgnored") // the close is never cancelled
    public void onSignal() {
        AsyncThreads.runAfter(releaseWait.leaveByNanos() - System.nanoTime(), this::close);
    }

    /** Gives up all promises and releases, now and later. */
    public void close() {
        try {
            report(running);
        } finally {
            calls.close();
            isClosed = true;
            changes.announce();
        }
    }

    private void report(Collection<Connection> connections) {
        reporting.lock();
        try {
            List<String> names = new ArrayList<>();
            for (Connection connection : connections) {
                names.addAll(connection.inSession(ConnectionSession::claimUnconfirmed));
            }
            calls.reportUnconfirmed(names);
        } finally {
            reporting.unlock();
        }
    }
}
