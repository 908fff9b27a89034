package io.flomd.web;

import java.nio.charset.StandardCharsets;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpResponse;
import reactor.core.publisher.Mono;

/** Writes an error response as one line of text, for requests that are not part of the JSON API. */
public final class PlainTextError {
    private static final MediaType TYPE = new MediaType(MediaType.TEXT_PLAIN, StandardCharsets.UTF_8);

    private PlainTextError() {}

    public static Mono<Void> write(ServerHttpResponse response, HttpStatus status, String line) {
        response.setStatusCode(status);
        response.getHeaders().setContentType(TYPE);
        return response.writeWith(
                Mono.fromSupplier(() -> response.bufferFactory().wrap((line + "\n").getBytes(StandardCharsets.UTF_8))));
    }
}
