package io.flomd.image;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A stand-in for systemd's notification socket that records the messages it receives. */
public final class SystemdNotifySocket extends SimpleChannelInboundHandler<DomainDatagramPacket>
        implements AutoCloseable {
    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final List<String> messages = new CopyOnWriteArrayList<>();

    /** @param socket a path, or a NUL character followed by the name of an abstract socket */
    public SystemdNotifySocket(String socket) {
        new Bootstrap()
                .group(thread)
                .channel(EpollDomainDatagramChannel.class)
                .handler(this)
                .bind(new DomainSocketAddress(socket))
                .syncUninterruptibly();
    }

    /** Returns all lines received so far. */
    public List<String> lines() {
        return messages.stream().flatMap(String::lines).toList();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
        messages.add(packet.content().toString(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        thread.shutdownGracefully().syncUninterruptibly();
    }
}
