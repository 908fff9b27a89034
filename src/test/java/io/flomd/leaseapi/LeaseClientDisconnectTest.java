package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer;
import io.flomd.admin.api.ApiServer.Answer;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests lease clients that disconnect before they have received their response. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class LeaseClientDisconnectTest {
    private static final int REQUESTS = Integer.getInteger("requests", 1_000);
    private static final int LEASES = 16;

    private final ApiServer server = new ApiServer();
    private final List<String> secrets =
            Stream.generate(() -> UUID.randomUUID().toString()).limit(LEASES).toList();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void returnsSameLockWhenRequestIsRepeatedAfterDisconnect() {
        Set<String> tokens = ConcurrentHashMap.newKeySet();
        IntStream.range(0, REQUESTS).parallel().forEach(i -> {
            askAndGo(i);
            Answer again = ask(i);
            assertThat(again.status()).as(again.body().toString()).isEqualTo(200);
            tokens.add(again.body().get("token").asString());
        });
        assertThat(tokens).hasSize(REQUESTS);
        assertThat(server.grants).as("of so many locks").hasValue(REQUESTS);
        Set<String> held = new HashSet<>();
        for (String secret : secrets) {
            server.askLease(secret, "GET", "", "")
                    .body()
                    .get("locks")
                    .forEach(lock -> held.add(lock.get("token").asString()));
        }
        assertThat(held).isEqualTo(tokens);
        secrets.forEach(secret -> server.askLease(secret, "DELETE", "", ""));
        IntStream.range(0, REQUESTS)
                .parallel()
                .forEach(i -> assertThat(ask(i).status())
                        .as("after the end of its lease")
                        .isEqualTo(410));
        assertThat(server.grants).hasValue(REQUESTS);
        await().until(server.server.engine::isIdle);
        await().untilAsserted(() -> assertThat(server.leases.open).isEmpty());
    }

    private Answer ask(int i) {
        return server.askLease(secrets.get(i % LEASES), "PUT", "/locks/" + (i + 1), form(i));
    }

    /**
     * Sends a request and disconnects. For half of the requests, the client disconnects immediately. For the other
     * half, it disconnects when the response starts to arrive.
     */
    private void askAndGo(int i) {
        try (Socket socket = server.beginToAskLease(secrets.get(i % LEASES), "PUT", "/locks/" + (i + 1), form(i))) {
            if (i / LEASES % 2 == 0) {
                assertThat(socket.getInputStream().read()).isEqualTo('H');
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String form(int i) {
        return "ttl=1h&resource=/repeated/" + i;
    }

    @Test
    void leaksNoHandlesOrLeasesWhenClientDisconnectsDuringLongPoll() throws IOException {
        String holder = secrets.get(0);
        server.askLease(holder, "PUT", "/locks/1", "ttl=1h&resource=/awaited");
        for (int round = 0; round < 2; round++) {
            List<Socket> sockets = new ArrayList<>();
            server.clock.whilePaused(() -> {
                for (int i = 0; i < ApiServer.MAX_POLLS; i++) {
                    String secret = UUID.randomUUID().toString();
                    sockets.add(server.beginToAskLease(
                            secret, "PUT", "/locks/1", "ttl=500ms&resource=/awaited&wait=1h&poll=5m"));
                }
                await().until(() -> server.leases.open.size() == ApiServer.MAX_POLLS);
            });
            for (Socket socket : sockets) {
                socket.close();
            }
            await().untilAsserted(() -> assertThat(server.leases.open).isEmpty());
            await("the end of leases that nobody renews")
                    .until(() -> server.server.engine.counts().leases() == 1);
        }
        assertThat(server.seen).doesNotContain("too many polls");
    }

    @Test
    void serverLeaksNoLeaseStateWhenClientDisconnectsFromEventStream() throws IOException {
        String secret = secrets.get(0);
        server.clock.whilePaused(() -> {
            server.askLease(secret, "POST", "", "ttl=500ms");
            try (Socket socket = server.beginToAskLease(secret, "GET", "/events", "")) {
                assertThat(socket.getInputStream().read()).isEqualTo('H');
                await().until(() -> server.leases.open.size() == 1);
            }
        });
        await().untilAsserted(() -> assertThat(server.leases.open).isEmpty());
        await().until(() -> server.server.engine.counts().leases() == 0);
    }
}
