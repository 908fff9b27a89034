package io.flomd.socket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.Consumer;

/**
 * Tells from the first byte of a connection whether the client speaks TLS. It then passes the bytes on and removes
 * itself. Neither a FLoM message nor an HTTP request can begin like a TLS record.
 */
public final class TlsDetector extends ChannelInboundHandlerAdapter {
    private static final byte HANDSHAKE_RECORD = 22;

    private final Consumer<Boolean> onDetected;

    /** @param onDetected arranges the handlers behind this one; its argument is true for TLS */
    public TlsDetector(Consumer<Boolean> onDetected) {
        this.onDetected = onDetected;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes && bytes.isReadable()) {
            onDetected.accept(bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD);
            context.pipeline().remove(this);
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.read();
    }
}
