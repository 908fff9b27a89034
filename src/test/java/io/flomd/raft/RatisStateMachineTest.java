package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.flomd.engine.FatalErrorHandler;
import io.flomd.raft.storage.SnapshotManager;
import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that failures in the state machine are fatal, and that changes of leadership cannot deadlock it. */
@MostlyWaits
class RatisStateMachineTest {
    /** The code injection point at which Ratis has accepted a proposal but not yet acquired its server lock. */
    private static final String APPEND = "RaftServerImpl.appendTransaction";

    private final Logger ratis = (Logger) LoggerFactory.getLogger("org.apache.ratis.server.RaftServer$Division");
    private final CountDownLatch isElected = new CountDownLatch(1);
    private final CountDownLatch losesLeadership = new CountDownLatch(1);
    private final AtomicReference<Thread> proposing = new AtomicReference<>();

    @TempDir
    private Path root;

    /**
     * A log appender that pauses Ratis while a leader steps down. Ratis logs the step-down while it holds its server
     * lock and before it notifies the state machine, so the appender runs at exactly that point.
     */
    private final class LeadershipLoss extends UnsynchronizedAppenderBase<ILoggingEvent> {
        private final String node;

        LeadershipLoss(String node) {
            this.node = node;
        }

        @Override
        protected void append(ILoggingEvent event) {
            String message = event.getFormattedMessage();
            boolean isFirst = losesLeadership.getCount() > 0;
            if (isFirst && message.startsWith(node + "@") && message.contains("LEADER to FOLLOWER")) {
                losesLeadership.countDown();
                while (proposing.get().getState() != Thread.State.BLOCKED) {
                    Thread.onSpinWait();
                }
            }
        }
    }

    @AfterEach
    void letGo() {
        CodeInjectionForTesting.remove(APPEND);
        ratis.detachAndStopAllAppenders();
        ratis.setAdditive(true);
        ratis.setLevel(null);
    }

    @Test
    void doesNotDeadlockWhenNewLeaderStepsDown() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            String first = nodes.leader();
            String next = nodes.follower();
            LeadershipLoss loss = new LeadershipLoss(next);
            loss.start();
            ratis.setAdditive(false);
            ratis.setLevel(Level.INFO);
            ratis.addAppender(loss);
            CodeInjectionForTesting.put(APPEND, (node, client, arguments) -> {
                if (Thread.currentThread() == proposing.get()) {
                    isElected.countDown();
                    Uninterruptibles.awaitUninterruptibly(losesLeadership);
                }
                return true;
            });
            CompletableFuture<Throwable> outcome = new CompletableFuture<>();
            nodes.journal(next).onLeading = () -> {
                proposing.set(Thread.currentThread());
                nodes.log(next)
                        .propose(Utf8.encode("first of its term"))
                        .whenComplete((done, failure) -> outcome.complete(failure));
            };
            nodes.log(first).lead(next);
            assertThat(isElected.await(1, TimeUnit.MINUTES)).isTrue();
            nodes.log(next).lead(first);
            assertThat(outcome.get(1, TimeUnit.MINUTES)).as("what became of it").isNotNull();
            nodes.commit("more");
            nodes.await("more", () -> nodes.journal(next).entries().contains("more"));
            assertThat(nodes.journal(next).leaderships).last().asString().startsWith("false");
        }
    }

    @Test
    void treatsStateMachineAndDiskFailuresAsFatal() {
        List<String> errors = new ArrayList<>();
        FatalErrorHandler fatalErrors = (where, cause) -> errors.add(where + ": " + cause.getMessage());
        RecordingStateMachine failing = new RecordingStateMachine() {
            @Override
            public synchronized void apply(long term, long index, byte[] entry) {
                throw new IllegalStateException("bad entry");
            }
        };
        try (SnapshotManager snapshots = new SnapshotManager(failing, 1, fatalErrors)) {
            RatisStateMachine adapter = new RatisStateMachine(failing, snapshots, fatalErrors, () -> {}, () -> {});
            TransactionContext transaction = TransactionContext.newBuilder()
                    .setServerRole(RaftPeerRole.FOLLOWER)
                    .setStateMachine(adapter)
                    .setLogEntry(LogEntryProto.newBuilder()
                            .setTerm(1)
                            .setIndex(5)
                            .setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance())
                            .build())
                    .build();

            assertThatThrownBy(() -> adapter.applyTransaction(transaction)).hasMessage("bad entry");
            adapter.notifyLogFailed(new IOException("disk full"), null);

            assertThat(errors).containsExactly("the replicated lock table: bad entry", "the log on disk: disk full");
            assertThat(adapter.getLastAppliedTermIndex().getIndex()).isNegative();
        }
    }
}
