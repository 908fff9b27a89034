package io.flomd.client.transport;

import static io.flomd.testing.ScriptedServer.first;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.Keepalive;
import io.flomd.testing.ScriptedServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the keepalive settings reach the socket. */
class TcpTransportTest {

    @Test
    void appliesKeepaliveSettingsToSocket() throws Exception {
        try (ScriptedServer server = new ScriptedServer(first(0))) {
            TcpTransport transport = TcpTransport.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()),
                    Duration.ofSeconds(1),
                    new Keepalive(33, 4, 5),
                    opened -> {});
            assertThat(transport.socket().getOption(java.net.StandardSocketOptions.SO_KEEPALIVE))
                    .isTrue();
            assertThat(transport.socket().getOption(jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE))
                    .isEqualTo(33);
            assertThat(transport.socket().getOption(jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL))
                    .isEqualTo(4);
            assertThat(transport.socket().getOption(jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT))
                    .isEqualTo(5);
            assertThat(transport.socket().getTcpNoDelay()).isTrue();
            transport.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "32767, 32767, 127, 32767, 32767, 127",
        "32768, 4, 5, 32767, 4, 5",
        "3, 32768, 5, 3, 32767, 5",
        "3, 4, 128, 3, 4, 127",
        "2147483647, 2147483647, 2147483647, 32767, 32767, 127"
    })
    void capsKeepaliveSettingsAtLinuxLimits(
            int time, int interval, int probes, int systemTime, int systemInterval, int systemProbes) throws Exception {
        try (ScriptedServer server = new ScriptedServer(first(0))) {
            TcpTransport transport = TcpTransport.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()),
                    Duration.ofSeconds(30),
                    new Keepalive(time, interval, probes),
                    opened -> {});
            assertThat(transport.socket().getOption(jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE))
                    .isEqualTo(systemTime);
            assertThat(transport.socket().getOption(jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL))
                    .isEqualTo(systemInterval);
            assertThat(transport.socket().getOption(jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT))
                    .isEqualTo(systemProbes);
            transport.close();
        }
    }
}
