package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class SocketTransportTest {
    @Test
    void neverGrowsReadBufferBeyondMaximumSize() {
        EmbeddedChannel channel = new EmbeddedChannel();
        var reads = SocketTransport.READS.newHandle();
        for (int i = 0; i < 100; i++) {
            reads.reset(channel.config());
            int bytes = reads.guess();
            assertThat(bytes).isBetween(64, SocketTransport.MAX_BYTES_READ);
            reads.attemptedBytesRead(bytes);
            reads.lastBytesRead(bytes);
            reads.readComplete();
        }
        assertThat(SocketTransport.preferred().acceptedOptions(new ServerSettings.Keepalive(60, 10, 6)))
                .containsValue(SocketTransport.READS);
    }
}
