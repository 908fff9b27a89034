package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer;
import io.flomd.admin.api.ApiServer.Answer;
import io.flomd.engine.LeaseSecret;
import io.flomd.table.model.StopTime;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how an HTTP client states its stop time, and how a takeover waits for it. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class StopTimeRoutesTest {
    private static final String HEADER = "Flom-Stop-Time";
    private static final String TAKE_OVER = "ttl=1h&resource=/a&reason=urgent";

    private final ApiServer server = new ApiServer();
    private final String holder = UUID.randomUUID().toString();
    private final String operator = UUID.randomUUID().toString();

    @AfterEach
    void close() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"POST, '', ttl=1h", "PUT, '', ''", "PUT, /locks/1, resource=/a"})
    void recordsTheStopTimeWhenALeaseIsOpenedRenewedOrUsed(String method, String path, String form) {
        server.askLease(holder, "POST", "", "ttl=1h");
        assertThat(stopTime()).isEqualTo(StopTime.NONE);

        assertThat(server.askLease(holder, method, path, form, HEADER, "7s").status())
                .isEqualTo(200);
        server.askLease(holder, "PUT", "", "");

        assertThat(stopTime()).isEqualTo(StopTime.ofMillis(7_000, false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "-1s", "soon", "3602001ms"})
    void refusesAnInvalidStopTimeBeforeItOpensTheLease(String value) {
        Answer refused = server.askLease(holder, "PUT", "/locks/1", "ttl=1h&resource=/a", HEADER, value);

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.body().get("detail").asString()).contains(HEADER, value, "3602s, with a unit");
        assertThat(server.server.engine.counts().leases()).isZero();
    }

    @Test
    void takeoverWithoutWaitPollsUntilTheHolderHasReleased() throws Exception {
        hold();
        CompletableFuture<Answer> taken = CompletableFuture.supplyAsync(() -> takeOver("&poll=5m"));
        await().until(() -> server.seen.contains("changed lock"));
        assertThat(taken).isNotDone();

        assertThat(server.askLease(holder, "DELETE", "/locks/1", "")
                        .body()
                        .get("lost")
                        .asString())
                .isEqualTo("revoked");

        assertThat(taken.get().status()).isEqualTo(200);
        assertThat(server.seen).containsOnlyOnce("changed lock");
    }

    @Test
    void takeoverReturns202WhenItsPollRunsOut() {
        hold();
        assertThat(takeOver("&poll=0").status()).isEqualTo(202);
        assertThat(takeOver("&poll=1ms").status()).isEqualTo(202);

        server.askLease(holder, "DELETE", "", "");

        assertThat(takeOver("&poll=0").status()).isEqualTo(200);
    }

    @Test
    void takeoverSucceedsAlthoughWaitersHaveUsedUpAllPolls() throws IOException {
        server.askLease(holder, "PUT", "/locks/1", "ttl=1h&resource=/a");
        List<Socket> polls = new ArrayList<>();
        try {
            for (int i = 0; i < ApiServer.MAX_POLLS; i++) {
                polls.add(server.beginToAskLease(
                        UUID.randomUUID().toString(), "PUT", "/locks/1", "ttl=1h&resource=/a&wait=1h&poll=5m"));
            }
            await().until(() -> server.leases.open.size() == ApiServer.MAX_POLLS);

            assertThat(takeOver("").status()).isEqualTo(200);
        } finally {
            for (Socket poll : polls) {
                poll.close();
            }
        }
    }

    private void hold() {
        assertThat(server.askLease(holder, "PUT", "/locks/1", "ttl=1h&resource=/a", HEADER, "3602s")
                        .status())
                .isEqualTo(200);
    }

    private Answer takeOver(String more) {
        return server.askAsOperator(operator, "PUT", "/locks/1/take-over", TAKE_OVER + more);
    }

    private StopTime stopTime() {
        return server.server.engine.query(
                table -> table.stopTimeOf(LeaseSecret.keyOf(holder).session()));
    }
}
