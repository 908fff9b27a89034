package io.flomd.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.concurrent.TimeUnit;

/**
 * Delays the end of the client's input while a step of the handshake runs. At this event, the TLS handler of Netty 4.2
 * drops messages that have arrived behind the handshake.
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
