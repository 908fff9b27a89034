package io.flomd.leaseapi;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 2, unit = TimeUnit.MINUTES)
class StreamLimitTest {
    private static final String LAST_CHUNK = "0";

    private final ApiServer server = new ApiServer();
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
    }

    @Test
    void holderGetsStreamAlthoughWaitersHaveUsedUpAllPolls() throws IOException {
        String holder = leaseAskingFor("/hot");
        for (int i = 0; i < ApiServer.MAX_POLLS; i++) {
            sockets.add(server.beginToAskLease(
                    UUID.randomUUID().toString(), "PUT", "/locks/1", "ttl=1h&resource=/hot&wait=1h&poll=5m"));
        }
        await().until(() -> server.leases.open.size() == ApiServer.MAX_POLLS);

        assertThat(stream(holder).readLine()).contains("200");
    }

    @Test
    void holderTakesThePlaceOfTheOldestWaiterAtTheLimit() throws IOException {
        assertThat(stream(leaseAskingFor("/hot")).readLine()).contains("200");
        List<BufferedReader> waiters = new ArrayList<>();
        for (int i = 1; i < ApiServer.MAX_LEASE_STREAMS; i++) {
            waiters.add(stream(leaseAskingFor("/hot")));
            assertThat(waiters.get(i - 1).readLine()).contains("200");
        }
        assertThat(stream(leaseAskingFor("/hot")).readLine()).contains("503");

        assertThat(stream(leaseAskingFor("/other")).readLine()).contains("200");
        assertThat(waiters.get(0).lines().anyMatch(LAST_CHUNK::equals)).isTrue();
    }

    @Test
    void refusesHolderOnlyWhenHoldersHaveAllStreams() throws IOException {
        for (int i = 0; i < ApiServer.MAX_LEASE_STREAMS; i++) {
            assertThat(stream(leaseAskingFor("/lock" + i)).readLine()).contains("200");
        }
        assertThat(server.seen).doesNotContain("too many lease streams");
        String late = leaseAskingFor("/late");
        assertThat(stream(late).readLine()).contains("503");
        assertThat(server.seen).containsOnlyOnce("too many lease streams");

        sockets.get(0).close();
        await().until(() -> stream(late).readLine().contains("200"));
    }

    private String leaseAskingFor(String name) {
        String secret = UUID.randomUUID().toString();
        assertThat(server.askLease(secret, "PUT", "/locks/1", "ttl=1h&wait=1h&poll=0&resource=" + name)
                        .status())
                .isIn(200, 202);
        return secret;
    }

    private BufferedReader stream(String secret) throws IOException {
        Socket socket = server.beginToAskLease(secret, "GET", "/events", "");
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    }
}
