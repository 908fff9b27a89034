package io.flomd.config;

import static org.springframework.web.reactive.function.server.RequestPredicates.GET;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adds HTTP routes that never complete: {@code /endless} streams data forever, and {@code /actuator/endless} never
 * responds.
 */
@Configuration(proxyBeanMethods = false)
class EndlessHttp {
    private static final byte[] LINE = "and another line\n".repeat(100).getBytes(StandardCharsets.US_ASCII);

    private final AtomicInteger asked = new AtomicInteger();

    @Bean
    RouterFunction<ServerResponse> endlessRoute() {
        Flux<DataBuffer> body =
                Flux.<DataBuffer>generate(sink -> sink.next(DefaultDataBufferFactory.sharedInstance.wrap(LINE)));
        return RouterFunctions.route(GET("/endless"), request -> {
            asked.incrementAndGet();
            return ServerResponse.ok().body(BodyInserters.fromDataBuffers(body));
        });
    }

    @Bean
    Silence silence() {
        return new Silence(asked);
    }

    /** Returns the number of requests that these routes have received. */
    int asked() {
        return asked.get();
    }

    /** An actuator endpoint that accepts a request and never responds. */
    @Endpoint(id = "endless")
    static final class Silence {
        private final AtomicInteger asked;

        private Silence(AtomicInteger asked) {
            this.asked = asked;
        }

        @ReadOperation
        Mono<String> read() {
            asked.incrementAndGet();
            return Mono.never();
        }
    }
}
