package io.flomd.config;

import io.flomd.config.settings.TlsProperties;
import io.flomd.socket.TlsDetector;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import reactor.netty.NettyPipeline;

/** Lets a connection to an HTTPS port use plain HTTP instead, and reports its client. */
final class PlaintextHttp extends ChannelInboundHandlerAdapter {
    private final UnsecuredClients clients;

    private PlaintextHttp(UnsecuredClients clients) {
        this.clients = clients;
    }

    /** Prepares a connection that is not active yet. */
    static void allow(Channel channel, UnsecuredClients clients) {
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(NettyPipeline.SslHandler) != null) {
            pipeline.addBefore(NettyPipeline.SslHandler, "flomd-tls-detector", new TlsDetector(isTls -> {
                if (!isTls) {
                    removeTls(pipeline);
                    pipeline.addAfter(NettyPipeline.HttpCodec, "flomd-plaintext", new PlaintextHttp(clients));
                }
            }));
        }
    }

    /** Reactor Netty's reader holds back the activation until the handshake has ended, so it is made up for here. */
    private static void removeTls(ChannelPipeline pipeline) {
        ChannelHandlerContext reader = pipeline.context(NettyPipeline.SslReader);
        pipeline.remove(NettyPipeline.SslReader);
        pipeline.remove(NettyPipeline.SslHandler);
        reader.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request
                && context.channel().remoteAddress() instanceof InetSocketAddress peer) {
            Runnable onClosed = clients.onConnected(
                    TlsProperties.HTTP, peer.getAddress(), request.headers().get(HttpHeaderNames.USER_AGENT));
            context.channel().closeFuture().addListener(closed -> onClosed.run());
            context.pipeline().remove(this);
        }
        context.fireChannelRead(message);
    }
}
