package io.flomd.client;

import io.flomd.client.failover.ProtocolMismatchException;
import io.flomd.wire.ReturnCode;

/**
 * What a failure says about another attempt. Every client, the command and the starter use this classification.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public enum FailureKind {
    /** Nothing accepts connections at the address. */
    NO_SERVER,
    /** The address has no name or no route at the moment. A server may well be running there. */
    NO_PATH,
    /** A server or a proxy has accepted the connection and closed it, as a node without a leader does. */
    TURNED_AWAY,
    /** A server has accepted the connection, but has not answered in time. */
    SILENT,
    /** The request or the settings are the cause, so waiting for a server does not help. */
    REFUSED;

    /** Classifies a failure. */
    public static FailureKind of(FlomException why) {
        if (why.kind != null) {
            return why.kind;
        } else if (why instanceof ServerUnavailableException) {
            return why.code() == ReturnCode.CONNECT_ERROR ? NO_SERVER : TURNED_AWAY;
        } else if (why instanceof ProtocolMismatchException || why instanceof LockNotAcquiredException) {
            return REFUSED;
        }
        return switch (why.code()) {
            case CONNECT_ERROR, CONNECTION_REFUSED, DAEMON_NOT_STARTED -> NO_SERVER;
            case GETADDRINFO_ERROR, SENDTO_ERROR, SOCKET_ERROR -> NO_PATH;
            case CONNECTION_CLOSED, RECV_ERROR, SEND_ERROR -> TURNED_AWAY;
            case NETWORK_TIMEOUT -> SILENT;
            default -> REFUSED;
        };
    }

    /** Returns whether the same call may succeed once a server is available. */
    public boolean isOutage() {
        return this != REFUSED;
    }

    /** Marks a failure whose return code, which FLoM prescribes, does not reveal its kind. */
    public <T extends FlomException> T mark(T failure) {
        failure.kind = this;
        return failure;
    }
}
