package io.flomd.client.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.Failover;
import io.flomd.client.failover.Failover.Round;
import io.flomd.client.failover.Home;
import io.flomd.client.failover.OutageLimit;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.Refusals;
import io.flomd.client.failover.ReleaseWait;
import io.flomd.client.transport.ChangeSignal;
import io.flomd.client.transport.Times;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the decisions of the {@link Failover} on the caller's thread: it opens connections, pauses and reads the
 * clock. This is the only retry loop of calls that do not belong to a lease. Thread-safe.
 */
public final class ServerCalls {
    /** What a call does with a connection. */
    interface Exchange<T> {
        /** Returns an open connection to try before a new one, or null. */
        default @Nullable Connection reuse() {
            return null;
        }

        /** Returns the only lock table to which a new connection may lead, or null for any that the settings allow. */
        default @Nullable Home home() {
            return null;
        }

        /**
         * Makes one attempt. A failure that another attempt may overcome is reported to {@code attempts}.
         *
         * @return the result, or null for another attempt
         */
        @Nullable
        T attempt(Connection connection, Attempts attempts) throws InterruptedException;
    }

    /** Shortens a pause by up to a half. */
    private static final class Jitter implements LongUnaryOperator {
        @Override
        public long applyAsLong(long nanos) {
            return ThreadLocalRandom.current().nextLong(nanos / 2, nanos + 1);
        }
    }

    public final ClientSettings settings;
    public final Failover failover;
    public final OutageLimit outageLimit;
    public final Connector connector;
    private final ClientObserver observer;
    private final ChangeSignal changes = new ChangeSignal();
    private final AtomicBoolean isOutageReported = new AtomicBoolean();

    @GuardedBy("this")
    private final Set<ConnectAttempt> connecting = new LinkedHashSet<>();

    private volatile boolean closed;

    public ServerCalls(ClientSettings settings, ClientObserver observer) {
        this.settings = settings;
        this.observer = observer;
        this.failover = new Failover(settings, new Jitter());
        this.outageLimit = new OutageLimit(settings);
        this.connector = new Connector(settings, observer, failover.order);
    }

    /**
     * Makes attempts until one has a result.
     *
     * @throws FlomException if the patience runs out
     * @throws IllegalStateException if the client is closed
     */
    <T> T run(Call call, Patience patience, Exchange<T> exchange) throws InterruptedException {
        Attempts attempts = new Attempts(call, patience);
        while (true) {
            Connection connection = exchange.reuse();
            connection = connection == null ? attempts.connect(exchange.home()) : connection;
            T result = connection == null ? null : exchange.attempt(connection, attempts);
            if (result != null) {
                return result;
            }
        }
    }

    /** Opens a connection that the caller must close. */
    public Connection open(Call call) throws InterruptedException {
        return run(
                call, call.patience(settings, Duration.ofNanos(Times.MAX_NANOS)), (connection, attempts) -> connection);
    }

    /** Asks a question on a connection of its own. */
    public <T> T ask(Call call, Function<LeaseRpc, T> question) throws InterruptedException {
        return run(call, call.patience(settings, settings.answerTimeout()), (connection, attempts) -> {
            T answer;
            try {
                answer = question.apply(
                        new LeaseRpc(settings, connection, Duration.ofNanos(attempts.answerNanos(connection))));
            } catch (FlomException e) {
                connection.close();
                attempts.onFailure(connection, e);
                return null;
            }
            connection.closeGracefully(settings.closeTimeout());
            attempts.onAnswer(connection);
            return answer;
        });
    }

    /** Tells the observer if an outage has begun or ended. */
    public void reportAvailability() {
        outageLimit.update(failover, System.nanoTime());
        Failover.Availability now = failover.availability();
        if (isOutageReported.get() == now.isServed()
                && isOutageReported.compareAndSet(now.isServed(), !now.isServed())) {
            if (now.isServed()) {
                observer.onServerBack(now.detail());
            } else {
                observer.onServersAway(now.detail());
            }
        }
    }

    /** Passes the first {@linkplain Patience#describeWait description} of each outage to the observer. */
    public void reportWait(@Nullable String description) {
        if (description != null && failover.claimNotice()) {
            observer.onWaitingForServer(description);
        }
    }

