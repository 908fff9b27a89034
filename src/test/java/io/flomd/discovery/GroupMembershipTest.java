package io.flomd.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.SystemRequirements;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests joining the multicast group, with both epoll and NIO. */
class GroupMembershipTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsWhatTheKernelHasJoined(boolean epoll) throws Exception {
        SystemRequirements.requireProc();
        NetworkInterface loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());
        DiscoverySocket socket = open(epoll);
        GroupMembership joined =
                GroupMembership.join(socket.channel(), InetAddress.getByName("239.255.77.91"), List.of(loopback));
        GroupMembership wrongFamily =
                GroupMembership.join(socket.channel(), InetAddress.getByName("ff15::1"), List.of(loopback));
        assertThat(joined.joinedNames()).containsExactly(loopback.getName());
        assertThat(joined.isCurrent(List.of(loopback))).isTrue();
        assertThat(joined.isCurrent(List.of())).isFalse();
        assertThat(wrongFamily.joinedNames()).isEmpty();
        assertThat(wrongFamily.refusals()).singleElement().asString().startsWith(loopback.getName() + ": ");

        socket.close();
        await().until(() -> !joined.isCurrent(List.of(loopback)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsOneLineErrorWhenPortIsInUse(boolean epoll) throws Exception {
        try (DatagramSocket other = new DatagramSocket(0, InetAddress.getByName("0.0.0.0"))) {
            assertThatExceptionOfType(DiscoveryException.class)
                    .isThrownBy(() -> DiscoverySocket.open(
                            epoll, false, other.getLocalPort(), 1025, new ChannelInboundHandlerAdapter()))
                    .withMessageContaining("cannot listen on UDP 0.0.0.0: Address already in use. Use a port");
        }
    }

    private static DiscoverySocket open(boolean epoll) {
        return DiscoverySocket.open(epoll, false, 0, 1025, new ChannelInboundHandlerAdapter());
    }
}
