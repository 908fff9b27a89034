package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.await;
import static io.flomd.raft.workaround.PlainRatis.fixed;
import static io.flomd.raft.workaround.PlainRatis.member;
import static io.flomd.raft.workaround.PlainRatis.resultOf;
import static io.flomd.raft.workaround.PlainRatis.time;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Fails when Ratis no longer needs a part of {@link ImmediateCommitAppender}. A {@link FakePeer} relays the requests of
 * a real leader to a real follower. The only entry is the one with which the leader begins its term.
 */
@Isolated("one test observes the requests of all leaders in this process")
class ImmediateCommitAppenderNeededTest {
    private static final Duration SHORT_HEARTBEAT = Duration.ofMillis(200);
    private static final Duration LONG_HEARTBEAT = Duration.ofSeconds(1);
    /** If the leader makes more send attempts than this between two heartbeats, it is in a busy loop. */
    private static final int BUSY_ATTEMPTS = 1_000;

    private final RaftPeer leaderMember = member("n1");
    private final List<PlainRatis> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    private FakePeer relay;

    @BeforeEach
    void startRelay() throws IOException {
        relay = new FakePeer("n2");
    }

    /** Closes the relay first, because a leader waits three seconds for its open streams. */
    @AfterEach
    void stop() throws IOException {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        relay.close();
        for (PlainRatis node : nodes) {
            node.close();
        }
    }

    @Test
    void ratisDoesNotTellFollowerAboutCommitUntilNextHeartbeat() throws Exception {
        CompletableFuture<Long> confirmedNanos = new CompletableFuture<>();
        CompletableFuture<Long> reportedNanos = new CompletableFuture<>();
        PlainRatis follower = startFollower();
        relay.appends = request -> {
            if (request.getLeaderCommit() >= 0) {
                reportedNanos.complete(System.nanoTime());
            }
            return follower.server.appendEntriesAsync(request).thenApply(reply -> {
                if (reply.getMatchIndex() >= 0) {
                    confirmedNanos.complete(System.nanoTime());
                }
                return reply;
            });
        };
        PlainRatis leader = startLeader(LONG_HEARTBEAT);
        await("a commit").until(() -> committedIndex(leader) >= 0);
        // A busy host can only make the delay longer, so load cannot cause this assertion to fail.
        assertThat(Duration.ofNanos(resultOf(reportedNanos) - resultOf(confirmedNanos)))
                .as(fixed(
                        "reports a commit at once",
                        "sendCommitIndex and getHeartbeatWaitTimeMs of ImmediateCommitAppender"))
                .isGreaterThan(LONG_HEARTBEAT.dividedBy(2));
    }

    /**
     * Ratis assigns a call id to every attempt to build a request, even if there is nothing to send. A large gap
     * between two call ids therefore reveals a busy loop.
     */
    @Test
    void unpatchedRatisSpinsInBusyLoopWhileFollowerIsUnreachable() throws Exception {
        List<Long> callIds = new CopyOnWriteArrayList<>();
        PlainRatis follower = startFollower();
        relay.appends = follower.server::appendEntriesAsync;
        PlainRatis leader = startLeader(SHORT_HEARTBEAT);
        await("a commit").until(() -> committedIndex(leader) >= 0);
        relay.close();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (from, to, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto request) {
                callIds.add(request.getServerRequest().getCallId());
            }
            return true;
        });
        // Require many attempts in only one heartbeat interval, because on a busy host the leader's thread may get no
        // CPU time in some intervals.
        await(fixed("pauses while it has no connection", "ImmediateCommitAppender.getWaitTimeMs"))
                .until(() -> IntStream.range(1, callIds.size())
                        .anyMatch(i -> callIds.get(i) - callIds.get(i - 1) > BUSY_ATTEMPTS));
    }

    /**
     * The follower stores the entry, and only its acknowledgement is lost. Its answers to later heartbeats therefore
     * give the leader no reason to resend the entry.
     */
    @Test
    void ratisDoesNotResendUnacknowledgedEntry() throws Exception {
        AtomicBoolean isLost = new AtomicBoolean();
        List<AppendEntriesRequestProto> laterRequests = new CopyOnWriteArrayList<>();
        PlainRatis follower = startFollower();
        relay.appends = request -> {
            if (isLost.get()) {
                laterRequests.add(request);
            }
            return follower.server.appendEntriesAsync(request).thenApply(reply -> {
                if (request.getEntriesCount() > 0 && isLost.compareAndSet(false, true)) {
                    throw new IllegalStateException("the connection is broken");
                }
                return reply;
            });
        };
        PlainRatis leader = startLeader(SHORT_HEARTBEAT);
        await("five requests after the broken connection").until(() -> laterRequests.size() >= 5);

        String message = fixed("recovers from a lost confirmation", "ImmediateCommitAppender.resendUnconfirmed");
        assertThat(laterRequests).as(message).allMatch(request -> request.getEntriesCount() == 0);
        assertThat(committedIndex(leader)).as(message).isEqualTo(RaftLog.INVALID_LOG_INDEX);
    }

    @Test
    void ratisLosesWakeUpSignalWhenNoThreadIsWaitingYet() throws InterruptedException {
        AwaitForSignal events = new AwaitForSignal("events");
        events.signal();
        assertThat(events.await(1, TimeUnit.MILLISECONDS))
                .as(fixed("keeps a signal until a thread waits for it", "ImmediateCommitAppender.Events"))
                .isFalse();
    }

    private PlainRatis startFollower() throws IOException {
        PlainRatis follower = new PlainRatis(directory, List.of(member("n2"), leaderMember));
        nodes.add(follower);
        return follower;
    }

    private PlainRatis startLeader(Duration heartbeat) throws IOException {
        PlainRatis leader = new PlainRatis(directory, List.of(leaderMember, relay.member), settings -> {
            PlainRatis.campaign(settings);
            // Ratis sends a heartbeat after half of the minimum timeout, so set that timeout to twice the heartbeat
            // interval.
            RaftServerConfigKeys.Rpc.setTimeoutMin(settings, time(heartbeat.multipliedBy(2)));
            // Retry after 1 ms. The default pause after a failure grows longer than the heartbeat interval, and would
            // hide the busy loop.
            RaftServerConfigKeys.Log.Appender.setRetryPolicy(settings, "1ms," + Integer.MAX_VALUE);
        });
        nodes.add(0, leader);
        return leader;
    }

    private static long committedIndex(PlainRatis node) {
        return node.division.getRaftLog().getLastCommittedIndex();
    }
}
