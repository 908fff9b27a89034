package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.MostlyWaits;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a follower acknowledges only entries that it has written to disk, even if further requests arrive during a
 * write.
 */
@MostlyWaits
@Tag("slow")
class SequentialAppendsTest {
    @TempDir
    private Path root;

    /** Returns a three-node cluster in which only n1 runs, so that n1 stays a follower. */
    private TestNodes follower() throws Exception {
        TestNodes nodes = new TestNodes(root, 3, null).startAll();
        nodes.commit("first");
        List.of("n1", "n2", "n3").forEach(nodes::stop);
        nodes.start("n1");
        return nodes;
    }

    /** While the follower is still writing an entry, the leader resends that entry together with the next one. */
    @Test
    void followerAcknowledgesOnlyEntriesInItsLog() throws Exception {
        try (TestNodes nodes = follower();
                FakeLeader stream = new FakeLeader(nodes, "n2", "n1")) {
            stream.begin();
            for (int i = 0; i < 20; i++) {
                long next = stream.nextIndex();
                stream.send(next, 1, 200_000);
                stream.send(next, 2, 10);
                nodes.await("two replies", () -> stream.replies.size() == 2);
                long confirmed = stream.replies.stream()
                        .filter(reply -> reply.getResult() == AppendResult.SUCCESS)
                        .mapToLong(AppendEntriesReplyProto::getMatchIndex)
                        .max()
                        .orElse(-1);
                assertThat(confirmed).isPositive().isLessThan(stream.nextIndex());
            }
        }
    }

    /**
     * If the follower reported an unwritten entry as committed and then crashed, its disk would later be mistaken for a
     * stale copy.
     */
    @Test
    void followerDoesNotReportUnwrittenEntryAsCommitted() throws Exception {
        try (TestNodes nodes = follower();
                FakeLeader stream = new FakeLeader(nodes, "n2", "n1")) {
            stream.begin();
            for (int i = 0; i < 20; i++) {
                long next = stream.nextIndex();
                stream.send(next, 1, 200_000);
                stream.committed = next;
                stream.send(next + 1, 0, 0);
                nodes.await("two replies", () -> stream.replies.size() == 2);
                assertThat(stream.replies)
                        .allMatch(reply -> reply.getFollowerCommit()
                                <= nodes.log("n1").status().committedIndex());
            }
        }
    }

    /** A new member of a busy cluster gets such a batch, and would then stop as an outdated copy. */
    @Test
    void followerDoesNotReportCommitBeyondItsFirstBatch() throws Exception {
        try (TestNodes nodes = follower();
                FakeLeader stream = new FakeLeader(nodes, "n2", "n1")) {
            stream.committed = 100;
            stream.send(0, 10, 10);

            AppendEntriesReplyProto reply = stream.reply();
            assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(reply.getFollowerCommit()).isEqualTo(9);
        }
    }

    /** While this node writes the entry of one leader, the next leader sends another entry with the same index. */
    @Test
    void followerStoresEntryFromNewLeaderBeforeAcknowledgingIt() throws Exception {
        try (TestNodes nodes = follower();
                FakeLeader before = new FakeLeader(nodes, "n2", "n1");
                FakeLeader next = new FakeLeader(nodes, "n3", "n1")) {
            before.begin();
            for (int i = 0; i < 20; i++) {
                next.previousTerm = before.previousTerm;
                next.term = before.term + 1;
                long index = before.nextIndex();
                before.send(index, 1, 200_000);
                // Resend until the follower accepts the entry, as a real leader does.
                nodes.await("its entry to be taken", () -> {
                    next.send(index, 1, 10);
                    return next.reply().getResult() == AppendResult.SUCCESS;
                });
                before.reply();
                next.previousTerm = next.term;
                next.send(index + 1, 0, 0);
                assertThat(next.reply().getResult())
                        .as("whether its entry is there, as the follower has said")
                        .isEqualTo(AppendResult.SUCCESS);
                before.previousTerm = next.term;
                before.term = next.term + 1;
            }
        }
    }
}
