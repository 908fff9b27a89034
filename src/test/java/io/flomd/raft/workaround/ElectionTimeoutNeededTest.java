package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.await;
import static io.flomd.raft.workaround.PlainRatis.fixed;
import static io.flomd.raft.workaround.PlainRatis.member;
import static io.flomd.raft.workaround.PlainRatis.time;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails when Ratis no longer needs {@link ElectionTimeout}. */
class ElectionTimeoutNeededTest {
    private static final Duration ELECTION = Duration.ofMillis(40);
    private static final Duration SLOW_VOTE = ELECTION.multipliedBy(10);
    /**
     * After this many failed elections, {@link ElectionTimeout} would have raised the timeout above {@link #SLOW_VOTE}.
     */
    private static final int FAILED_ELECTIONS = 25;

    @TempDir
    private Path directory;

    /**
     * The test simulates a slow voter with one that never responds. If the voter responded late, a candidate on a busy
     * host could be delayed enough to count the vote after all.
     */
    @Test
    void ratisDoesNotIncreaseTimeoutAfterFailedElections() throws Exception {
        try (FakePeer voter = new FakePeer("n2")) {
            voter.answersVotes = false;
            try (PlainRatis candidate = new PlainRatis(
                    directory, List.of(member("n1"), voter.member), ElectionTimeoutNeededTest::shortElections)) {
                DivisionInfo info = candidate.division.getInfo();
                await("the first request for a vote").until(() -> voter.voteRequests.get() > 0);
                // A busy host can only make elections longer, so a single short election proves that Ratis has not
                // increased the timeout.
                await(fixed("gives repeated elections more time", "ElectionTimeout"))
                        .until(() -> info.getCurrentTerm() > FAILED_ELECTIONS
                                && timeOfNextElection(info).compareTo(SLOW_VOTE) < 0);
            }
        }
    }

    /**
     * Returns an upper bound for the duration of the next election. The measured time also includes the remainder of
     * the current election.
     */
    private static Duration timeOfNextElection(DivisionInfo info) {
        long start = System.nanoTime();
        long term = info.getCurrentTerm();
        await("the end of the next election").until(() -> info.getCurrentTerm() >= term + 2);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static void shortElections(RaftProperties settings) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(settings, time(ELECTION.dividedBy(2)));
        RaftServerConfigKeys.Rpc.setTimeoutMax(settings, time(ELECTION));
        // Turn off the pre-vote, so that each election starts a new term.
        RaftServerConfigKeys.LeaderElection.setPreVote(settings, false);
    }
}
