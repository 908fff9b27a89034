package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer;
import io.flomd.engine.LeaseSecret;
import io.flomd.table.model.LeaseKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The keep time of a request that had to wait applies however its client learns of the grant, and only then. */
class GrantDeliveryTest {
    private ApiServer server = new ApiServer();
    private final String holder = UUID.randomUUID().toString();
    private final String waiter = UUID.randomUUID().toString();

    enum News {
        NONE,
        REPEAT,
        LISTING,
        RENEWAL,
        RENEWING_STREAM,
        PASSIVE_STREAM
    }

    enum End {
        RELEASE,
        CLOSE,
        EXPIRY
    }

    @AfterEach
    void close() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, RELEASE, /a, false",
        "NONE, CLOSE, /a&resource=/b, false",
        "NONE, EXPIRY, /a, false",
        "REPEAT, RELEASE, /a, true",
        "REPEAT, EXPIRY, /a&resource=/b, true",
        "LISTING, RELEASE, /a, true",
        "LISTING, EXPIRY, /a&resource=/b, true",
        "RENEWAL, CLOSE, /a, true",
        "RENEWING_STREAM, RELEASE, /a&resource=/b, true",
        "RENEWING_STREAM, EXPIRY, /a, true",
        "PASSIVE_STREAM, RELEASE, /a, true",
        "PASSIVE_STREAM, CLOSE, /a&resource=/b, true",
        "PASSIVE_STREAM, EXPIRY, /a, false"
    })
    void keepsLockOnlyIfGrantHasReachedItsClient(News news, End end, String names, boolean isKept) throws IOException {
        enqueue(names);
        // What the client sees before the grant is no delivery.
        ask("GET", "", "");
        grant(news, names);
        switch (end) {
            case RELEASE -> ask("DELETE", "/locks/1", "");
            case CLOSE -> ask("DELETE", "", "");
            case EXPIRY -> expire();
        }
        assertThat(isBusy()).isEqualTo(isKept);
    }

    @Test
    void revealsNoGrantWhoseDeliveryCannotBeRecorded() {
        enqueue("/a");
        server.askLease(holder, "DELETE", "", "");
        server.leases.handlesLeft.set(1);
        assertThat(server.askLease(waiter, "GET", "", "").status()).isEqualTo(503);
    }

    private void enqueue(String names) {
        server.askLease(holder, "PUT", "/locks/1", "ttl=1h&resource=/a");
        String form = "ttl=1h&wait=1h&keep=1h&poll=0&resource=" + names;
        assertThat(server.askLease(waiter, "PUT", "/locks/1", form).status()).isEqualTo(202);
    }

    private void grant(News news, String names) throws IOException {
        if (news == News.RENEWING_STREAM || news == News.PASSIVE_STREAM) {
            grantOnStream("/events?renew=" + (news == News.RENEWING_STREAM));
            return;
        }
        server.askLease(holder, "DELETE", "", "");
        switch (news) {
            case REPEAT -> ask("PUT", "/locks/1", "resource=" + names);
            case LISTING -> ask("GET", "", "");
            case RENEWAL -> ask("PUT", "", "");
            // This response lists no requests.
            default -> ask("POST", "", "");
        }
    }

    private void grantOnStream(String path) throws IOException {
        try (Socket socket = server.beginToAskLease(waiter, "GET", path, "")) {
            socket.setSoTimeout(60_000);
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertThat(in.lines().anyMatch(":"::equals)).isTrue();
            server.askLease(holder, "DELETE", "", "");
            assertThat(in.lines().anyMatch("event: granted"::equals)).isTrue();
        }
    }

    private void expire() {
        ask("POST", "", "ttl=1s");
        LeaseKey key = LeaseSecret.keyOf(waiter);
        await().atMost(Duration.ofMinutes(1)).until(() -> server.leases.query(table -> table.lease(key) == null));
    }

    private void ask(String method, String path, String form) {
        assertThat(server.askLease(waiter, method, path, form).status()).isEqualTo(200);
    }

    private boolean isBusy() {
        String other = UUID.randomUUID().toString();
        return server.askLease(other, "PUT", "/locks/1", "ttl=1h&resource=/a").status() == 409;
    }
}
