package io.flomd.client.transport;

import java.io.Closeable;
import java.io.IOException;

/** A connection attempt that another thread may abandon. */
public interface Abandonable {
    /**
     * Registers a socket that must be closed if the attempt is abandoned.
     *
     * @throws IOException if the attempt is already abandoned
     */
    void closeOnAbandon(Closeable newSocket) throws IOException;
}
