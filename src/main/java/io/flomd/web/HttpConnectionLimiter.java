package io.flomd.web;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.unix.Errors;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.netty.NettyPipeline;

/**
 * Limits the number of HTTP connections and their idle time, so that file descriptors and memory remain available for
 * lock clients. Thread-safe.
 *
 * <p>At the limit, a new connection evicts the connection that has been idle longest, so idle connections cannot lock
 * out operators or health probes. If all connections are busy, the next request is refused with status 503. A new
 * connection has a grace period of one second for its first request, so that clients that connect in a burst do not
 * evict each other.
 *
 * <p>A connection is not idle while its request is being processed, which may take minutes. Long polls and event
 * streams do not count towards the limit at all. Their handlers call {@link #beginLongWait} and {@link #endLongWait},
 * and must enforce a limit of their own.
 */
public final class HttpConnectionLimiter {
    private static final long GRACE_NANOS = 1_000_000_000;

    /** Linux error number for a connection that the kernel has timed out. */
    private static final int ETIMEDOUT = 110;

    private final int max;
    private final int maxAwaiting;
    private final Duration idleTimeout;
    private final Runnable onTooMany;
    private final Runnable onUnread;
    private final Set<Watch> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger awaiting = new AtomicInteger();
    /** Number of connections with an unanswered request, including long polls and streams. */
    private final AtomicInteger answering = new AtomicInteger();

    /**
     * @param max maximum number of connections, not counting long polls and streams
     * @param maxAwaiting maximum number of long polls and streams. While fewer long polls and streams are open, new
     *     connections may use the free slots during their grace period
     * @param idleTimeout longest time in which a client neither sends a request nor reads its answer
     * @param onTooMany called for each connection that is closed, and each request that is refused, at the limit
     * @param onUnread called for each connection that is closed because its client does not read the response
     */
    public HttpConnectionLimiter(
            int max, int maxAwaiting, Duration idleTimeout, Runnable onTooMany, Runnable onUnread) {
        this.max = max;
        this.maxAwaiting = maxAwaiting;
        this.idleTimeout = idleTimeout;
        this.onTooMany = onTooMany;
        this.onUnread = onUnread;
    }

