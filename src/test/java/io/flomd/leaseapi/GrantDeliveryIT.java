package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.LoopbackNodes;
import io.flomd.table.LockTable;
import io.flomd.testing.SystemRequirements;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a keep time and the delivery of its grant count at every node, and survive the restart of all nodes. */
@Tag("system")
@Tag("release")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GrantDeliveryIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** Each waiter has a lease and a lock of this name. */
    private static final List<String> WAITERS =
            List.of("streamed", "listedBefore", "listedAfter", "repeated", "untold");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private LoopbackNodes nodes;

    @Test
    void keepsOnlyDeliveredGrantsAcrossNodesAndRestarts(@TempDir Path root) throws Exception {
        SystemRequirements.requirePrograms("setsid");
        try (LoopbackNodes started = new LoopbackNodes(root)) {
            nodes = started;
            await().atMost(LIMIT)
                    .until(() -> nodes.get(0, "/api/v1/cluster").contains("\"level\":" + LockTable.NEWEST_LEVEL));
            assertThat(ask(0, "holder", "PUT", "/locks/1", "ttl=1h&resource=" + String.join("&resource=", WAITERS)))
                    .contains("held");
            for (String waiter : WAITERS) {
                assertThat(ask(0, waiter, "PUT", "/locks/1", "ttl=1h&wait=1h&keep=1h&poll=0&resource=" + waiter))
                        .contains("waiting");
            }
            HttpRequest events = request(1, "streamed", "GET", "/events?renew=false", "");
            try (Stream<String> lines =
                    http.send(events, HttpResponse.BodyHandlers.ofLines()).body()) {
                ask(0, "holder", "DELETE", "", "");
                assertThat(lines.anyMatch("event: granted"::equals)).isTrue();
            }
            assertThat(ask(1, "listedBefore", "GET", "", "")).contains("held");

            IntStream.range(0, LoopbackNodes.COUNT).forEach(nodes::kill);
            IntStream.range(0, LoopbackNodes.COUNT).forEach(nodes::start);
            IntStream.range(0, LoopbackNodes.COUNT).forEach(nodes::awaitReady);

            assertThat(ask(1, "listedAfter", "GET", "", "")).contains("held");
            assertThat(ask(1, "repeated", "PUT", "/locks/1", "resource=repeated"))
                    .contains("held");
            for (String waiter : WAITERS) {
                assertThat(ask(2, waiter, "DELETE", "/locks/1", ""))
                        .as(waiter)
                        .contains(waiter.equals("untold") ? "\"free\"" : "\"kept\"");
            }
        }
    }

    /** Repeats the request after status 503, as a client must during an election. */
    private String ask(int node, String lease, String method, String path, String form) {
        HttpRequest request = request(node, lease, method, path, form);
        return await().atMost(LIMIT)
                .until(
                        () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                        response -> response.statusCode() != 503)
                .body();
    }

    private HttpRequest request(int node, String lease, String method, String path, String form) {
        return HttpRequest.newBuilder(nodes.uri(node, "/api/v1/lease" + path))
                .header("Flom-Lease", "3f0c6c52-7f0a-4a52-9d70-5f5c6a0b-" + lease)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, HttpRequest.BodyPublishers.ofString(form))
                .build();
    }
}
