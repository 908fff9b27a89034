package io.flomd.server;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses how many bytes to read from a socket at once. Large reads let the server handle pipelined requests in one
 * batch. When many clients are waiting for the engine, reads are limited to {@link SocketTransport#MAX_BYTES_READ},
 * because their unhandled requests stay in memory. All plaintext connections of a server share one instance.
 * Thread-safe.
 */
final class ReadSizeAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    /** Size of a large read, which is enough for about eighty requests. */
    static final int BYTES = 16_384;
    /** When this many clients are waiting for answers from the engine, the server switches to small reads. */
    static final int MAX_BLOCKED = 64;

    private final AtomicInteger blockedClients = new AtomicInteger();

    /** Records that a client has started or stopped waiting for its answers. */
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
