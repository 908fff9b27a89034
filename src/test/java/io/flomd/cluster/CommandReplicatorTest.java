package io.flomd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.engine.NoTimer;
import io.flomd.engine.SlewingClock;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.timestamp.TableZone;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when a node sends its commands (to the log if it is the leader, otherwise to the leader), and how they are
 * batched.
 */
class CommandReplicatorTest {
    private static final int RESEND_MICROS = 50;
    private static final byte[] NOTHING = {};

    private long micros;
    private final List<byte[]> sent = new ArrayList<>();
    /** The future that reports the outcome of the most recently sent message or log entry. */
    private CompletableFuture<Void> result = new CompletableFuture<>();

    private final CommandReplicator replicator = new CommandReplicator(
            new MemoryLog() {
                @Override
                public CompletionStage<Void> propose(byte[] entry) {
                    return send(entry);
                }

                @Override
                public CompletionStage<Void> sendToLeader(byte[] message) {
                    return send(message);
                }
            },
            new SlewingClock(() -> 0, () -> micros * 1_000),
            new TermStart(5, new LockCommand.Configure(0, 0, LockLimits.INITIAL, TableZone.UTC)),
            RESEND_MICROS,
            new LingerPolicy(
                    new ReentrantLock(),
                    () -> new LockTable(LockLimits.INITIAL, TableZone.UTC, 1),
                    new NoTimer(),
                    new SlewingClock(() -> 0, () -> 0)),
            (where, cause) -> {
                throw new AssertionError(where, cause);
            });

    private CompletionStage<Void> send(byte[] bytes) {
        sent.add(bytes);
        result = new CompletableFuture<>();
        return result;
    }

    private void begin(boolean leads) {
        replicator.pending.begin(1, 1);
        replicator.onLeader(leads, 1);
        replicator.onTermStarted(1);
        completeAll();
        sent.clear();
    }

    private void completeAll() {
        while (!sent.isEmpty() && !result.isDone()) {
            result.complete(null);
        }
    }

    private void submitCommand() {
        replicator.pending.add(new LockCommand.RevokeSession(new SessionId(1, 1), 0, ""));
        replicator.requestFlush();
        replicator.run();
    }

    @Test
    void newLeaderDefersCommandsUntilItsTermStarts() {
        replicator.pending.begin(1, 1);
        replicator.onLeader(true, 7);
        replicator.onTermStarted(6);
        submitCommand();
        assertThat(sent).hasSize(1);
        assertThat(replicator.pending.hasUnsent()).isTrue();
        replicator.onTermStarted(7);
        result.complete(null);
        assertThat(sent).hasSize(2);
        assertThat(replicator.pending.hasUnsent()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void batchesCommandsWhilePreviousBatchIsInFlight(boolean leads) {
        begin(leads);
        submitCommand();
        submitCommand();
        submitCommand();
        assertThat(sent).hasSize(1);
        result.complete(null);
        assertThat(sent).hasSize(2);
        assertThat(replicator.pending.hasUnsent()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resendsCommandsThatGetNoResult(boolean leads) {
        begin(leads);
        submitCommand();
        CompletableFuture<Void> lost = result;
        micros += RESEND_MICROS - 1;
        replicator.sweep(NOTHING);
        assertThat(sent).hasSize(1);
        micros++;
        replicator.sweep(NOTHING);
        assertThat(sent).hasSize(2);
        submitCommand();
        lost.complete(null);
        assertThat(sent).as("a late result counts for nothing").hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void delaysRetryWhenRaftLogRejectsCommands(boolean leads) {
        begin(leads);
        submitCommand();
        result.completeExceptionally(new IllegalStateException("refused"));
        submitCommand();
        assertThat(sent).hasSize(1);
        replicator.sweep(NOTHING);
        assertThat(sent).hasSize(2);
    }

    @Test
    void limitsLogEntrySizeAndQueueSize() {
        begin(true);
        byte[] message = new byte[EntryBatcher.MAX_ENTRY_BYTES / 2];
        int most = EntryBatcher.MAX_WAITING_BYTES / message.length;
        for (int messages = 0; messages <= most; messages++) {
            replicator.batcher.add(message);
        }
        replicator.sweep(NOTHING);
        completeAll();
        assertThat(sent).allMatch(entry -> entry.length < EntryBatcher.MAX_LOG_ENTRY_BYTES);
        assertThat(sent.stream().mapToInt(entry -> entry.length / message.length))
                .hasSize(most / 2)
                .containsOnly(2);
    }
}
