package io.flomd.raft;

import io.flomd.cluster.MemberIds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests elections when storing a vote on disk takes longer than the election timeout. */
@Isolated("votes of all nodes in this process are slow")
@Tag("slow")
class ElectionTimeoutTest {
    private static final String REQUEST_VOTE = "RaftServerImpl.requestVote";
    /** The time to store a vote, which exceeds the election timeout of {@link TestNodes}. */
    private static final Duration DISK = Duration.ofMillis(2_200);

    @TempDir
    private Path root;

    @AfterEach
    void voteAtOnce() {
        CodeInjectionForTesting.remove(REQUEST_VOTE);
    }

    @Test
    void electsLeaderWhenVotesTakeLongerThanInitialTimeout() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            CodeInjectionForTesting.put(REQUEST_VOTE, (voter, candidate, arguments) -> {
                long term = (long) arguments[0];
                // Delay only real votes, because pre-votes are not written to disk.
                if (term
                        > nodes.log(MemberIds.nameOf(voter.toString())).status().term()) {
                    LockSupport.parkNanos(DISK.toNanos());
                }
                return true;
            });
            nodes.stop(nodes.leader());
            nodes.commit("after");
        }
    }
}