    /** Installs the limiter's handlers on a connection that is not active yet. */
    public void watch(Channel channel) {
        // Set a TCP timeout, because by default the kernel retransmits to a vanished client for about 15 minutes. This
        // timeout can fire before the idle check does: it starts as soon as the client's receive buffer is full, when
        // the server can still write to its own send buffer.
        channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, 2 * (int) idleTimeout.toMillis());
        Watch watch = new Watch(channel);
        channel.pipeline().addFirst("flomd-http-connections", watch);
        if (channel.pipeline().get(NettyPipeline.HttpCodec) != null) {
            channel.pipeline().addAfter(NettyPipeline.HttpCodec, "flomd-http-requests", new Requests(watch));
        }
    }

    public static void beginLongWait(Channel channel) {
        setAwaiting(channel, true);
    }

    public static void endLongWait(Channel channel) {
        setAwaiting(channel, false);
    }

    private static void setAwaiting(Channel channel, boolean awaits) {
        Watch watch = channel.pipeline().get(Watch.class);
        if (watch != null) {
            watch.setAwaiting(awaits);
        }
    }

    private boolean areTooMany() {
        return open.size() - awaiting.get() > max;
    }

    /**
     * Closes the connection that has been idle longest. If none may be closed yet, tries again after
     * {@link #GRACE_NANOS}.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the result of closing is not needed
    private void makeRoom(Watch newest, boolean isNew) {
        boolean isFull = open.size() > max + maxAwaiting;
        Watch longestIdle = findLongestIdle(isNew ? newest : null, isFull);
        if (longestIdle == null && isFull) {
            longestIdle = newest;
        }
        if (longestIdle == null) {
            Runnable again = () -> {
                if (open.contains(newest) && areTooMany()) {
                    makeRoom(newest, false);
                }
            };
            newest.channel.eventLoop().schedule(again, GRACE_NANOS, TimeUnit.NANOSECONDS);
        } else if (open.remove(longestIdle)) {
            // The connection is closed asynchronously, but it no longer counts towards the limit from this point on.
            onTooMany.run();
            longestIdle.channel.close();
        }
    }

    /**
     * Returns the longest-idle connection that may be closed, or null if there is none.
     *
     * @param isFull whether connections may be closed even if their grace period is not over
     */
    private @Nullable Watch findLongestIdle(@Nullable Watch exempt, boolean isFull) {
        long nowNanos = System.nanoTime();
        Watch longestIdle = null;
        for (Watch watch : open) {
            long idleNanos = nowNanos - watch.lastNanos;
            boolean mayClose = watch != exempt
                    && !watch.answers.get()
                    && !watch.awaits.get()
                    && (isFull || watch.hasRequested || idleNanos >= GRACE_NANOS);
            if (mayClose && (longestIdle == null || idleNanos > nowNanos - longestIdle.lastNanos)) {
                longestIdle = watch;
            }
        }
        return longestIdle;
    }

    /** Tracks the state of one connection, and closes it after the idle timeout. */
    @SuppressWarnings("FutureReturnValueIgnored") // the result of closing is not needed
    private final class Watch extends IdleStateHandler {
        private final Channel channel;
        private final AtomicBoolean awaits = new AtomicBoolean();
        private final AtomicBoolean answers = new AtomicBoolean();
        private final ChannelFutureListener afterWrite = written -> onFailure(written.cause());
        private boolean isCounted;
        private volatile boolean isRemoved;
        private volatile boolean hasRequested;
        /**
         * Time of the connection's last request, used to find the longest-idle connection. The time of the last
         * response would be less reliable, because a busy machine may finish responses out of order.
         */
        private volatile long lastNanos = System.nanoTime();

        Watch(Channel channel) {
            super(true, 0, 0, idleTimeout.toNanos(), TimeUnit.NANOSECONDS);
            this.channel = channel;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) throws Exception {
            open.add(this);
            if (areTooMany()) {
                makeRoom(this, true);
            }
            super.channelActive(context);
        }

        void setAwaiting(boolean now) {
            lastNanos = System.nanoTime();
            if (awaits.compareAndSet(!now, now)) {
                awaiting.addAndGet(now ? 1 : -1);
            }
            if (now && isRemoved) {
                // The connection was closed while another thread was starting a long poll on it, so stop counting that
                // long poll.
                setAwaiting(false);
            }
        }

        void setAnswering(boolean now) {
            hasRequested = true;
            if (answers.compareAndSet(!now, now)) {
                answering.addAndGet(now ? 1 : -1);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
            lastNanos = System.nanoTime();
            super.channelRead(context, message);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) throws Exception {
            open.remove(this);
            super.channelInactive(context);
        }

        /**
         * Stops counting this connection as busy or as a long poll. This must happen now, because {@link #endLongWait}
         * cannot find this handler once it has been removed from the pipeline.
         */
        @Override
        public void handlerRemoved(ChannelHandlerContext context) throws Exception {
            isRemoved = true;
            setAwaiting(false);
            setAnswering(false);
            super.handlerRemoved(context);
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
            super.write(context, message, promise.unvoid().addListener(afterWrite));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            onFailure(cause);
            context.fireExceptionCaught(cause);
        }

        /**
         * Counts a connection that the kernel has timed out. The timeout is reported by the next read or write,
         * whichever comes first.
         */
        private void onFailure(@Nullable Throwable cause) {
            if (cause instanceof Errors.NativeIoException failure && -failure.expectedErr() == ETIMEDOUT) {
                countUnread();
            }
        }

        private void countUnread() {
            if (!isCounted) {
                isCounted = true;
                onUnread.run();
            }
        }

        @Override
        protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
            ChannelOutboundBuffer written = context.channel().unsafe().outboundBuffer();
            boolean isUnread = written != null && written.totalPendingWriteBytes() > 0;
            if (isUnread) {
                countUnread();
            }
            if (isUnread || !(answers.get() || awaits.get())) {
                context.close();
            }
        }
    }

    /** Records when a request arrives and when its response is written. Refuses requests above the limit. */
    @SuppressWarnings("FutureReturnValueIgnored") // the promise reports the result
    private final class Requests extends ChannelDuplexHandler {
        private final Watch watch;
        private boolean hasRefused;
        /** Whether the response was written before the request had arrived completely. */
        private boolean isAnswered;

        Requests(Watch watch) {
            this.watch = watch;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest && !hasRefused && answering.get() - awaiting.get() >= max) {
                hasRefused = true;
                onTooMany.run();
                context.writeAndFlush(refusal()).addListener(ChannelFutureListener.CLOSE);
            }
            if (hasRefused) {
                ReferenceCountUtil.release(message);
                return;
            }
            if (message instanceof HttpRequest) {
                isAnswered = false;
            }
            if (message instanceof LastHttpContent) {
                watch.setAnswering(!isAnswered);
            }
            context.fireChannelRead(message);
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            boolean isInterim = message instanceof HttpResponse response
                    && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
            if (isInterim || !(message instanceof LastHttpContent)) {
                context.write(message, promise);
                return;
            }
            isAnswered = true;
            context.write(message, promise.unvoid().addListener(written -> watch.setAnswering(false)));
        }

        private FullHttpResponse refusal() {
            byte[] text = ("flom.http.max-http-connections = " + max
                            + ": too many requests are in progress; try again\n")
                    .getBytes(StandardCharsets.US_ASCII);
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.SERVICE_UNAVAILABLE, Unpooled.wrappedBuffer(text));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, "text/plain;charset=UTF-8")
                    .set(HttpHeaderNames.CONTENT_LENGTH, text.length)
                    .set(HttpHeaderNames.RETRY_AFTER, 1)
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            return response;
        }
    }
}
