package io.flomd.client.failover;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The clock and the network of a simulated client host. */
public interface PlayedHost {
    /** One direction of a connection. */
    interface Socket {
        void write(byte[] bytes);

        void close();
    }

    long nanos();

    void after(long nanos, Runnable action);

    List<String> addresses();

    /** Connects to an address, and passes the socket to {@code done}, or null after a refusal or the timeout. */
    void connect(String address, long timeoutNanos, Socket peer, Consumer<@Nullable Socket> done);
}
