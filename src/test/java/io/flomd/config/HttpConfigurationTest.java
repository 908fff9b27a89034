package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.config.settings.Bound;
import io.flomd.config.settings.FlomProperties;
import io.flomd.config.settings.TlsProperties;
import io.flomd.observability.Meters;
import io.flomd.web.ApiMeters;
import io.flomd.web.BrowserSecurityFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import reactor.core.publisher.Mono;

@ExtendWith(OutputCaptureExtension.class)
class HttpConfigurationTest {
    @ParameterizedTest
    @CsvSource({
        "node-1.example, 200",
        "NODE-1.example:8080, 200",
        "node-2.example, 421",
        "locks.example:8080, 200",
        "staging.example, 421"
    })
    void acceptsNodeAddressAndServiceNameInHostHeader(String host, int status, CapturedOutput output) {
        TlsProperties tls;
        try (var context = Bound.run()) {
            tls = context.getBean(TlsProperties.class);
        }
        Meters meters = new Meters(new SimpleMeterRegistry());
        BrowserSecurityFilter filter = new HttpConfiguration()
                .browserSecurityFilter(
                        new FlomProperties.Http(List.of(), 1, 1, Duration.ofSeconds(1), Duration.ofSeconds(1)),
                        new FlomProperties.Discovery(true, "Locks.example", false, "", 1, 1, 1),
                        ClusterPropertiesTest.node("node-1.example:28017", "", "nodes"),
                        tls,
                        null,
                        new ApiMeters(meters));
        MockServerWebExchange exchange =
                MockServerWebExchange.from(MockServerHttpRequest.get("/").header("Host", host));
        filter.filter(exchange, answered -> {
                    answered.getResponse().setStatusCode(HttpStatus.OK);
                    return Mono.empty();
                })
                .block();
        assertThat(exchange.getResponse().getStatusCode()).isEqualTo(HttpStatus.valueOf(status));
        if (status == 421) {
            await().untilAsserted(() -> assertThat(output).contains(host, "flom.http.allowed-hosts"));
        }
    }
}
