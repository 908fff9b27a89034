package io.flomd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.wire.ReturnCode;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how host names and link-local addresses are resolved. */
class HostResolverTest {
    private static final LockRequest REQUEST = LockRequest.of("r");

    @ParameterizedTest
    @ValueSource(strings = {"", " "})
    void rejectsEmptyHostName(String host) {
        for (ServerAddress address :
                List.of(new ServerAddress.Tcp(host, 28015), new ServerAddress.Multicast(host, 28015))) {
            try (FlomClient client = new FlomClient(ClientSettings.of(address))) {
                assertThatThrownBy(() -> client.acquire(REQUEST))
                        .isInstanceOfSatisfying(
                                FlomException.class, e -> assertThat(e.code()).isEqualTo(ReturnCode.GETADDRINFO_ERROR))
                        .hasMessageContaining("empty");
            }
        }
    }

    @Test
    void addsInterfaceScopeToLinkLocalAddress() throws Exception {
        NetworkInterface loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());
        InetAddress address = HostResolver.resolve("fe80::1", 1, loopback)[0].getAddress();
        assertThat(((Inet6Address) address).getScopeId()).isEqualTo(loopback.getIndex());
        assertThat(HostResolver.resolve("127.0.0.1", 1, loopback)[0].getAddress())
                .isEqualTo(InetAddress.getByName("127.0.0.1"));
    }
}
