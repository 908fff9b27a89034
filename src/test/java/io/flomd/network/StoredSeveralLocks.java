package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks the requests for several locks that an HTTP client has made at table level 3, where each lock is a request of
 * its own in the lock table. {@code src/test/resources/formats/README.md} describes them.
 */
final class StoredSeveralLocks {
    private static final String OWNER = "Flom-Lease: sample-of-a-lease-0123456789abcdef";
    private static final String BLOCKER = "Flom-Lease: sample-of-a-blocker-0123456789abcdef";
    private static final String LEASE = "/api/v1/lease";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final StoredNodes nodes;
    private final Properties tokens;

    StoredSeveralLocks(StoredNodes nodes, Properties tokens) {
        this.nodes = nodes;
        this.tokens = tokens;
    }

    /** Checks that the client sees its own request numbers and its tokens, and that nobody else gets the locks. */
    void requireStoredState() {
        assertThat(requests())
                .containsExactly(
                        "1 /finished/one held " + tokens.getProperty("/finished/one"),
                        "1 /finished/two held " + tokens.getProperty("/finished/two"),
                        "2 /unfinished/one held " + tokens.getProperty("/unfinished/one"),
                        "2 /unfinished/two waiting -");
        assertThat(busy()).containsExactly("/finished/one", "/finished/two", "/unfinished/one", "/unfinished/two");
    }

    /** Lets the unfinished request get its last lock, and checks that each release frees the locks of one request. */
    void requireCleanRelease() {
        nodes.delete(LEASE, BLOCKER);
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(requests()).last().asString().startsWith("2 /unfinished/two held "));
        nodes.delete(LEASE + "/locks/1", OWNER);
        assertThat(busy()).containsExactly("/unfinished/one", "/unfinished/two");
        nodes.delete(LEASE + "/locks/2", OWNER);
        assertThat(busy()).isEmpty();
        assertThat(requests()).isEmpty();
    }

    /** Checks that the end of the lease frees its locks and cancels its waiting request. */
    void requireCleanEndOfLease() {
        nodes.delete(LEASE, OWNER);
        assertThat(busy()).containsExactly("/unfinished/two");
        nodes.delete(LEASE, BLOCKER);
        assertThat(busy()).isEmpty();
    }

    private List<String> requests() {
        JsonNode lease = JsonMapper.shared().readTree(nodes.get(LEASE, OWNER).get(0));
        return lease.required("locks")
                .valueStream()
                .map(lock -> String.join(
                        " ",
                        lock.path("number").asString(),
                        lock.path("resource").asString(),
                        lock.path("state").asString(),
                        lock.path("token").asString("-")))
                .toList();
    }

    private List<String> busy() {
        return Stream.of("/finished/one", "/finished/two", "/unfinished/one", "/unfinished/two")
                .filter(name -> KnownResources.isBusy(nodes.sockets().get(0), name))
                .toList();
    }
}
