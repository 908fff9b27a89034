package io.flomd.server;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads all requests that a client sent together in one call and answers them together, while few clients wait for the
 * engine. If many wait, reads are limited to {@link SocketTransport#MAX_BYTES_READ} to save memory. Shared by all plain
 * connections of a server. Thread-safe.
 */
final class ReadSizeAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    /** About eighty requests. */
    static final int BYTES = 16_384;
    /** Maximum number of waiting clients for large reads. */
    static final int MAX_BLOCKED = 64;

    private final AtomicInteger blockedClients = new AtomicInteger();

    /** Counts a client that waits for its answers, or no longer does. */
    void setBlocked(boolean isBlocked) {
        blockedClients.addAndGet(isBlocked ? 1 : -1);
    }

    int blockedClients() {
        return blockedClients.get();
    }

    @Override
    @SuppressWarnings("deprecation") // all allocators of Netty return this type
    public Handle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return blockedClients.get() < MAX_BLOCKED ? BYTES : SocketTransport.MAX_BYTES_READ;
            }
        };
    }
}
