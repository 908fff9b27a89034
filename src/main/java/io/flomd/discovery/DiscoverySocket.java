package io.flomd.discovery;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** The responder's UDP socket and the single thread that serves it. */
record DiscoverySocket(EventLoopGroup loop, DatagramChannel channel) {
    /** Number of datagrams read with one system call, where that is supported. */
    static final int DATAGRAMS_PER_CALL = 16;

    private static final int STOP_LIMIT_SECONDS = 5;

    /**
     * Opens a socket on the wildcard address, because a socket bound to the multicast group's address would not receive
     * unicast queries.
     *
     * @param epoll whether to use Linux' native transport, which reads many datagrams with one call
     * @param datagramBytes buffer for one datagram; longer ones are truncated
     * @throws DiscoveryException if the port is unavailable
     */
    static DiscoverySocket open(boolean epoll, boolean ipv6, int port, int datagramBytes, ChannelHandler handler) {
        SocketProtocolFamily family = ipv6 ? SocketProtocolFamily.INET6 : SocketProtocolFamily.INET;
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory("flom-discovery", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channelFactory(() -> epoll ? new EpollDatagramChannel(family) : new NioDatagramChannel(family))
                // Allow the port to be shared, because several servers on one host may answer queries for the same
                // multicast group.
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(epoll ? datagramBytes * DATAGRAMS_PER_CALL : datagramBytes))
                .handler(handler);
        if (epoll) {
            bootstrap.option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, datagramBytes);
        }
        String wildcard = ipv6 ? "::" : "0.0.0.0";
        ChannelFuture bound =
                bootstrap.bind(new InetSocketAddress(wildcard, port)).awaitUninterruptibly();
        Throwable cause = bound.cause();
        if (cause != null) {
            close(loop);
            throw new DiscoveryException(
                    "flom.daemon.multicast-port = " + port + ": cannot listen on UDP " + wildcard + ": "
                            + textOf(cause)
                            + ". Use a port that no other program has bound exclusively, or 0",
                    cause);
        }
        return new DiscoverySocket(loop, (DatagramChannel) bound.channel());
    }

    void close() {
        channel.close().awaitUninterruptibly();
        close(loop);
    }

    private static void close(EventLoopGroup loop) {
        loop.shutdownGracefully(0, STOP_LIMIT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /**
     * Returns the message of an I/O error without the system call name and error number that the native transport
     * prepends.
     */
    static String textOf(Throwable cause) {
        String message = cause.getMessage();
        return message == null
                ? cause.getClass().getSimpleName()
                : message.substring(message.lastIndexOf(": ") < 0 ? 0 : message.lastIndexOf(": ") + 2);
    }
}
