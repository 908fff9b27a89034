package io.flomd.client.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.ClientSettings;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.transport.Times;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that decides which server a client tries next, how long an attempt may take, and when to pause. The
 * {@link Patience} of each call decides when to give up.
 *
 * <p>A {@link Search} tries the addresses in rounds, in the {@link AddressOrder}. An address that fails is skipped for
 * the rest of the round, and a pause follows each round. A server that was silent is tried last in all searches of the
 * client, until it answers again. One address may be a load balancer, so the next round may reach another server.
 *
 * <p>The class has no clock, threads or sockets. All times are in nanoseconds. It is thread-safe, but a search is not.
 */
public final class Failover {
    /** Every attempt gets at least this long, so that a free lock is granted even with a very short timeout. */
    public static final long MIN_ATTEMPT_NANOS = 250_000_000;

    static final long FIRST_PAUSE_NANOS = 50_000_000;
    static final long MAX_PAUSE_NANOS = 1_000_000_000;

    /** A lease retries more often, because its time runs out meanwhile. */
    static final long MAX_LEASE_PAUSE_NANOS = 250_000_000;

    static final int MAX_SILENT_SERVERS = 64;

    /** TCP repeats an unanswered connection request after a second, so a shorter timeout only hurts slow networks. */
    public static final long MIN_CONNECT_NANOS = 1_000_000_000;

    /** An attempt that can be repeated uses at most this part of the remaining time. */
    private static final int SHARES = 4;

    private static final int MAX_DOUBLINGS = 10;

    public final AddressOrder order = new AddressOrder();
    public final ReleaseWait releaseWait;

    private final ClientSettings settings;
    private final LongUnaryOperator jitter;

    @GuardedBy("this")
    private final Set<String> silent = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean hasNotice;

    private volatile Availability availability = new Availability(true, "");
    private volatile @Nullable FlomException outage;
    /** Null until the application shuts down. */
    private volatile @Nullable BooleanSupplier waitsDuringShutdown;

    /**
     * Whether the client's most recent round has found a server.
     *
     * @param detail the server that has ended the outage, or the failure that has begun it
     */
    public record Availability(boolean isServed, String detail) {}

    /**
     * A round in which no server has served the client.
     *
     * @param hasOtherServers whether several addresses are known
     * @param isLast whether the application is shutting down, so that new work no longer waits for a server
     */
    public record Round(FlomException failure, boolean hasOtherServers, long pauseNanos, boolean isLast) {
        public Round(FlomException failure, boolean hasOtherServers, long pauseNanos) {
            this(failure, hasOtherServers, pauseNanos, false);
        }
    }

    /**
     * The instructions for opening one connection.
     *
     * @param skipped the servers that must not be used
     * @param lastResort the servers that are tried only if no other one is reachable
     * @param isRepeatable whether another attempt follows a failure
     * @param home the only lock table that discovery may find, or null if the connection is not for an existing session
     */
    public record Attempt(
            Set<String> skipped,
            Set<String> lastResort,
            long remainingNanos,
            boolean isRepeatable,
            @Nullable Home home) {
        public static final Attempt ANY = new Attempt(Set.of(), Set.of(), Times.MAX_NANOS, false, null);

        /** Returns the same instructions for a session with this home. */
        public Attempt returningTo(@Nullable Home sessionHome) {
            return new Attempt(skipped, lastResort, remainingNanos, isRepeatable, sessionHome);
        }

        /** Returns the connect timeout for one address, if this many addresses are left, including that one. */
        public long connectNanos(ClientSettings settings, int addressesLeft) {
            long limit = limitAmong(settings, addressesLeft);
            long share = Math.min(Times.nanos(settings.nodeTimeout()), remainingNanos / SHARES);
            return isRepeatable ? Math.min(limit, Math.max(share, MIN_CONNECT_NANOS)) : limit;
        }

        /** Returns the timeout for the TLS handshake. It is longer, because a busy server needs time for it. */
        public long handshakeNanos(ClientSettings settings, int addressesLeft) {
            long limit = limitAmong(settings, addressesLeft);
            return isRepeatable ? Math.min(limit, Math.max(remainingNanos / 2, MIN_CONNECT_NANOS)) : limit;
        }

        private long limitAmong(ClientSettings settings, int addresses) {
            long limit = Times.nanos(settings.connectTimeout());
            long share = Math.max(remainingNanos / addresses, MIN_ATTEMPT_NANOS);
            return addresses == 1 ? limit : Math.min(limit, Math.min(share, Times.nanos(settings.nodeTimeout())));
        }
    }

    /** Creates a failover whose pauses are the same in every run. */
    public Failover(ClientSettings settings) {
        this(settings, LongUnaryOperator.identity());
    }

    /**
     * Creates the failover of a client.
     *
     * @param jitter varies each pause, so that clients do not return to a server together
     */
    public Failover(ClientSettings settings, LongUnaryOperator jitter) {
        this.settings = settings;
        this.jitter = jitter;
        this.releaseWait = new ReleaseWait(settings);
    }

    /** Returns why the most recent round has found no server, or null if a server has answered since. */
    public @Nullable FlomException outage() {
        return outage;
    }

    /** Returns true only for the first caller since a server has last answered. */
    public synchronized boolean claimNotice() {
        boolean isFirst = !hasNotice;
        hasNotice = true;
        return isFirst;
    }

    /** From now on, a failed round ends the waits for a server unless the condition holds. */
    public void onShutdown(BooleanSupplier keepsWaiting) {
        waitsDuringShutdown = keepsWaiting;
    }

