package io.flomd.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that an interrupt never closes a Unix domain socket, because closing the socket would release the client's
 * locks.
 */
class UnixTransportTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void completesWriteToFullSocketWhenThreadIsInterrupted(@TempDir Path folder) throws Exception {
        Path path = folder.resolve("s");
        byte[] moreThanTheBuffer = new byte[2_000_000];
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(path));
            UnixTransport transport = UnixTransport.connect(path, LIMIT, opened -> {});
            FutureTask<Boolean> write = new FutureTask<>(() -> {
                try {
                    Thread.currentThread().interrupt();
                    transport.write(moreThanTheBuffer);
                    return Thread.interrupted();
                } finally {
                    transport.close();
                }
            });
            new Thread(write).start();
            try (SocketChannel server = listener.accept()) {
                assertThat(Channels.newInputStream(server).readAllBytes()).hasSize(moreThanTheBuffer.length);
            }
            assertThat(write).as("the interrupt status").succeedsWithin(LIMIT).isEqualTo(true);
        }
    }
}
