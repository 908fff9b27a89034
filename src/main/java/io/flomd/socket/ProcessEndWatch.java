package io.flomd.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;

/**
 * Recognizes the FIN that a kernel sends for a process that has ended. A reset, a TLS close_notify, and a close that
 * this side has begun do not count, because a live client can cause them. On a Unix socket, a reset counts too, because
 * it only means that the peer has closed the socket with unread data. Use on the channel's event loop only.
 */
public final class ProcessEndWatch extends ChannelInboundHandlerAdapter {
    /** The state of a Linux socket that has received a FIN and has sent none. */
    private static final int CLOSE_WAIT = 8;

    private final Runnable onGone;
    private final boolean allowedHalfClosure;
    private boolean hasFailed;

    private ProcessEndWatch(Runnable onGone, boolean allowedHalfClosure) {
        this.onGone = onGone;
        this.allowedHalfClosure = allowedHalfClosure;
    }

    /** Watches the channel if it comes directly from the client's socket. Replaces any earlier watch. */
    public static void begin(Channel channel, String clientAddress, Runnable onGone) {
        end(channel);
        if (isDirect(channel, clientAddress)) {
            add(channel, onGone);
        }
    }

    /**
     * Like {@link #begin}, for a client of a Unix socket. Returns false if the channel is closed or of another kind.
     */
    public static boolean beginLocal(Channel channel, Runnable onGone) {
        end(channel);
        return isLocal(channel) && add(channel, onGone);
    }

    private static boolean isLocal(Channel channel) {
        return channel.localAddress() instanceof DomainSocketAddress
                || channel.localAddress() instanceof UnixDomainSocketAddress;
    }

    /** Returns false if the channel has already closed. */
    private static boolean add(Channel channel, Runnable onGone) {
        if (!channel.isActive()) {
            return false;
        }
        channel.pipeline()
                .addFirst(new ProcessEndWatch(
                        onGone, Boolean.TRUE.equals(channel.config().getOption(ChannelOption.ALLOW_HALF_CLOSURE))));
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        return true;
    }

    public static void end(Channel channel) {
        ProcessEndWatch watch = channel.pipeline().get(ProcessEndWatch.class);
        if (watch != null) {
            channel.pipeline().remove(watch);
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, watch.allowedHalfClosure);
        }
    }

    /** Whether the peer has the address and port that the client reports, so that no proxy or NAT is in between. */
    public static boolean isDirect(Channel channel, String clientAddress) {
        int colon = clientAddress.lastIndexOf(':');
        return colon > 0
                && channel.remoteAddress() instanceof InetSocketAddress peer
                && clientAddress.substring(colon + 1).equals(Integer.toString(peer.getPort()))
                // Each host has its own name for the zone of an IPv6 address.
                && peer.getAddress()
                        .equals(NetUtil.createInetAddressFromIpAddressString(
                                clientAddress.substring(0, colon).replaceFirst("%[^]]*", "")));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!hasFailed && cause instanceof IOException && isLocal(context.channel())) {
            onGone.run();
        }
        hasFailed = true;
        context.fireExceptionCaught(cause);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the result of closing is not needed
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean isInputEnd = event instanceof ChannelInputShutdownEvent;
        if (isInputEnd && !hasFailed && isBareFin(context.channel())) {
            onGone.run();
        }
        context.fireUserEventTriggered(event);
        if (isInputEnd && !allowedHalfClosure) {
            context.close();
        }
    }

    private static boolean isBareFin(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return (tls == null || !(tls.engine().isInboundDone() || tls.engine().isOutboundDone())) && isFin(channel);
    }

    /**
     * Whether a FIN has ended the channel's input. This asks the kernel where possible, because a read after a reset
     * can also return the end of the stream.
     */
    public static boolean isFin(Channel channel) {
        if (!channel.isActive()) {
            return false;
        }
        if (channel instanceof EpollSocketChannel epoll) {
            return epoll.tcpInfo().state() == CLOSE_WAIT;
        }
        if (channel instanceof IoUringSocketChannel uring) {
            return uring.tcpInfo().state() == CLOSE_WAIT;
        }
        return channel instanceof DuplexChannel duplex && !duplex.isOutputShutdown();
    }
}
