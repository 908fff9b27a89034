package io.flomd.client.transport;

import io.flomd.tls.PeerNames;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A byte stream to and from a server. One thread reads, one thread at a time writes, and any thread may close it. */
public interface Transport {
    /** Reads at least one byte; returns -1 at the end of the stream. */
    int read(byte[] buffer) throws IOException;

    /** Writes all bytes, even if the thread is interrupted. The interrupt status is preserved. */
    void write(byte[] bytes) throws IOException;

    /** Shuts down the output, which the server treats as a disconnect. */
    void shutdownOutput() throws IOException;

    /** Closes both directions; a reading thread gets the end of the stream or an exception. */
    void close();

    /** Makes a later close, also by the end of the process, send a reset, where the transport has one. */
    default void resetOnClose() {}

    /** Closes the connection with a reset, where the transport has one. */
    default void abort() {
        resetOnClose();
        close();
    }

    String server();

    /** Returns the address and port of this end of a TCP connection; null for other transports. */
    default @Nullable String localAddress() {
        return null;
    }

    /** Returns the names in the server's certificate; null without TLS. */
    default @Nullable PeerNames peer() {
        return null;
    }

    static void closeQuietly(Closeable part) {
        try {
            part.close();
        } catch (IOException nothingToDo) {
            // The file descriptor is released even if close() fails.
            return;
        }
    }
}
