package io.flomd.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.web.ManagementPath;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

class ListingLimitTest {
    @ParameterizedTest
    @CsvSource({
        "/locks, true",
        "/locks/a, true",
        "/manage/locks, true",
        "/manage/locks/a, true",
        "/manage/health, false",
        "/, false"
    })
    void limitsConcurrentRequestsForLockList(String path, boolean limited) {
        AtomicInteger refused = new AtomicInteger();
        ListingLimit limit = new ListingLimit(new ManagementPath("/manage/"), 1, refused::incrementAndGet);
        Disposable unread =
                limit.filter(exchange("/locks"), passed -> Mono.never()).subscribe();
        MockServerWebExchange next = exchange(path);
        limit.filter(next, passed -> Mono.empty()).block();
        assertThat(next.getResponse().getStatusCode()).isEqualTo(limited ? HttpStatus.SERVICE_UNAVAILABLE : null);
        assertThat(refused).hasValue(limited ? 1 : 0);
        unread.dispose();
        MockServerWebExchange last = exchange(path);
        limit.filter(last, passed -> Mono.empty()).block();
        assertThat(last.getResponse().getStatusCode()).isNull();
    }

    private static MockServerWebExchange exchange(String path) {
        return MockServerWebExchange.from(MockServerHttpRequest.get(path));
    }
}
