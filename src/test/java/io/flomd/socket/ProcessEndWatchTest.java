package io.flomd.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProcessEndWatchTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final AtomicBoolean isGone = new AtomicBoolean();
    private Socket client;
    private Channel channel;

    @BeforeEach
    void connect() throws Exception {
        try (ServerSocketChannel listener = ServerSocketChannel.open()) {
            listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            client = new Socket(
                    InetAddress.getLoopbackAddress(), listener.socket().getLocalPort());
            channel = new NioSocketChannel(listener.accept());
            loop.register(channel).get();
        }
    }

    @AfterEach
    void close() throws Exception {
        client.close();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
    }

    @Test
    void reportsUnannouncedCloseOfDirectConnection() throws Exception {
        watch(client.getLocalPort());
        assertThat(isGoneAfterClose()).isTrue();
    }

    @Test
    void ignoresReset() throws Exception {
        watch(client.getLocalPort());
        client.setSoLinger(true, 0);
        assertThat(isGoneAfterClose()).isFalse();
    }

    @Test
    void ignoresCloseByProxy() throws Exception {
        watch(client.getLocalPort() - 1);
        assertThat(isGoneAfterClose()).isFalse();
    }

    @Test
    void ignoresAnnouncedClose() throws Exception {
        watch(client.getLocalPort());
        loop.submit(() -> ProcessEndWatch.end(channel)).get();
        assertThat(isGoneAfterClose()).isFalse();
    }

    @Test
    void ignoresCloseThatServerBegan() throws Exception {
        watch(client.getLocalPort());
        channel.close().get();
        assertThat(isGoneAfterClose()).isFalse();
    }

    private void watch(int reportedPort) throws Exception {
        String address = client.getLocalAddress().getHostAddress() + ":" + reportedPort;
        loop.submit(() -> ProcessEndWatch.begin(channel, address, () -> isGone.set(true)))
                .get();
    }

    private boolean isGoneAfterClose() throws Exception {
        client.close();
        channel.closeFuture().get(1, TimeUnit.MINUTES);
        return loop.submit(isGone::get).get();
    }
}
