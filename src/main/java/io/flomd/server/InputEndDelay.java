package io.flomd.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.concurrent.TimeUnit;

/**
 * Delays the end-of-input event while a TLS handshake step is running. If Netty 4.2's TLS handler received that event
 * during a step, it would drop any messages that the client sent directly after the handshake.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the scheduled retry has no result
final class InputEndDelay extends ChannelInboundHandlerAdapter {
    private static final int PAUSE_MILLIS = 10;

    private final HandshakeTasks tasks;

    InputEndDelay(HandshakeTasks tasks) {
        this.tasks = tasks;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent && tasks.isRunning()) {
            ctx.executor().schedule(() -> userEventTriggered(ctx, event), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }
}