    public Search searchForCall() {
        return new Search(MAX_PAUSE_NANOS);
    }

    public Search searchForLease() {
        return new Search(MAX_LEASE_PAUSE_NANOS);
    }

    public Availability availability() {
        return availability;
    }

    public synchronized boolean isSilent(String server) {
        return silent.contains(server);
    }

    /** Returns the pause that follows this many earlier pauses. */
    public static long pauseNanos(int earlierPauses) {
        return Math.min(FIRST_PAUSE_NANOS << Math.min(earlierPauses, MAX_DOUBLINGS), MAX_PAUSE_NANOS);
    }

    private synchronized Set<String> silentServers() {
        return Set.copyOf(silent);
    }

    private synchronized void onSilence(String server) {
        if (silent.add(server) && silent.size() > MAX_SILENT_SERVERS) {
            silent.remove(silent.iterator().next());
        }
    }

    @SuppressWarnings("ReferenceEquality") // each change has its own object
    private boolean hasRecoveredSince(Availability earlier) {
        Availability now = availability;
        return now.isServed && now != earlier;
    }

    private synchronized void onOutage(FlomException why) {
        outage = FailureKind.of(why).isOutage() ? why : null;
        if (availability.isServed) {
            availability = new Availability(false, String.valueOf(why.getMessage()));
        }
    }

    private synchronized void onServed(String server) {
        silent.remove(server);
        outage = null;
        hasNotice = false;
        if (!availability.isServed) {
            availability = new Availability(true, server);
        }
    }

    /** The attempts of one call, or of one message of a lease. */
    public final class Search {
        private final long maxPauseNanos;
        private final Set<String> skipped = new HashSet<>();
        /** The most telling failure of the current round. */
        private @Nullable FlomException failure;

        private final Availability beforeSearch = availability;
        private Availability beforeAttempt = beforeSearch;
        private int pauses;
        private int silentRounds;

        private Search(long maxPauseNanos) {
            this.maxPauseNanos = maxPauseNanos;
        }

        /** Whether an outage has ended since this search began, and no other one has followed. */
        public boolean hasOutlastedOutage() {
            return hasRecoveredSince(beforeSearch);
        }

        public Attempt nextAttempt(long remainingNanos, boolean isRepeatable) {
            beforeAttempt = availability;
            return new Attempt(Set.copyOf(skipped), silentServers(), remainingNanos, isRepeatable, null);
        }

        /**
         * Returns how long a server may take to answer a request without a lease. Such a request must be withdrawn
         * before it is repeated, so the only address gets all the time, and each silent round doubles the limit.
         */
        public long answerNanos(int addressCount, long remainingNanos) {
            long limit = Times.nanos(settings.answerTimeout());
            if (addressCount > 1) {
                int doublings = Math.min(silentRounds, MAX_DOUBLINGS);
                limit = Math.min(limit >> doublings, Times.nanos(settings.nodeTimeout())) << doublings;
            }
            long share = remainingNanos / Math.max(1, addressCount - skipped.size());
            return Math.min(limit, Math.max(share, MIN_ATTEMPT_NANOS));
        }

        /**
         * Returns how long to wait for the answer to a message of a lease before the next attempt begins. It is always
         * short, because such a message can be repeated, and a late answer still counts.
         */
        public long leaseAnswerNanos(long remainingNanos) {
            return Math.max(MIN_ATTEMPT_NANOS, Math.min(Times.nanos(settings.nodeTimeout()), remainingNanos / SHARES));
        }

        public void onAnswer(String server) {
            failure = null;
            silentRounds = 0;
            onServed(server);
        }

        /** Handles the failure of a server that was reached. Returns null if the round continues with another one. */
        public @Nullable Round onFailure(String server, int addressCount, FlomException why) {
            skipped.add(server);
            boolean isSilent = FailureKind.of(why) == FailureKind.SILENT;
            if (isSilent) {
                onSilence(server);
            }
            // The round ends with the failure of the server that is most likely to serve the client: one that may only
            // be slow, then one that is not ready, and last one that refuses the client.
            FlomException known =
                    !isSilent && failure != null && FailureKind.of(failure).isOutage() ? failure : why;
            failure = known;
            return skipped.size() < addressCount ? null : endRound(known, addressCount > 1, false);
        }

        /** Handles the failure to connect to any of the remaining addresses. */
        public Round onUnreachable(FlomException why) {
            // A server whose connection is still pending may only be slow, like one that has not answered.
            boolean isSlow = FailureKind.of(why) == FailureKind.SILENT;
            FlomException known =
                    failure == null || (isSlow && FailureKind.of(failure).isOutage()) ? why : failure;
            // A connection request that was lost during an outage can time out after its end.
            return endRound(known, !skipped.isEmpty(), hasRecoveredSince(beforeAttempt));
        }

        /** Returns a round that has failed although its server works, and is therefore no outage. */
        public Round repeat(FlomException why) {
            return new Round(why, false, nextPauseNanos());
        }

        private Round endRound(FlomException why, boolean hasOtherServers, boolean isOutdated) {
            skipped.clear();
            failure = null;
            silentRounds += FailureKind.of(why) == FailureKind.SILENT ? 1 : 0;
            if (isOutdated) {
                return new Round(why, hasOtherServers, nextPauseNanos());
            }
            onOutage(why);
            BooleanSupplier waits = waitsDuringShutdown;
            return new Round(why, hasOtherServers, nextPauseNanos(), waits != null && !waits.getAsBoolean());
        }

        private long nextPauseNanos() {
            return jitter.applyAsLong(Math.min(pauseNanos(pauses++), maxPauseNanos));
        }
    }
}
