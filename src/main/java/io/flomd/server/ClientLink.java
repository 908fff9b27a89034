package io.flomd.server;

import java.net.SocketAddress;
import java.time.Duration;

/** Connection to the client of a {@link Conversation}, whose thread alone calls it. Methods must not block. */
interface ClientLink {
    enum CloseMode {
        /** After everything was sent. */
        CLOSE,
        /** Like {@link #CLOSE}, but the client may still send until it closes its side or time runs out. */
        HALF_CLOSE,
        /** At once, dropping unsent data. */
        ABORT
    }

    /** Address of the client, for access rules. */
    SocketAddress peer();

    default void onMessage() {}

    /** Whether the client's next message must wait. {@link Conversation#proceed} is called when it may continue. */
    default boolean mustPause() {
        return false;
    }

    /** Runs the action on the conversation's thread after this delay. */
    void schedule(Duration delay, Runnable action);

    /** Sends a complete message. Does not modify the array or keep it. */
    void send(byte[] message);

    /** Sends nothing more and closes the connection. May be called again with another ending. */
    void close(CloseMode mode);

    /** Calls {@link Conversation#onTimeout} when the time for a first message is over. Replaces an earlier limit. */
    default void startTimeout() {}

    default void cancelTimeout() {}
}