    /** Tells the observer of the locks whose releases the client no longer tries to deliver. */
    public void reportUnconfirmed(List<String> names) {
        if (!names.isEmpty()) {
            observer.onUnconfirmedRelease(ReleaseWait.describe(names));
        }
    }

    /** Returns the number of connections that are being opened. Used by leak tests. */
    synchronized int pendingCount() {
        return connecting.size();
    }

    /** Waits between two calls, and throws an {@link IllegalStateException} as soon as the client is closed. */
    public void pause(long millis) throws InterruptedException {
        changes.await(() -> closed, System.nanoTime() + Times.nanosOfMillis(Math.max(0, millis)), true);
        requireOpen();
    }

    public void requireOpen() {
        if (closed) {
            throw Refusals.clientClosed();
        }
    }

    /** Aborts all calls that are connecting or pausing. */
    void close() {
        List<ConnectAttempt> unfinished;
        synchronized (this) {
            closed = true;
            unfinished = List.copyOf(connecting);
        }
        changes.announce();
        for (ConnectAttempt attempt : unfinished) {
            attempt.abandon();
        }
    }

    private synchronized ConnectAttempt begin(Failover.Attempt plan) {
        requireOpen();
        ConnectAttempt attempt = new ConnectAttempt(plan);
        connecting.add(attempt);
        return attempt;
    }

    private synchronized void forget(ConnectAttempt attempt) {
        connecting.remove(attempt);
    }

    /** The attempts of one call. A method that handles a failure returns when the next attempt is due, or throws. */
    final class Attempts {
        final Call call;
        final Patience patience;
        private final Failover.Search search = failover.searchForCall();

        private Attempts(Call call, Patience patience) {
            this.call = call;
            this.patience = patience;
        }

        long answerNanos(Connection connection) {
            return search.answerNanos(connection.addressCount(), patience.endNanos() - System.nanoTime());
        }

        void onAnswer(Connection connection) {
            search.onAnswer(connection.server());
            reportAvailability();
        }

        void onFailure(Connection connection, FlomException why) throws InterruptedException {
            patience.onQueueLost(why, System.nanoTime());
            Round round = search.onFailure(connection.server(), connection.addressCount(), why);
            if (round != null) {
                pauseAfter(round);
            } else if (patience.isReconnectOver(System.nanoTime())) {
                throw patience.failure(System.nanoTime());
            }
        }

        /** Handles a server that has been silent for the node timeout, while the attempt continues. */
        void onOverdue(Connection connection) {
            reportWait(patience.describeWait(Refusals.silence(connection.server()), System.nanoTime()));
        }

        /** Handles a failure for which the server is not to blame. */
        void repeat(FlomException why) throws InterruptedException {
            pauseAfter(search.repeat(why));
        }

        private @Nullable Connection connect(@Nullable Home home) throws InterruptedException {
            long now = System.nanoTime();
            long remaining = Math.max(patience.endNanos() - now, Failover.MIN_ATTEMPT_NANOS);
            ConnectAttempt attempt =
                    begin(search.nextAttempt(remaining, patience.searches()).returningTo(home));
            FlomException failure;
            try {
                attempt.start(connector);
                Connection connection = attempt.await(now + remaining, call.interruptible());
                if (connection != null) {
                    return connection;
                }
                requireOpen();
                failure = Objects.requireNonNullElse(patience.outage(), Refusals.notConnected(settings));
                // On a busy host, a very short wait can end before a healthy connection is made.
                if (now + remaining - call.startNanos() >= Failover.MIN_CONNECT_NANOS) {
                    patience.onUnreachable(failure);
                }
            } catch (FlomException e) {
                failure = e;
            } finally {
                forget(attempt);
            }
            pauseAfter(search.onUnreachable(failure));
            return null;
        }

        private void pauseAfter(Round round) throws InterruptedException {
            reportAvailability();
            long now = System.nanoTime();
            long pause = patience.onRound(round, now);
            if (outageLimit.isOlderThan(0, now)) {
                patience.onUnreachable(round.failure());
            }
            boolean mayRetry = pause >= 0
                    || (patience.searches() && FailureKind.of(round.failure()).isOutage());
            if (mayRetry && !patience.wasQueued()) {
                call.onOutage(round.failure());
            }
            if (pause < 0) {
                throw patience.failure(now);
            }
            reportWait(patience.describeWait(failover.outage(), now));
            changes.await(() -> closed, now + pause, call.interruptible());
            requireOpen();
        }
    }
}
