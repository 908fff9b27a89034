package io.flomd.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.CommandRun;
import io.flomd.engine.LockSession;
import io.flomd.resource.LockMode;
import io.flomd.resource.LockReasons;
import io.flomd.resource.ResourceName;
import io.flomd.server.TestServer;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.StopTime;
import io.flomd.table.model.TableLimit;
import io.flomd.table.model.ViewQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which holds and waits of real commands count for the alerts. */
class TableScanTest {
    private final TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100));
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() throws IOException, InterruptedException {
        Files.createFile(folder.resolve("finish"));
        threads.shutdown();
        try (server) {
            assertThat(threads.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
        }
    }

    private void start(String options) {
        List<String> words = new ArrayList<>(List.of(options.split(" (?=-)")));
        words.addAll(List.of(
                "--",
                "sh",
                "-c",
                "cd \"$0\"; touch begun; until [ -e finish ]; do sleep 0.1; done",
                folder.toString()));
        threads.execute(() -> CommandRun.at(server.address().getPort(), words.toArray(String[]::new)));
    }

    private TableScan scan() {
        return server.engine.query(table -> {
            TableScan scan = new TableScan();
            for (ViewQuery query = ViewQuery.all(2); query != null; ) {
                LockPage page = table.view(query);
                scan.add(page, table.jobs());
                query = query.next(page);
            }
            return scan;
        });
    }

    @ParameterizedTest
    @CsvSource({
        "-r/a --run-id=1, -r/a --run-id=1, false",
        "-r/z -r/db --run-id=1, -r/z -r/db --run-id=1, false",
        "-r/z -r/db --run-id=1, -r/y -r/db --run-id=1, false",
        "-r/db, -r/y -r/db --run-id=1, true",
        "-r/a --run-id=1, -r/a --lease, true",
        "-r/a, -r/a --run-id=1, true",
        "-r/a --reason=leader election, -r/a --reason=leader election, false",
        "-r/a --reason=leader election, -r/a, true",
        "-r/a, -r/a --reason=leader election, true"
    })
    void waiterIsBlockedUnlessItIsAJobBehindAnAttemptOrStandsBy(String holder, String waiter, boolean isBlocked) {
        start(holder);
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(folder.resolve("begun")));
        start(waiter);
        TableScan scan = await().atMost(Duration.ofMinutes(1)).until(this::scan, found -> found.longestQueue == 1);
        assertThat(scan.oldestBlockedMicros != Long.MAX_VALUE).isEqualTo(isBlocked);
        assertThat(scan.longestBlockedQueue).isEqualTo(isBlocked ? 1 : 0);
        assertThat(scan.oldestHoldMicros).isLessThan(Long.MAX_VALUE);
        assertThat(scan.oldestWorkMicros).isEqualTo(holder.contains("leader") ? Long.MAX_VALUE : scan.oldestHoldMicros);
    }

    @Test
    void candidateStandsByWhileTheFormerLeaderStops() {
        AcquireOptions election = new AcquireOptions(0, null, null, LockReasons.ELECTION, false);
        AcquireRequest request =
                new AcquireRequest(ResourceName.of("/a"), LockMode.EX, 0, true, true, 0, null, election, null);
        SessionInfo client = new SessionInfo("tcp", "192.0.2.1:1", null, 0);
        LockSession leader = server.engine.open(client, effect -> {});
        server.engine.stateStopTime(leader.id(), new StopTime(StopTime.MAX_MICROS, true));
        leader.acquire(request);
        server.engine.open(client, effect -> {}).acquire(request);

        leader.close();

        TableScan scan = scan();
        assertThat(scan.longestQueue).isOne();
        assertThat(scan.longestBlockedQueue).isZero();
        assertThat(scan.oldestHoldMicros).isEqualTo(Long.MAX_VALUE);
    }
}
