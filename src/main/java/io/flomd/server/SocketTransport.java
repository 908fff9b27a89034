package io.flomd.server;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.Errors;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerDomainSocketChannel;
import io.netty.channel.uring.IoUringServerSocketChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import jdk.net.ExtendedSocketOptions;

/** System interface for sockets, with the options of accepted ones. */
public enum SocketTransport {
    /** Linux only. */
    EPOLL,
    /** Linux only, if permitted. One system call per iteration reads and writes all sockets. */
    IO_URING,
    /**
     * Any system. It lacks TCP_USER_TIMEOUT, without which keepalive does not detect a vanished peer while data is
     * unacknowledged.
     */
    NIO;

    /**
     * Linux error numbers of ETIMEDOUT, ENETUNREACH and EHOSTUNREACH. The last two come from a router or the neighbour
     * table.
     */
    private static final Set<Integer> TIMEOUT_ERRNOS = Set.of(110, 101, 113);

    /**
     * Maximum number of bytes read from a client at once. Requests wait in memory until earlier ones are answered, and
     * there must be room for the maximum number of clients.
     */
    static final int MAX_BYTES_READ = 4096;

    static final RecvByteBufAllocator READS = new AdaptiveRecvByteBufAllocator(64, 2048, MAX_BYTES_READ);

    public static SocketTransport preferred() {
        return Epoll.isAvailable() ? EPOLL : NIO;
    }

    /** @throws ListenException if this system lacks the transport */
    IoHandlerFactory handlers() {
        return switch (this) {
            case EPOLL -> EpollIoHandler.newFactory();
            case IO_URING -> ioUring();
            case NIO -> NioIoHandler.newFactory();
        };
    }

    /** Creates a listening channel. {@link #NIO} supports only TCP. */
    ServerChannel newListener(boolean isLocal) {
        return switch (this) {
            case EPOLL -> isLocal ? new EpollServerDomainSocketChannel() : new EpollServerSocketChannel();
            case IO_URING -> isLocal ? new IoUringServerDomainSocketChannel() : new IoUringServerSocketChannel();
            case NIO -> new NioServerSocketChannel();
        };
    }

    private static IoHandlerFactory ioUring() {
        Throwable missing = IoUring.unavailabilityCause();
        if (missing != null) {
            throw new ListenException(
                    "io_uring cannot be used here: " + missing.getMessage() + "; set flom.server.transport to epoll",
                    missing);
        }
        return IoUringIoHandler.newFactory();
    }

    /** Whether the system receives written data only at the end of an event loop's iteration. */
    boolean sendsLater() {
        return this == IO_URING;
    }

    /**
     * Whether the system gave up the peer after a timeout, rather than after a reset. Either the peer was silent, or it
     * had no room for answers.
     */
    static boolean isPeerTimeout(Throwable cause) {
        return cause instanceof Errors.NativeIoException failure && TIMEOUT_ERRNOS.contains(-failure.expectedErr());
    }

    Map<ChannelOption<?>, Object> acceptedOptions(ServerSettings.Keepalive keepalive) {
        Map<ChannelOption<?>, Object> options = new LinkedHashMap<>();
        options.put(ChannelOption.RECVBUF_ALLOCATOR, READS);
        options.put(ChannelOption.TCP_NODELAY, true);
        options.put(ChannelOption.SO_KEEPALIVE, true);
        int detectionMillis =
                (int) Math.min(Integer.MAX_VALUE, keepalive.detectionTime().toMillis());
        switch (this) {
            case EPOLL -> {
                options.put(EpollChannelOption.TCP_KEEPIDLE, keepalive.timeSeconds());
                options.put(EpollChannelOption.TCP_KEEPINTVL, keepalive.intervalSeconds());
                options.put(EpollChannelOption.TCP_KEEPCNT, keepalive.probes());
                options.put(EpollChannelOption.TCP_USER_TIMEOUT, detectionMillis);
            }
            case IO_URING -> {
                options.put(IoUringChannelOption.TCP_KEEPIDLE, keepalive.timeSeconds());
                options.put(IoUringChannelOption.TCP_KEEPINTVL, keepalive.intervalSeconds());
                options.put(IoUringChannelOption.TCP_KEEPCNT, keepalive.probes());
                options.put(IoUringChannelOption.TCP_USER_TIMEOUT, detectionMillis);
            }
            case NIO -> {
                options.put(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), keepalive.timeSeconds());
                options.put(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), keepalive.intervalSeconds());
                options.put(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), keepalive.probes());
            }
        }
        return options;
    }
}
