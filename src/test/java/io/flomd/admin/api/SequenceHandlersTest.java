package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.CommandRun;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.resource.Lifespans;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.testing.MostlyWaits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@MostlyWaits
class SequenceHandlersTest {
    private static final String NAME = "_s_invoice[1]";
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final ApiServer api = new ApiServer();
    private final int port = api.server.address().getPort();

    @AfterEach
    void stop() {
        api.close();
    }

    private String next() throws InterruptedException {
        try (FlomClient client = new FlomClient(ClientSettings.of(ServerAddress.tcp("127.0.0.1", port)));
                HeldLock lock = client.acquire(LockRequest.of(NAME))) {
            return lock.element();
        }
    }

    private Integer lifespan(String name) {
        return api.server.engine.query(table -> table.lifespanMillis(ResourceName.of(name)));
    }

    private CommandRun forget() {
        return CommandRun.in(
                Path.of("/nonexistent"),
                Map.of("FLOM_SHOW_URL", api.origin(), "FLOM_TOKEN", ApiServer.OPERATOR),
                "--forget",
                NAME,
                "--reason=new year");
    }

    @Test
    void unusedSequenceHasNoDeadlineUntilAnOperatorForgetsIt() throws InterruptedException {
        assertThat(next()).isEqualTo("1");
        await().atMost(LIMIT).until(api.server.engine::isIdle);
        LockTable restored = api.server.engine.query(table -> LockTable.restore(table.segments()));
        assertThat(restored.nextDeadlineMicros()).isEqualTo(Long.MAX_VALUE);
        assertThat(next()).isEqualTo("2");

        assertThat(forget().exitStatus()).isZero();
        await().atMost(LIMIT).until(() -> lifespan(NAME) == null);
        assertThat(forget().err()).contains("there is no sequence '" + NAME + "'");
        assertThat(next()).isEqualTo("1");
    }

    @Test
    void commandAndHttpApiKeepASequenceUnlessTheyStateATime() {
        CommandRun.at(port, "-r", "_s_a[1]", "--", "true");
        CommandRun.at(port, "-r", "_s_b[1]", "-i", "1h", "--", "true");
        CommandRun.at(port, "-r", "_s_c[1]", "-i", "0", "--", "true");
        api.askLease(UUID.randomUUID().toString(), "PUT", "/locks/1", "ttl=1h&resource=_s_d%5B1%5D");
        assertThat(lifespan("_s_a[1]")).isEqualTo(Lifespans.FOREVER);
        assertThat(lifespan("_s_b[1]")).isEqualTo(3_600_000);
        assertThat(lifespan("_s_d[1]")).isEqualTo(Lifespans.FOREVER);
        await().atMost(LIMIT).until(() -> lifespan("_s_c[1]") == null);
    }
}
