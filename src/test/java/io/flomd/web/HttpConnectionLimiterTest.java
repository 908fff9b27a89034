package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HttpConnectionLimiterTest {
    private final AtomicInteger tooMany = new AtomicInteger();
    private final HttpConnectionLimiter connections =
            new HttpConnectionLimiter(1, 0, Duration.ofMinutes(10), tooMany::incrementAndGet, () -> {});

    private EmbeddedChannel connect() {
        return new EmbeddedChannel(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                connections.watch(channel);
            }
        });
    }

    /**
     * Returns a fake channel whose pipeline still contains the handler. This simulates what another thread sees just
     * before the connection closes.
     */
    private static Channel seenBefore(ChannelHandler handler) {
        Object pipeline = Proxy.newProxyInstance(
                Channel.class.getClassLoader(),
                new Class<?>[] {ChannelPipeline.class},
                (proxy, called, given) -> handler);
        return (Channel) Proxy.newProxyInstance(
                Channel.class.getClassLoader(), new Class<?>[] {Channel.class}, (proxy, called, given) -> pipeline);
    }

    @Test
    void decrementsConnectionCountOnlyOnceWhenConnectionCloses() {
        EmbeddedChannel gone = connect();
        Channel seen = seenBefore(gone.pipeline().get("flomd-http-connections"));
        gone.close();
        HttpConnectionLimiter.beginLongWait(seen);
        connect();
        assertThat(tooMany).hasValue(0);
        connect();
        assertThat(tooMany).hasValue(1);
    }

    /**
     * The response is written in pieces that fit into the kernel's buffer, so only the TCP timeout can detect the
     * stalled client.
     */
    @Test
    void detectsClientThatStopsReading() throws Exception {
        assumeTrue(Epoll.isAvailable(), "only epoll can set the system's timeout");
        AtomicInteger unread = new AtomicInteger();
        HttpConnectionLimiter limiter =
                new HttpConnectionLimiter(1, 0, Duration.ofMillis(300), () -> {}, unread::incrementAndGet);
        CompletableFuture<Channel> accepted = new CompletableFuture<>();
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (Socket client = new Socket()) {
            Channel server = new ServerBootstrap()
                    .group(loop)
                    .channel(EpollServerSocketChannel.class)
                    .childHandler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            limiter.watch(channel);
                            HttpConnectionLimiter.beginLongWait(channel);
                            accepted.complete(channel);
                        }
                    })
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel();
            client.setReceiveBufferSize(1_024);
            client.connect(server.localAddress());
            Channel connection = accepted.get(2, TimeUnit.MINUTES);

            await().atMost(2, TimeUnit.MINUTES).until(() -> {
                connection.writeAndFlush(Unpooled.wrappedBuffer(new byte[1_024]));
                return !connection.isOpen();
            });

            await().atMost(2, TimeUnit.MINUTES).until(() -> unread.get() == 1);
        } finally {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }
}
