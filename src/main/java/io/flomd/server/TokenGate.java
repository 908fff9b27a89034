package io.flomd.server;

import io.flomd.server.protocol.ClientIdentity;
import io.flomd.tls.PeerNames;
import io.flomd.wire.TokenLines;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the token of a TLS client that has no certificate. The connection has no session until the token is accepted,
 * and counts as a handshake for all limits. Use on its event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the results of writing and closing are not needed
final class TokenGate extends ChannelInboundHandlerAdapter {
    private final ServerSettings.Tokens tokens;
    private final Consumer<ClientIdentity> admit;
    private final Consumer<String> reject;
    private final StringBuilder line = new StringBuilder();
    private boolean isDecided;

    /** @param reject logs the reason and closes the connection */
    TokenGate(ServerSettings.Tokens tokens, Consumer<ClientIdentity> admit, Consumer<String> reject) {
        this.tokens = tokens;
        this.admit = admit;
        this.reject = reject;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean hasNoToken = line.isEmpty()
                && bytes.isReadable()
                && bytes.getByte(bytes.readerIndex()) != TokenLines.TOKEN.charAt(0);
        if (hasNoToken && !tokens.areRequired()) {
            admit.accept(ClientIdentity.UNKNOWN);
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes);
            return;
        }
        line.append(bytes.toString(StandardCharsets.ISO_8859_1));
        bytes.release();
        int end = line.indexOf("\n");
        if (hasNoToken) {
            deny(ctx, "this server requires a token");
        } else if (isDecided
                || line.length() > TokenLines.MAX_BYTES
                || (end >= 0 && (end < line.length() - 1 || line.indexOf(TokenLines.TOKEN) != 0))) {
            deny(ctx, "expected one line of at most " + TokenLines.MAX_BYTES + " bytes with the token");
        } else if (end >= 0) {
            verify(ctx, line.substring(TokenLines.TOKEN.length(), end));
        }
    }

    private void verify(ChannelHandlerContext ctx, String token) {
        isDecided = true;
        tokens.verifier()
                .apply(token, ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress())
                .whenCompleteAsync(
                        (verified, failure) -> {
                            if (failure != null) {
                                deny(ctx, String.valueOf(failure.getMessage()));
                            } else if (ctx.channel().isActive()) {
                                send(ctx, TokenLines.ACCEPTED);
                                ctx.pipeline().remove(this);
                                admit.accept(
                                        new ClientIdentity(new PeerNames(verified.name(), List.of()), false, verified));
                            }
                        },
                        ctx.executor());
    }

    private void deny(ChannelHandlerContext ctx, String why) {
        isDecided = true;
        send(ctx, TokenLines.DENIED + why);
        reject.accept(why);
    }

    private static void send(ChannelHandlerContext ctx, String text) {
        ctx.writeAndFlush(Unpooled.copiedBuffer(text + "\n", StandardCharsets.US_ASCII));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (!isDecided) {
            ctx.read();
        }
    }
}
