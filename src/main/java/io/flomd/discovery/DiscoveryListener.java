package io.flomd.discovery;

/** Receives the outcome of each datagram. It is called on the responder's thread and must not block. */
@FunctionalInterface
public interface DiscoveryListener {
    void datagram(Outcome outcome);

    /**
     * Called when datagrams arrive faster than the rate limit allows. The responder then pauses reading, and the
     * operating system drops the datagrams that do not fit in the socket's buffer.
     */
    default void readLimitReached() {}

    enum Outcome {
        ANSWERED,
        /** The datagram was not a valid query. */
        MALFORMED,
        /** The sender has no permission for discovery. */
        REFUSED,
        /** The limit for replies per second was reached, for this source or in total. */
        LIMITED,
        /** The query came from another host, but the lock listener is bound to the loopback address. */
        UNREACHABLE,
        /** No lock listener accepts connections. */
        NOT_LISTENING,
        /** The reply could not be sent. */
        SEND_FAILED,
        /** The server failed; its log gives the reason. */
        FAILED
    }
}
