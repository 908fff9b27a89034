package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.fixed;
import static io.flomd.raft.workaround.PlainRatis.member;
import static io.flomd.raft.workaround.PlainRatis.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fails when Ratis no longer needs a part of {@link SequentialAppends}. Each test plays the role of a leader and sends
 * requests to a real follower.
 */
@MostlyWaits
class SequentialAppendsNeededTest {
    private final RaftPeer firstLeader = member("n2");
    private final RaftPeer secondLeader = member("n3");

    private PlainRatis follower;
    private RaftServer server;
    private RaftLog log;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        follower = new PlainRatis(directory, List.of(member("n1"), firstLeader, secondLeader));
        server = follower.server;
        log = follower.division.getRaftLog();
    }

    @AfterEach
    void stop() throws IOException {
        follower.close();
    }

    @Test
    void ratisAcknowledgesEntryFromNewLeaderWithoutStoringIt() throws Exception {
        follower.blockWrites();
        CompletableFuture<AppendEntriesReplyProto> first =
                send(follower.requestFrom(firstLeader, 1).addEntries(entry(1, 0)));
        CompletableFuture<AppendEntriesReplyProto> second =
                send(follower.requestFrom(secondLeader, 2).addEntries(entry(2, 0)));
        follower.resumeWrites();
        resultOf(first);
        AppendEntriesReplyProto reply = resultOf(second);

        String message = fixed(
                "confirms only entries that it has stored", "the ordering of entries in SequentialAppends.append");
        assertThat(reply.getResult()).as(message).isEqualTo(AppendResult.SUCCESS);
        assertThat(reply.getMatchIndex()).as(message).isZero();
        assertThat(log.getTermIndex(0).getTerm()).as(message).isEqualTo(1);
    }

    /**
     * Ratis reports an unwritten entry as committed only if the same heartbeat also commits an entry that is already
     * written.
     */
    @Test
    void unpatchedRatisReportsUnwrittenEntryAsCommitted() throws Exception {
        resultOf(send(follower.requestFrom(firstLeader, 1).addEntries(entry(1, 0))));
        follower.blockWrites();
        CompletableFuture<AppendEntriesReplyProto> blocked = send(
                follower.requestFrom(firstLeader, 1).setPreviousLog(previous(0)).addEntries(entry(1, 1)));
        PlainRatis.await("the entry to be in memory").until(() -> log.getNextIndex() == 2);

        AppendEntriesReplyProto reply = resultOf(send(
                follower.requestFrom(firstLeader, 1).setPreviousLog(previous(1)).setLeaderCommit(1)));

        assertThat(log.getFlushIndex()).isZero();
        assertThat(reply.getFollowerCommit())
                .as(fixed("answers heartbeats with its own commit index", "SequentialAppends.committedIndex"))
                .isGreaterThan(log.getLastCommittedIndex());
        follower.resumeWrites();
        resultOf(blocked);
    }

    @Test
    void unpatchedRatisCommitsFirstEntryOfFormerLeader() throws Exception {
        resultOf(send(follower.requestFrom(firstLeader, 1).addEntries(entry(1, 0))));
        resultOf(send(follower.requestFrom(secondLeader, 2).setLeaderCommit(0)));

        assertThat(log.getLastCommittedIndex())
                .as(fixed("commits only entries that it has compared", "SequentialAppends.withVerifiedCommit"))
                .isZero();
    }

    @Test
    void patchedFollowerReplacesFirstEntryOfFormerLeaderBeforeItCommits() throws Exception {
        server = SequentialAppends.of(server);
        resultOf(send(follower.requestFrom(firstLeader, 1).addEntries(entry(1, 0))));
        resultOf(send(follower.requestFrom(secondLeader, 2).setLeaderCommit(0)));
        assertThat(log.getLastCommittedIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);

        resultOf(send(
                follower.requestFrom(secondLeader, 2).addEntries(entry(2, 0)).setLeaderCommit(1)));
        assertThat(log.getTermIndex(0).getTerm()).isEqualTo(2);
        assertThat(log.getLastCommittedIndex()).isZero();
    }

    private CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto.Builder request)
            throws IOException {
        return server.appendEntriesAsync(request.build());
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString()))
                .build();
    }

    private static TermIndexProto previous(long index) {
        return TermIndexProto.newBuilder().setTerm(1).setIndex(index).build();
    }
}
