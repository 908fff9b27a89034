package io.flomd.server;

import io.flomd.engine.ClientLog;
import io.flomd.engine.LockSession;
import io.flomd.server.protocol.ClientIdentity;
import io.flomd.server.protocol.Conversation;
import io.flomd.server.protocol.EffectInbox;
import io.flomd.server.protocol.LockAnswers;
import io.flomd.server.protocol.ServerListener.Rejection;
import io.flomd.socket.TlsDetector;
import io.flomd.table.model.SessionInfo;
import io.flomd.tls.PeerNames;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.DomainSocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.Certificate;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a new connection is accepted. It checks the connection limits, performs the TLS handshake if TLS is
 * enabled, and opens a session in the engine. It then replaces itself in the pipeline with a {@link FlomConnection}, or
 * with a {@link LateConnection} while the server is draining.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing a channel is not needed
final class AdmissionHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(AdmissionHandler.class);

    /**
     * Timeout for sending the TLS close_notify alert. The timeout can be short, because all answers are sent before the
     * alert.
     */
    private static final int CLOSE_NOTIFY_MILLIS = 200;

    /** The fatal TLS alert "unexpected message", which is sent to a client that does not speak TLS. */
    private static final byte[] NOT_TLS_ALERT = {21, 3, 3, 0, 2, 2, 10};

    private final FlomServer server;
    private SourceLimits.@Nullable Permit permit;
    private @Nullable ScheduledFuture<?> timeout;
    private boolean isRejected;

    AdmissionHandler(FlomServer server) {
        this.server = server;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        server.channels.add(ctx.channel());
        int open = server.open.incrementAndGet();
        ctx.channel().closeFuture().addListener(closed -> server.open.decrementAndGet());
        SessionInfo info = sessionInfo(ctx.channel());
        SourceLimits.Permit entered = server.sources.enter(info);
        permit = entered;
        ctx.channel().closeFuture().addListener(closed -> entered.leave());
        Rejection ofSource = entered.rejection;
        if (ofSource != null) {
            reject(ctx, info, ofSource, "too many connections from this source (flom.server.max-*-per-source)");
            return;
        }
        if (open > server.settings.maxConnections()) {
            reject(
                    ctx,
                    info,
                    Rejection.TOO_MANY_CONNECTIONS,
                    server.settings.maxConnections() + " connections are already open (flom.server.max-connections)");
            return;
        }
        ServerSettings.Tls tls = server.settings.tls();
        if (tls == null || !isTcp(ctx.channel())) {
            admitPlaintext(ctx, info);
            return;
        }
        HandshakeTasks tasks = new HandshakeTasks(server.tlsTasks, ctx.channel().eventLoop());
        if (tls.allowsPlaintext()) {
            ctx.pipeline().addBefore(ctx.name(), "tls-detector", new TlsDetector(isTls -> {
                if (isTls) {
                    startTls(ctx, tls, tasks);
                } else {
                    admitPlaintext(ctx, info);
                }
            }));
        } else {
            startTls(ctx, tls, tasks);
        }
        limitHandshake(ctx, info, tasks);
        ctx.read();
    }

    private void admitPlaintext(ChannelHandlerContext ctx, SessionInfo info) {
        ctx.channel().config().setRecvByteBufAllocator(server.largeReads);
        admit(ctx, info, ClientIdentity.UNKNOWN, server.answers);
    }

    /** Starts the TLS handshake. When the handshake succeeds, {@link #userEventTriggered} admits the connection. */
    private void startTls(ChannelHandlerContext ctx, ServerSettings.Tls tls, HandshakeTasks tasks) {
        SslHandler handler = tls.context().get().newHandler(ctx.alloc(), tasks);
        handler.setHandshakeTimeoutMillis(0);
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
        ctx.pipeline().addBefore(ctx.name(), "tls-input-end", new InputEndDelay(tasks));
        ctx.pipeline().addBefore(ctx.name(), "tls", handler);
    }

    private void limitHandshake(ChannelHandlerContext ctx, SessionInfo info, HandshakeTasks tasks) {
        long leftMillis = server.settings.firstMessageTimeout().toMillis() - tasks.clientMillis();
        if (leftMillis > 0) {
            timeout = ctx.channel()
                    .eventLoop()
                    .schedule(() -> limitHandshake(ctx, info, tasks), leftMillis, TimeUnit.MILLISECONDS);
        } else {
            reject(
                    ctx,
                    info,
                    Rejection.TLS_HANDSHAKE_TIMEOUT,
                    "the TLS handshake timed out (flom.server.first-message-timeout)");
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        ServerSettings.Tls tls = server.settings.tls();
        if (tls != null && event instanceof SslHandshakeCompletionEvent handshake) {
            SessionInfo info = sessionInfo(ctx.channel());
            if (handshake.isSuccess()) {
                SslHandler handler = ctx.pipeline().get(SslHandler.class);
                identify(ctx, info, tls, handler);
            } else {
                if (handshake.cause() instanceof NotSslRecordException) {
                    sendAlert(ctx);
                }
                reject(ctx, info, Rejection.TLS_HANDSHAKE, "the TLS handshake failed: " + reason(handshake.cause()));
            }
        }
        if (event instanceof ChannelInputShutdownEvent) {
            // The client disconnected during the handshake.
            ctx.close();
        }
        ctx.fireUserEventTriggered(event);
    }

    /**
     * Sends a TLS alert to the client. If the connection were closed without an alert, the client would assume that the
     * server is not ready yet, and would retry.
     */
    private static void sendAlert(ChannelHandlerContext ctx) {
        ChannelHandlerContext tls = ctx.pipeline().context(SslHandler.class);
        if (tls != null) {
            tls.writeAndFlush(Unpooled.wrappedBuffer(NOT_TLS_ALERT));
        }
    }

    private void identify(ChannelHandlerContext ctx, SessionInfo info, ServerSettings.Tls tls, SslHandler handler) {
        ClientIdentity ofCertificate = identity(tls, handler);
        Consumer<ClientIdentity> admit = identity -> admit(ctx, info, identity, answers(tls, handler));
        if (tls.tokens() == null || ofCertificate.names() != null) {
            admit.accept(ofCertificate);
        } else {
            ctx.pipeline()
                    .addBefore(
                            ctx.name(),
                            "token",
                            new TokenGate(tls.tokens(), admit, why -> reject(ctx, info, Rejection.TOKEN, why)));
            ctx.read();
        }
    }

    private void admit(ChannelHandlerContext ctx, SessionInfo anonymous, ClientIdentity identity, LockAnswers answers) {
        SessionInfo info = anonymous.withPrincipal(identity.principal());
        SourceLimits.Permit entered = Objects.requireNonNull(permit, "the connection has not been admitted");
        if (server.isDraining()) {
            Runnable reject = () -> reject(ctx, info, Rejection.DRAINING, "the server is shutting down");
            Runnable accept = () -> serve(ctx, info, identity, answers, entered);
            ctx.pipeline()
                    .replace(this, ctx.name(), new LateConnection(server, info, identity, entered, reject, accept));
        } else {
            serve(ctx, info, identity, answers, entered);
        }
    }

    private void serve(
            ChannelHandlerContext ctx,
            SessionInfo info,
            ClientIdentity identity,
            LockAnswers answers,
            SourceLimits.Permit entered) {
        FlomConnection connection = new FlomConnection(server, ctx.channel(), info, entered);
        EventLoop loop = ctx.channel().eventLoop();
        EffectInbox inbox = new EffectInbox(loop, loop::inEventLoop, connection::onEffects);
        LockSession session = server.conversations.engine().open(info, inbox);
        if (session == null) {
            reject(ctx, info, Rejection.NOT_READY, "the lock table is not ready");
            return;
        }
        server.sessions.add(session.id());
        ctx.pipeline().replace(ctx.name(), ctx.name(), connection);
        connection.begin(new Conversation(server.conversations, answers, info, identity, connection, inbox, session));
        ctx.fireChannelActive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
        server.onFailure(String.valueOf(ctx.channel().remoteAddress()), cause);
    }

    /**
     * Closes the connection and logs the reason. Closing the connection makes a pending TLS handshake fail, and that
     * failure calls this method again. Only the first call therefore has an effect.
     */
    private void reject(ChannelHandlerContext ctx, SessionInfo info, Rejection rejection, String why) {
        if (!isRejected) {
            isRejected = true;
            server.conversations.listener().onRejected(rejection);
            ClientLog.about(LOG.atWarn(), info, null).log("rejected connection from {}: {}", info.peerAddress(), why);
            ctx.channel().close();
        }
    }

    /**
     * Returns an encoder for the answers on this connection. The encoder's machine id is the common name of the
     * certificate that the server presented in this handshake. That certificate is read from the handshake, because the
     * server may have loaded a newer one since.
     */
    private LockAnswers answers(ServerSettings.Tls tls, SslHandler handler) {
        Certificate[] shown = handler.engine().getSession().getLocalCertificates();
        String commonName =
                tls.givesCommonName() && shown != null ? PeerNames.of(shown[0]).commonName() : null;
        return commonName == null || commonName.equals(server.answers.peerId())
                ? server.answers
                : new LockAnswers(commonName);
    }

    private static ClientIdentity identity(ServerSettings.Tls tls, SslHandler handler) {
        try {
            PeerNames names = PeerNames.of(handler.engine().getSession().getPeerCertificates()[0]);
            return new ClientIdentity(names, tls.checkPeerId());
        } catch (SSLPeerUnverifiedException withoutCertificate) {
            return new ClientIdentity(null, tls.checkPeerId());
        }
    }

    private static String reason(Throwable cause) {
        if (cause instanceof NotSslRecordException) {
            return "the client is not using TLS";
        }
        return cause instanceof ClosedChannelException
                ? "the client closed the connection"
                : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    /**
     * Whether the channel is a TCP connection. This method checks the channel's type instead of its address, because
     * the address is null after the peer has disconnected.
     */
    private static boolean isTcp(Channel channel) {
        return !(channel instanceof DomainSocketChannel);
    }

    private SessionInfo sessionInfo(Channel channel) {
        SocketAddress remote = channel.remoteAddress();
        boolean tcp = isTcp(channel);
        String unnamed = tcp ? "unknown" : "local";
        String peer = remote instanceof InetSocketAddress address ? FlomServer.textOf(address) : unnamed;
        return new SessionInfo(
                tcp ? "tcp" : "unix", peer, null, server.conversations.clock().nowMicros());
    }
}
