package io.flomd.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.wire.TableIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares flomd's discovery replies with recorded replies of the original FLoM server. */
class DiscoveryReplyTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 127.0.0.1, 31061, 127.0.0.1",
        "localhost, 127.0.0.1, 31063, localhost",
        "0.0.0.0,   0.0.0.0,   31065, ''",
        "::,        ::,        31065, ''",
        "'',        0.0.0.0,   40249, ''",
        "::1,       ::1,       31069, ::1",
        "fe80::1%2, fe80::1,   28015, fe80::1",
    })
    void advertisesConfiguredListenAddressUnlessItIsAWildcard(String configured, String bound, int port, String told)
            throws Exception {
        assertThat(encoded("", configured, bound, port))
                .isEqualTo("<?xml version=\"1.0\" encoding=\"UTF-8\" ?><msg level=\"3\" verb=\"4\" step=\"16\">"
                        + "<network address=\"" + told + "\" port=\"" + port + "\"/></msg>");
    }

    @Test
    void prefersAdvertisedAddressOverListenAddress() throws Exception {
        assertThat(encoded("node-7.example", "0.0.0.0", "0.0.0.0", 28015)).contains("address=\"node-7.example\"");
        assertThat(encoded("192.0.2.7", "127.0.0.1", "127.0.0.1", 28015)).contains("address=\"192.0.2.7\"");
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.7, 0.0.0.0, true", "192.0.2.7, ::, true", "192.0.2.7, 192.0.2.8, false", "'', 0.0.0.0, false"})
    void offersSourceAddressOnlyIfServerListensOnAllAddresses(String advertised, String bound, boolean offers)
            throws Exception {
        assertThat(encoded(advertised, bound, bound, 28015).contains("step=\"16\" wildcard=\"1\">"))
                .isEqualTo(offers);
    }

    private static String encoded(String advertised, String configured, String bound, int port)
            throws UnknownHostException {
        DiscoveryResponder.Settings settings = TestResponder.settings()
                .withUnicast(configured)
                .withAdvertised(advertised)
                .build();
        return new String(
                settings.answer(new InetSocketAddress(InetAddress.getByName(bound), port), null),
                StandardCharsets.UTF_8);
    }

    /** FLoM ignores unknown attributes on the msg element, but rejects them on the network element. */
    @Test
    void writesIdentityWhereFlomIgnoresIt() {
        byte[] answer = TestResponder.settings()
                .build()
                .answer(new InetSocketAddress(28_015), new TableIdentity("t1", TableIdentity.Kind.TEMPORARY));
        assertThat(answer)
                .asString(StandardCharsets.UTF_8)
                .endsWith("step=\"16\" table=\"t1\" kind=\"temporary\"><network address=\"\" port=\"28015\"/></msg>");
    }
}
