package io.flomd.server;

import io.flomd.observability.ClientLog;
import io.flomd.server.ServerListener.Loss;
import io.flomd.server.ServerListener.Violation;
import io.flomd.table.SessionInfo;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Netty handler of a connection: bytes, loss of the peer, and time limits. Its {@link Conversation} handles the
 * protocol. Used on its event loop only.
 *
 * <p>A peer that half-closes has left: the original client waits for the server to close in return (FLoM protocol,
 * unlock).
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing a channel and scheduling a time limit need no answer
final class FlomConnection extends ChannelInboundHandlerAdapter implements ClientLink {
    private static final Logger LOG = LoggerFactory.getLogger(FlomConnection.class);
    /** Buffer between the socket and the parser, one per event loop. */
    private static final FastThreadLocal<byte[]> SCRATCH = new FastThreadLocal<>() {
        @Override
        protected byte[] initialValue() {
            return new byte[65_536];
        }
    };

    private final FlomServer server;
    private final Channel channel;
    private final SessionInfo info;
    private final SourceLimits.Permit permit;
    private final Outbox outbox;
    private final @Nullable UnacknowledgedDataWatch watch;
    private @Nullable Conversation conversation;
    private @Nullable ScheduledFuture<?> timeout;
    private boolean reading;
    /** Whether reading waits for answers. */
    private boolean blocked;
    /** Whether a timer will continue reading. */
    private boolean pausing;
    /** Whether the loss was counted. Each unsent answer fails again. */
    private boolean lost;

    FlomConnection(FlomServer server, Channel channel, SessionInfo info, SourceLimits.Permit permit) {
        this.server = server;
        this.channel = channel;
        this.info = info;
        this.permit = permit;
        ServerSettings settings = server.settings;
        this.outbox = new Outbox(
                channel,
                settings.maxPendingAnswerBytes(),
                server.pendingAnswers,
                settings.transport().sendsLater());
        this.watch = UnacknowledgedDataWatch.of(
                channel, settings.keepalive().detectionTime(), () -> guard(this::onVanished));
    }

    void begin(Conversation begun) {
        conversation = begun;
        server.conversations.listener().onConnected(info.transport());
        startTimeout();
        continueReading();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (message instanceof ByteBuf bytes) {
                byte[] scratch = SCRATCH.get();
                while (bytes.isReadable()) {
                    int length = Math.min(bytes.readableBytes(), scratch.length);
                    bytes.readBytes(scratch, 0, length);
                    conversation().onBytes(scratch, 0, length);
                    if (conversation().hasSentMessage()) {
                        permit.onFirstMessage();
                    }
                }
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        reading = false;
        flush();
        // Unread answers are within the limit, or the conversation has ended.
        continueReading();
    }

    void onEffects() {
        process(Conversation::proceed);
    }

    private void process(Consumer<Conversation> what) {
        guard(() -> {
            what.accept(conversation());
            if (conversation().hasSentMessage()) {
                permit.onFirstMessage();
            }
            if (flush() && watch != null) {
                watch.sent();
            }
            continueReading();
        });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == Drain.Event.BEGUN) {
            process(Conversation::onDrain);
            return;
        }
        if (event instanceof ChannelInputShutdownEvent || event == SslCloseCompletionEvent.SUCCESS) {
            process(Conversation::onInputEnd);
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancelTimeout();
        if (watch != null) {
            watch.cancel();
        }
        conversation().onConnectionClosed();
        setBlocked(false);
        outbox.discard();
        server.conversations.listener().onDisconnected(info.transport());
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        onFailure(cause);
    }

    private void onFailure(Throwable cause) {
        if (SocketTransport.isPeerTimeout(cause)) {
            onPeerTimeout();
            return;
        }
        boolean inUse = conversation().isLive() && conversation().state() != Conversation.State.NEW;
        channel.close();
        if (server.onFailure(info.peerAddress(), cause) && inUse) {
            countLoss(Loss.RESET);
        }
    }

    /**
     * Handles a TCP timeout that the system reports. While the socket is open, {@link #watch} knows whether the peer is
     * alive. After a failed write, unread answers show that it was.
     */
    private void onPeerTimeout() {
        boolean isAlive = channel.isOpen() ? watch != null && watch.isPeerAlive() : outbox.hasUnreadAnswers();
        if (!isAlive) {
            onVanished();
            return;
        }
        if (conversation().isLive() && countLoss(Loss.NOT_READING)) {
            warn(
                    "{} reads nothing, its connection is closed and its locks are free: it has had no room for answers for {} s");
        }
        channel.close();
    }

    private void onVanished() {
        if (conversation().isLive() && countLoss(Loss.VANISHED)) {
            warn("{} has vanished, its connection is closed and its locks are free: no sign of it for {} s");
        }
        channel.close();
    }

    /** Counts a connection that its client did not want to end. Returns false if it was counted before. */
    private boolean countLoss(Loss why) {
        if (lost) {
            return false;
        }
        lost = true;
        server.conversations.listener().onLost(why);
        return true;
    }

    /** @param what message with placeholders for the client and for the seconds that keepalive allows */
    private void warn(String what) {
        ClientLog.about(LOG.atWarn(), conversation().client(), conversation().sessionId())
                .log(
                        what + " (flom.network.tcp-keepalive-time + tcp-keepalive-intvl x tcp-keepalive-probes)",
                        ClientLog.name(conversation().client()),
                        server.settings.keepalive().detectionTime().toSeconds());
    }

    private boolean flush() {
        boolean flushed = outbox.flush();
        Violation overflow = flushed ? outbox.overflow() : null;
        if (overflow != null) {
            conversation().onUnreadAnswers(overflow);
        }
        return flushed;
    }

    private void continueReading() {
        if (!reading) {
            reading = conversation().wantsBytes();
            setBlocked(!reading);
            if (reading) {
                channel.read();
            }
        }
    }

    private void setBlocked(boolean isBlocked) {
        if (blocked != isBlocked) {
            blocked = isBlocked;
            server.largeReads.setBlocked(isBlocked);
        }
    }

    @Override
    public SocketAddress peer() {
        return channel.remoteAddress();
    }

    @Override
    public void onMessage() {
        permit.countRequest();
    }

    @Override
    public boolean mustPause() {
        long nanos = permit.pauseNanos();
        if (nanos > 0 && !pausing) {
            pausing = true;
            server.conversations.listener().onSourcePaused();
            channel.eventLoop()
                    .schedule(
                            () -> {
                                pausing = false;
                                process(Conversation::proceed);
                            },
                            nanos,
                            TimeUnit.NANOSECONDS);
        }
        return nanos > 0;
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
        channel.eventLoop().schedule(() -> process(same -> action.run()), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void send(byte[] message) {
        outbox.write(message);
    }

    @Override
    public void close(CloseMode mode) {
        server.sessions.remove(conversation().sessionId());
        outbox.close(mode);
        startTimeout();
    }

    @Override
    public void startTimeout() {
        cancelTimeout();
        if (channel.isOpen()) {
            long millis = server.settings.firstMessageTimeout().toMillis();
            timeout = channel.eventLoop()
                    .schedule(
                            () -> guard(() -> {
                                conversation().onTimeout();
                                flush();
                            }),
                            millis,
                            TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
            timeout = null;
        }
    }

    /** Runs the task and handles its failure like a failure of a channel handler. */
    private void guard(Runnable task) {
        try {
            task.run();
        } catch (Throwable failure) {
            onFailure(failure);
        }
    }

    private Conversation conversation() {
        return Objects.requireNonNull(conversation, "the connection has not begun");
    }
}
