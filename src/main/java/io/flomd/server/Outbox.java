package io.flomd.server;

import io.flomd.server.ClientLink.CloseMode;
import io.flomd.server.ServerListener.Violation;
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
    /** Size of the last flush, as an estimate for the next one. */
    private int lastBytes;

    private boolean closed;
    /** Number of bytes that were waiting for the socket at the last check. They are included in {@link #total}. */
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

    /** Whether answers were waiting for the socket at the last check. */
    boolean hasUnreadAnswers() {
        return unreadBytes > 0;
    }

    /** Returns the exceeded limit for unread answers, or null. */
    @Nullable
    Violation overflow() {
        if (unreadBytes > maxPendingBytes) {
            return Violation.UNREAD_ANSWERS;
        }
        return unreadBytes > 0 && total.mustDisconnect(unreadBytes) ? Violation.UNREAD_ANSWERS_TOTAL : null;
    }

    /**
     * Updates the number of unread bytes. If there are any, schedules another update for when they are sent or the peer
     * is gone.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the listener is called in any case
    private void count() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long pending = buffer == null ? 0 : buffer.totalPendingWriteBytes();
        if (pending != unreadBytes) {
            total.add(pending - unreadBytes);
            unreadBytes = pending;
        }
        if (pending > 0 && !recounting) {
            recounting = true;
            // This empty write completes after all earlier writes have succeeded or failed. Netty counts it as pending
            // until its listeners have run, so the recount is scheduled as a separate task.
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(done -> channel.eventLoop().execute(() -> {
                        recounting = false;
                        count();
                    }));
        }
    }

    /** Closes the connection after all written answers are sent, or immediately for {@link CloseMode#ABORT}. */
    @SuppressWarnings("FutureReturnValueIgnored") // if this fails, the timeout or the peer closes the connection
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
            // TLS clients expect close_notify as proof that the stream was not truncated. FLoM's client waits only for
            // the end of the TCP stream, so send both.
            tls.closeOutbound().addListener(told -> duplex.shutdownOutput());
        }
    }

    /**
     * Total size of the answers that clients have not read. Thread-safe.
     *
     * <p>Above the limit, clients with more than an even share of it are disconnected. Clients that read their answers
     * are never affected. The total stays below twice the limit, plus what was written before a check.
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
