package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.web.server.adapter.ForwardedHeaderTransformer;

class LoopbackTrustTest {
    /** Simulates {@code server.forward-headers-strategy=framework}. */
    @ParameterizedTest
    @CsvSource({
        "192.0.2.7, 192.0.2.7",
        "127.0.0.1, 127.0.0.1",
        "'127.0.0.1, 192.0.2.7', 127.0.0.1",
        "unknown, 0.0.0.0",
        "192.0.2.7:4711, 192.0.2.7",
        "[2001:db8::1], 2001:db8:0:0:0:0:0:1",
        "[2001:db8::1]:4711, 2001:db8:0:0:0:0:0:1"
    })
    void doesNotTrustAddressFromForwardedHeader(String header, String address) {
        MockServerHttpRequest request = MockServerHttpRequest.get("/")
                .remoteAddress(new InetSocketAddress("127.0.0.1", 4711))
                .header("X-Forwarded-For", header)
                .build();
        Caller caller = new LoopbackTrust(true, "")
                .caller(MockServerWebExchange.builder(request)
                        .build()
                        .mutate()
                        .request(new ForwardedHeaderTransformer(false).apply(request))
                        .build());
        assertThat(caller.role()).isEqualTo(Role.NONE);
        assertThat(caller.address()).isEqualTo(address);
    }
}
