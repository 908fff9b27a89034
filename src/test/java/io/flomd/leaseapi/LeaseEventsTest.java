package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer;
import io.flomd.engine.Clients;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the event stream of a lease. An open stream keeps the lease alive. */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LeaseEventsTest {
    private final ApiServer server = new ApiServer();
    private final String secret = UUID.randomUUID().toString();
    private Socket socket = new Socket();
    private BufferedReader lines = new BufferedReader(new StringReader(""));

    @AfterEach
    void close() throws IOException {
        socket.close();
        server.close();
    }

    /** Opens the event stream and waits for its first message. */
    private void open(String ttl) throws IOException {
        server.askLease(secret, "POST", "", "ttl=" + ttl);
        socket = server.beginToAskLease(secret, "GET", "/events", "");
        socket.setSoTimeout(60_000);
        lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        assertComes(":");
    }

    /** Reads the event stream until a line begins with the given text, and fails if there is no such line. */
    private void assertComes(String begin) {
        assertThat(lines.lines().anyMatch(line -> line.startsWith(begin)))
                .as(begin)
                .isTrue();
    }

    @Test
    void sendsEventsWhenLocksAreGrantedOrLost() throws IOException {
        String ben = UUID.randomUUID().toString();
        server.askLease(ben, "PUT", "/locks/1", "ttl=1h&resource=/a");
        open("1h");
        server.askLease(secret, "PUT", "/locks/3", "resource=/a&wait=1h&poll=0");
        server.askLease(ben, "DELETE", "/locks/1", "");
        assertComes("data: {\"number\":3,\"resource\":\"/a\",\"token\"");
        server.askLease(secret, "PUT", "/locks/4", "resource=/b&hold=1ms");
        assertComes("data: {\"number\":4,\"resource\":\"/b\",\"reason\":\"expired\",\"loss\":\"expired\"}");
        server.askLease(secret, "DELETE", "", "");
        assertComes("event: ended");
    }

    @Test
    void returns503WhenEventSubscriptionFails() {
        server.askLease(secret, "POST", "", "ttl=1h");
        server.leases.handlesLeft.set(1);
        assertThat(server.askLease(secret, "GET", "/events", "").status()).isEqualTo(503);
    }

    @Test
    void closesEventStreamButKeepsLeaseWhenNodeIsPartitioned() throws IOException {
        open("1h");
        server.leases.open.forEach(handle -> ((Clients.Client) handle).lose());
        String endOfBody = "0";
        assertThat(lines.lines().takeWhile(line -> !line.equals(endOfBody))).doesNotContain("event: ended");
        assertThat(server.askLease(secret, "PUT", "", "").status()).isEqualTo(200);
    }

    @Test
    void keepsRenewingLeaseWhileWorkerIsBusy() throws IOException {
        open("3s");
        CountDownLatch scanned = new CountDownLatch(1);
        server.worker.schedule(() -> {
            try {
                scanned.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        int before = server.leases.renewals.get();
        await().until(() -> server.leases.renewals.get() > before + 3);
        assertComes(":");
        scanned.countDown();
    }
}
