package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.MemberIds;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ImmediateCommitAppenderTest {
    private static final int ENTRIES = 200;
    /**
     * The names of two code injection points in Ratis. A follower reaches the first when it has received a request. It
     * reaches the second, on the same thread, when it has processed the request but not yet replied.
     */
    private static final String REQUEST_COME = "RaftServerImpl.appendEntries";

    private static final String REQUEST_TAKEN = REQUEST_COME + ".logComplete";

    @TempDir
    private Path root;

    @AfterEach
    void countNoMore() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        CodeInjectionForTesting.remove(REQUEST_COME);
        CodeInjectionForTesting.remove(REQUEST_TAKEN);
    }

    @Test
    void notifiesFollowersOnlyOncePerCommit() throws Exception {
        AtomicInteger withoutEntries = new AtomicInteger();
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("first");
            CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (from, to, arguments) -> {
                if (arguments[0] instanceof AppendEntriesRequestProto request && request.getEntriesCount() == 0) {
                    withoutEntries.incrementAndGet();
                }
                return true;
            });
            for (int i = 0; i < ENTRIES; i++) {
                nodes.commit("entry " + i);
            }
            for (String name : List.of("n1", "n2", "n3")) {
                nodes.await(
                        "all at " + name, () -> nodes.journal(name).entries().size() == ENTRIES + 1);
            }
            // The limit allows the leader to report each commit once to each of the two followers. The remainder is for
            // heartbeats on a slow machine.
            assertThat(withoutEntries.get()).isLessThan(3 * ENTRIES);
        }
    }

    /**
     * Ratis assigns a call id to every attempt to build a request, even if there is nothing to send. The call ids
     * therefore show how often the leader has looped.
     */
    @Test
    void leaderDoesNotBusyLoopWhileFollowerIsDown() throws Exception {
        List<Long> attempts = new CopyOnWriteArrayList<>();
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("first");
            nodes.awaitAll("first");
            String stopped = nodes.follower();
            nodes.stop(stopped);
            CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (from, to, arguments) -> {
                if (arguments[0] instanceof AppendEntriesRequestProto request
                        && request.getServerRequest()
                                .getReplyId()
                                .toStringUtf8()
                                .equals(nodes.id(stopped))) {
                    attempts.add(request.getServerRequest().getCallId());
                }
                return true;
            });
            nodes.await("three heartbeats", () -> attempts.size() >= 3);
            assertThat(attempts.get(2) - attempts.get(0)).isLessThan(100);
        }
    }

    /**
     * A leader accepts no further entries until its first entry is committed. If the acknowledgements of the first
     * entry are lost, the leader therefore cannot rely on a later entry to detect the loss.
     */
    @Test
    void commitsFirstLogEntryEvenIfAcknowledgementsAreLost() throws Exception {
        Set<String> lost = ConcurrentHashMap.newKeySet();
        ThreadLocal<Boolean> hasEntries = ThreadLocal.withInitial(() -> false);
        try (TestNodes nodes = TestNodes.throughRelays(root, 3, null)) {
            CodeInjectionForTesting.put(REQUEST_COME, (follower, leader, arguments) -> {
                hasEntries.set(((AppendEntriesRequestProto) arguments[1]).getEntriesCount() > 0);
                return true;
            });
            CodeInjectionForTesting.put(REQUEST_TAKEN, (follower, leader, arguments) -> {
                if (hasEntries.get() && lost.add(follower.toString())) {
                    nodes.relay(MemberIds.nameOf(follower.toString())).breakConnections();
                }
                return true;
            });
            nodes.startAll().commit("first");
            assertThat(lost).hasSizeGreaterThanOrEqualTo(2);
        }
    }
}
