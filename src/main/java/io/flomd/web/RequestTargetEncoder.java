package io.flomd.web;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import java.util.regex.Pattern;
import reactor.netty.NettyPipeline;

/**
 * Escapes characters that are not allowed in URLs, as browsers do. {@code curl} sends {@code pool[5]}, {@code /größe}
 * and {@code 100%} unescaped, and the framework would answer 400 without a message.
 */
@Sharable
public final class RequestTargetEncoder extends ChannelInboundHandlerAdapter {
    /**
     * A percent sign without two hexadecimal digits, or a character that RFC 3986 allows neither in paths nor in
     * queries.
     */
    private static final Pattern UNESCAPED = Pattern.compile("%(?![0-9A-Fa-f]{2})|[^%A-Za-z0-9\\-._~:/?#@!$&'()*+,;=]");

    /** Adds this handler to the channel if it is an HTTP/1.1 connection. */
    public void watch(Channel channel) {
        if (channel.pipeline().get(NettyPipeline.HttpCodec) != null) {
            channel.pipeline().addAfter(NettyPipeline.HttpCodec, "flomd-request-targets", this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        // Escape only targets that start with a slash. Absolute URLs, which clients send to proxies, are left
        // unchanged.
        if (message instanceof HttpRequest request && request.uri().startsWith("/")) {
            request.setUri(escaped(request.uri()));
        }
        context.fireChannelRead(message);
    }

    /** @param target the raw request target, with one character for each byte */
    static String escaped(String target) {
        return UNESCAPED
                .matcher(target)
                .replaceAll(found -> String.format("%%%02X", (int) found.group().charAt(0)));
    }
}
