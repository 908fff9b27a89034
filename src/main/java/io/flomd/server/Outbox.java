package io.flomd.server;

import io.flomd.server.protocol.ClientLink.CloseMode;
import io.flomd.server.protocol.ServerListener.Violation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the answers of one connection, so that they are sent in one write, and tracks how many bytes the client has
 * not read. Use on the connection's event loop only.
 */
final class Outbox {
    private final Channel channel;
    private final int maxPendingBytes;
    private final PendingAnswers total;
    private final boolean sendsLater;
    /** Answers written since the last flush. */
    private @Nullable ByteBuf unsent;
    /** Number of bytes in the last flush. It is used to estimate the buffer size for the next flush. */
    private int lastBytes;

    private boolean closed;
    /**
     * Number of bytes that were still waiting to be written to the socket when they were last counted. These bytes are
     * included in {@link #total}.
     */
    private long unreadBytes;

    private boolean recounting;

    /** @param sendsLater see {@link SocketTransport#sendsLater} */
    Outbox(Channel channel, int maxPendingBytes, PendingAnswers total, boolean sendsLater) {
        this.channel = channel;
        this.maxPendingBytes = maxPendingBytes;
        this.total = total;
        this.sendsLater = sendsLater;
    }

    /** Sends the bytes with the next {@link #flush}. Ignored after {@link #close}. */
    void write(byte[] bytes) {
        if (!closed) {
            ByteBuf buffer = unsent;
            if (buffer == null) {
                buffer = channel.alloc().buffer(Math.max(bytes.length, lastBytes));
                unsent = buffer;
            }
            buffer.writeBytes(bytes);
        }
    }

    /** Sends all written answers. Returns whether there were any. */
    @SuppressWarnings("FutureReturnValueIgnored") // the void promise reports a failure to the pipeline
    boolean flush() {
        ByteBuf buffer = unsent;
        if (buffer == null) {
            return false;
        }
        unsent = null;
        lastBytes = buffer.readableBytes();
        if (sendsLater) {
            count();
        }
        channel.writeAndFlush(buffer, channel.voidPromise());
        if (!sendsLater) {
            count();
        }
        return true;
    }

    void discard() {
        ByteBuf buffer = unsent;
        if (buffer != null) {
            unsent = null;
            buffer.release();
        }
    }

    /** Whether any answers were still waiting to be written to the socket when they were last counted. */
    boolean hasUnreadAnswers() {
        return unreadBytes > 0;
    }

    /** Returns which limit on unread answers the client has exceeded, or null if it has exceeded none. */
    @Nullable
    Violation overflow() {
        if (unreadBytes > maxPendingBytes) {
            return Violation.UNREAD_ANSWERS;
        }
        return unreadBytes > 0 && total.mustDisconnect(unreadBytes) ? Violation.UNREAD_ANSWERS_TOTAL : null;
    }

    /**
     * Updates the number of bytes that the client has not read yet. If some bytes are unread, they are counted again
     * once they have been sent or the peer has disconnected.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the listener runs whether the write succeeds or fails
    private void count() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long pending = buffer == null ? 0 : buffer.totalPendingWriteBytes();
        if (pending != unreadBytes) {
            total.add(pending - unreadBytes);
            unreadBytes = pending;
        }
        if (pending > 0 && !recounting) {
            recounting = true;
            // This empty write completes after all earlier writes have succeeded or failed. Netty counts the empty
            // write itself as pending until its listeners have run, so the listener schedules the recount as a separate
            // task.
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(done -> channel.eventLoop().execute(() -> {
                        recounting = false;
                        count();
                    }));
        }
    }

    /** Closes the connection after all written answers are sent, or immediately for {@link CloseMode#ABORT}. */
    @SuppressWarnings(
            "FutureReturnValueIgnored") // if closing fails, the timeout or the peer closes the connection later
    void close(CloseMode mode) {
        closed = true;
        if (mode == CloseMode.ABORT) {
            discard();
            channel.close();
            return;
        }
        flush();
        channel.writeAndFlush(channel.alloc().buffer(0)).addListener(sent -> {
            if (mode == CloseMode.HALF_CLOSE && channel instanceof DuplexChannel duplex) {
                halfClose(duplex);
            } else {
                channel.close();
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private static void halfClose(DuplexChannel duplex) {
        SslHandler tls = duplex.pipeline().get(SslHandler.class);
        if (tls == null) {
            duplex.shutdownOutput();
        } else {
            // Send close_notify and then shut down the TCP output. TLS clients expect close_notify as proof that the
            // stream was not truncated, but FLoM's client waits only for the end of the TCP stream.
            tls.closeOutbound().addListener(told -> duplex.shutdownOutput());
        }
    }

    /**
     * Total size of the answers that clients have not read. Thread-safe.
     *
     * <p>If the total exceeds the limit, each client whose unread answers exceed its even share of the limit is
     * disconnected. Clients that read their answers are never affected. The total can therefore reach at most twice the
     * limit, plus the answers that were written since the last check.
     */
    static final class PendingAnswers {
        private final AtomicLong bytes = new AtomicLong();
        private final long maxBytes;
        private final long evenShare;

        /** @param maxConnections number of clients that share the limit */
        PendingAnswers(long maxBytes, int maxConnections) {
            this.maxBytes = maxBytes;
            this.evenShare = maxBytes / maxConnections;
        }

        /** Unread bytes, including the overhead of the transport. */
        long bytes() {
            return bytes.get();
        }

        void add(long change) {
            bytes.addAndGet(change);
        }

        /** Whether a client with this many unread bytes must be disconnected. */
        boolean mustDisconnect(long ofOneClient) {
            return ofOneClient > evenShare && bytes.get() > maxBytes;
        }
    }
}
