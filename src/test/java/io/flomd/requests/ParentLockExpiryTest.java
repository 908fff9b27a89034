package io.flomd.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.JobLocks;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests a race that the random scripts cannot check: a request is granted and then loses its lock before the client
 * reacts.
 */
class ParentLockExpiryTest {
    private static final LockRequest ALPHA = LockRequest.of("alpha");

    @Test
    void clientLosesNewlyGrantedChildLockWhenParentLockExpires() throws InterruptedException {
        Board board = new Board(Duration.ofMinutes(1));
        try (HttpService http = new HttpService();
                ScriptServer server = new ScriptServer(board, http, Path.of(""));
                FlomClient client =
                        new FlomClient(ClientSettings.builder(new ServerAddress.Tcp(ScriptServer.HOST, server.port()))
                                .lease(Duration.ofHours(Ask.LONG_TTL_HOURS))
                                .build())) {
            HeldLock parent = client.acquire(JobLocks.holdExactly(ALPHA, Duration.ofHours(2)));
            client.acquire(JobLocks.holdExactly(ALPHA.under(parent), Duration.ofHours(1)));
            try (FlomClient other = new FlomClient(client.settings())) {
                CompletableFuture<HeldLock> second =
                        other.acquireAsync(JobLocks.holdExactly(ALPHA.under(parent), Duration.ofHours(4)));
                board.await(() -> has(server, "awaits") ? null : "the second child does not wait");

                server.advance(TableText.HOUR_MICROS);
                server.advance(TableText.HOUR_MICROS);

                assertThatThrownBy(() -> releaseWhenLost(second.get(1, TimeUnit.MINUTES), board))
                        .satisfiesAnyOf(
                                thrown -> assertThat(thrown).isInstanceOf(LockLostException.class),
                                thrown -> assertThat(thrown).hasCauseInstanceOf(LockLostException.class));
                board.await(() -> has(server, "holds") ? "locks are left: " + server.lines() : null);
            }
        }
    }

    private static void releaseWhenLost(HeldLock lock, Board board) {
        board.await(() -> lock.loss() == null ? "the lock is not lost" : null);
        lock.release();
    }

    private static boolean has(ScriptServer server, String word) {
        return server.lines().stream().anyMatch(line -> line.contains(word));
    }
}
