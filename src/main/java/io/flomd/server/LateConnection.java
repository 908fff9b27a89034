package io.flomd.server;

import io.flomd.engine.LeaseSecret;
import io.flomd.server.protocol.ClientIdentity;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.SessionInfo;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection that was opened while the server is draining. It has no session and cannot acquire locks. It accepts a
 * shutdown request, so that an operator can stop the server at once. If its first message names an open lease, it
 * becomes an ordinary connection, so that the lease can finish and release its locks. Use on its event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing a channel is not needed
final class LateConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private final FlomServer server;
    private final SessionInfo info;
    private final ClientIdentity identity;
    private final SourceLimits.Permit permit;
    private final Runnable reject;
    private final Runnable accept;
    private final MessageReader reader;

    /** All bytes so far. The reader limits the size of the first message. */
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    private @Nullable ScheduledFuture<?> timeout;
    private boolean hasRequestedShutdown;

    /**
     * @param reject closes the connection and logs the reason
     * @param accept replaces this handler with a {@link FlomConnection}
     */
    LateConnection(
            FlomServer server,
            SessionInfo info,
            ClientIdentity identity,
            SourceLimits.Permit permit,
            Runnable reject,
            Runnable accept) {
        this.accept = accept;
        this.server = server;
        this.info = info;
        this.identity = identity;
        this.permit = permit;
        this.reject = reject;
        this.reader = new MessageReader(server.settings.maxMessageBytes());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        long millis = server.settings.firstMessageTimeout().toMillis();
        timeout = ctx.channel().eventLoop().schedule(reject, millis, TimeUnit.MILLISECONDS);
        ctx.read();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf buffer) {
        try {
            if (ctx.channel().isOpen() && !hasRequestedShutdown) {
                byte[] bytes = ByteBufUtil.getBytes(buffer);
                received.writeBytes(bytes);
                reader.feed(bytes, 0, bytes.length);
                FlomMessage message = reader.next();
                if (message != null) {
                    handle(ctx, message);
                }
            }
        } catch (MalformedMessageException e) {
            reject.run();
        }
    }

    private void handle(ChannelHandlerContext ctx, FlomMessage message) {
        permit.onFirstMessage();
        if (message instanceof FlomMessage.Shutdown shutdown && identity.allowsPeerId(shutdown.peerId())) {
            hasRequestedShutdown = true;
            server.conversations.shutDown(
                    shutdown,
                    info,
                    identity.subject(info, ctx.channel().remoteAddress()),
                    result -> ConnectionOwner.check(ctx.channel(), result),
                    refusal -> {
                        if (refusal != null) {
                            ctx.writeAndFlush(Unpooled.wrappedBuffer(refusal));
                        }
                        ctx.close();
                    });
        } else if (namesOpenLease(message)) {
            accept.run();
            ctx.fireChannelRead(Unpooled.wrappedBuffer(received.toByteArray()));
            ctx.fireUserEventTriggered(Drain.Event.BEGUN);
        } else {
            reject.run();
        }
    }

    private boolean namesOpenLease(FlomMessage message) {
        LeaseRequestAttributes lease = message instanceof FlomMessage.LockRequest request ? request.lease() : null;
        String secret = lease == null ? null : lease.secret();
        LeaseKey key = secret != null && LeaseSecret.isValid(secret) ? LeaseSecret.keyOf(secret) : null;
        return key != null && server.conversations.engine().query(table -> table.knowsLease(key, 0));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        ctx.read();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent || event == SslCloseCompletionEvent.SUCCESS) {
            ctx.close();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
        server.onFailure(info.peerAddress(), cause);
    }
}
