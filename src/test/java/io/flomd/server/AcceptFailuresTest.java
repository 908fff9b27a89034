package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flomd.engine.EngineClock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AcceptFailuresTest {
    @Test
    void countsFailureToAcceptConnectionAndPropagatesException() {
        List<String> seen = new ArrayList<>();
        EmbeddedChannel listening = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        listening.pipeline().addFirst(new FlomServer.AcceptFailures("tcp", new RecordingListener(seen)));
        IOException failure = new IOException("Too many open files");
        listening.pipeline().fireExceptionCaught(failure);
        assertThat(seen).containsExactly("rejected NOT_ACCEPTED");
        assertThatThrownBy(listening::checkException).isSameAs(failure);
    }

    @Test
    void reportsAcceptFailuresForTcpAndUnixSocket(@TempDir Path directory) throws IOException {
        assumeTrue(Epoll.isAvailable(), "the native transport is not available: " + Epoll.unavailabilityCause());
        Path path = directory.resolve("flom.sock");
        ServerSettings settings = TestServer.with(TestServer.settings("127.0.0.1"), "socketPath", path.toString());
        try (TestServer server = new TestServer(settings, EngineClock.WALL);
                TestClient tcp = server.connect();
                SocketChannel unix = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            await().until(() -> server.server.open.get() == 2);
            for (Channel accepted : server.server.channels) {
                accepted.parent().pipeline().fireExceptionCaught(new IOException("Too many open files"));
            }
            await().until(() -> Collections.frequency(server.seen, "rejected NOT_ACCEPTED") == 2);
            assertThat(tcp.lock("a")).contains("rc=\"0\"");
            assertThat(unix.isOpen()).isTrue();
        }
    }
}
