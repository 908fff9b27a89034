package io.flomd.client;

import io.flomd.client.transport.Times;
import io.flomd.wire.ReturnCode;
import java.net.UnknownHostException;
import java.time.Duration;

/**
 * Decides what is retried and for how long: for requests on a connection, for leases and for the {@code flom} command.
 * All methods are pure functions.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class RetryPolicy {
    /** The pause after the first round in which no server accepted a request. */
    static final Duration FIRST_PAUSE = Duration.ofMillis(50);

    static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** A lease retries more often, because its time runs out meanwhile. */
    static final Duration MAX_LEASE_PAUSE = Duration.ofMillis(250);

    private RetryPolicy() {}

    /** What a failure says about another attempt. */
    public enum Failure {
        /** No server is at the address, or it turns clients away for now. No request was accepted. */
        NO_SERVER,
        /** The address has no name or no route at the moment. A server may well be running there. */
        NO_PATH,
        /** The settings do not fit the server, so waiting does not help. */
        REFUSED,
        /** Anything else, such as a timeout or a TLS error. Another node may still work. */
        OTHER;

        /** Whether a caller that can wait for a server should connect again. */
        public boolean isWorthWaiting() {
            return this == NO_SERVER || this == NO_PATH;
        }
    }

    /** Classifies a failure to reach a server. */
    public static Failure classify(FlomException why) {
        if (why instanceof ServerUnavailableException) {
            return Failure.NO_SERVER;
        } else if (why instanceof ProtocolMismatchException) {
            return Failure.REFUSED;
        } else if (why.code() == ReturnCode.SENDTO_ERROR || why.getCause() instanceof UnknownHostException) {
            return Failure.NO_PATH;
        }
        return switch (why.code()) {
            case PROTOCOL_LEVEL_MISMATCH, CONTAINER_FULL, INVALID_OPTION -> Failure.REFUSED;
            default -> Failure.OTHER;
        };
    }

    /** Whether a server accepted the connection and then closed it, as a node without a leader does. */
    public static boolean wasTurnedAway(FlomException why) {
        return why instanceof ServerUnavailableException && why.code() != ReturnCode.CONNECT_ERROR;
    }

    /** Whether the failure is reported as "no server", as opposed to an error of the request or of TLS. */
    public static boolean isOutage(FlomException why) {
        return switch (why.code()) {
            case NETWORK_TIMEOUT,
                    CONNECTION_CLOSED,
                    CONNECTION_REFUSED,
                    DAEMON_NOT_STARTED,
                    CONNECT_ERROR,
                    GETADDRINFO_ERROR,
                    SENDTO_ERROR,
                    RECV_ERROR,
                    SEND_ERROR -> true;
            default -> false;
        };
    }

    /**
     * Whether a new request keeps trying until its answer timeout after a server has turned it away. The nodes of a
     * cluster do that during an election, whereas the failure of the only server is reported at once.
     */
    static boolean waitsForElection(FlomException why, boolean hasOtherServers) {
        return hasOtherServers && classify(why) != Failure.REFUSED;
    }

    /**
     * Returns for how many milliseconds a command waits for a server.
     *
     * @param lockTimeoutMillis how long it may wait for its lock; negative for no limit
     */
    public static int searchMillis(int reconnectMillis, int lockTimeoutMillis) {
        return lockTimeoutMillis < 0 ? reconnectMillis : Math.min(lockTimeoutMillis, reconnectMillis);
    }

    static long nextPauseNanos(long pauseNanos, Duration max) {
        return Math.min(2 * pauseNanos, Times.nanos(max));
    }
}
