package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.LogStatus;
import io.flomd.cluster.RefusedChangeException;
import io.flomd.testing.MostlyWaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@MostlyWaits
@Tag("slow")
class MembershipChangesTest {
    @TempDir
    private Path root;

    @Test
    void refusesNodeNameThatContainsSpace() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            String leader = nodes.leader();
            String follower = nodes.follower();
            nodes.await(
                    "the follower to know the leader",
                    () -> leader.equals(nodes.log(follower).status().leader()));
            assertThatThrownBy(() -> nodes.log(follower).remove(follower + " " + leader, "a test"))
                    .isInstanceOf(RefusedChangeException.class)
                    .hasMessageContaining("'" + follower + " " + leader + "' contains a space");
            assertThat(nodes.log(leader).status().members())
                    .extracting(LogStatus.Member::name)
                    .containsExactly("n1", "n2", "n3");
        }
    }

    @Test
    void abortsMembershipChangeOnShutdown() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch never = new CountDownLatch(1);
        try (StubNode silent = new StubNode(0, other -> {
                    asked.countDown();
                    Uninterruptibles.awaitUninterruptibly(never);
                    return other;
                });
                TestNodes nodes = new TestNodes(root, 1, null).startAll()) {
            RatisLog log = nodes.log(nodes.leader());
            CompletableFuture<Void> change = CompletableFuture.runAsync(() -> {
                try {
                    log.add("n2", silent.address());
                } catch (RefusedChangeException e) {
                    throw new IllegalStateException(e.getMessage());
                }
            });
            assertThat(asked.await(60, TimeUnit.SECONDS)).isTrue();
            nodes.stop("n1");
            assertThatThrownBy(() -> change.get(60, TimeUnit.SECONDS))
                    .hasMessageContaining("n2=" + silent.address() + " is not responding")
                    // The call must fail without a timeout. A timeout would mean that n1 had delayed its shutdown to
                    // wait for the response of n2.
                    .hasMessageNotContaining("timed out");
            never.countDown();
        }
    }

    @Test
    void givesNewNodeSeveralMinutesToJoinCluster() throws Exception {
        AtomicLong minutes = new AtomicLong();
        NodeHandshake empty = StubNode.handshake(NodeRecord.empty("n4@04"));
        try (StubNode slow = new StubNode(
                        "127.0.0.1",
                        0,
                        null,
                        Map.of(NodeMessages.HANDSHAKE, question -> empty.bytes(), NodeMessages.JOIN, question -> {
                            minutes.set(Context.current().getDeadline().timeRemaining(TimeUnit.MINUTES));
                            throw new IllegalStateException("it has seen enough");
                        }));
                TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            assertThatThrownBy(() -> nodes.log(nodes.leader()).add("n4", slow.address()))
                    .isInstanceOf(RefusedChangeException.class)
                    .hasMessageContaining("it has seen enough");
            assertThat(minutes).hasValue(ClusterAdmin.CHANGE_LIMIT.toMinutes() - 1);
        }
    }

    /**
     * By default, Ratis would wait ten minutes for the new node to catch up, and would refuse other membership changes
     * during that time.
     */
    @Test
    void abortsJoinWhenNewNodeLosesItsDisk() throws Exception {
        NodeHandshake empty = StubNode.handshake(NodeRecord.empty("n4@04"));
        AtomicReference<NodeHandshake> answer = new AtomicReference<>(empty);
        UnaryOperator<byte[]> joinAndLoseDisk = leader -> {
            answer.set(StubNode.handshake(NodeRecord.empty("n4@05")));
            return StubNode.handshake(
                            empty.record().joined(NodeHandshake.of(leader).record()))
                    .bytes();
        };
        try (StubNode lost = new StubNode(
                        "127.0.0.1",
                        0,
                        null,
                        Map.of(
                                NodeMessages.HANDSHAKE,
                                question -> answer.get().bytes(),
                                NodeMessages.JOIN,
                                joinAndLoseDisk));
                TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            assertThatThrownBy(() -> nodes.log(nodes.leader()).add("n4", lost.address()))
                    .hasMessage("n4=" + lost.address() + " became unreachable while receiving the log; start it and try"
                            + " again");

            nodes.commit("after");
            nodes.log(nodes.leader()).remove(nodes.follower(), "a test");
            assertThat(nodes.log(nodes.leader()).status().members()).hasSize(2);
        }
    }

    @Test
    void refusesToAddIncompatibleOrDuplicateNode() throws Exception {
        AtomicReference<NodeHandshake> answer = new AtomicReference<>();
        try (StubNode stub = new StubNode(0, other -> answer.get());
                TestNodes nodes = new TestNodes(root, 1, null).startAll()) {
            RatisLog leader = nodes.log(nodes.leader());
            NodeRecord empty = NodeRecord.empty("n2@02");

            answer.set(StubNode.handshake(empty));
            assertThatThrownBy(() -> leader.add("n3", stub.address()))
                    .hasMessage("the node at " + stub.address() + " is n2");

            answer.set(
                    StubNode.handshake(empty.prepared(new UUID(7, 8), List.of()).member()));
            assertThatThrownBy(() -> leader.add("n2", stub.address()))
                    .hasMessage("n2 belongs to another cluster; empty its data directory first");

            answer.set(
                    new NodeHandshake(empty, 0, new NodeSettings.Release("old", 1), List.of(), true, -1, "", Map.of()));
            assertThatThrownBy(() -> leader.add("n2", stub.address()))
                    .hasMessageContaining(
                            "runs flomd old, which supports levels up to 1, but the cluster is at level" + " 2");

            NodeRecord copyOfLeader =
                    NodeRecord.of(Files.readAllBytes(nodes.disk("n1").resolve("node")));
            answer.set(StubNode.handshake(copyOfLeader));
            assertThatThrownBy(() -> leader.add("n1", stub.address()))
                    .hasMessage("n1 is also running at " + nodes.address("n1") + "; stop it there first");

            assertThat(leader.status().members())
                    .extracting(LogStatus.Member::address)
                    .containsExactly(nodes.address("n1"));
        }
    }

    @Test
    void removalWaitsForLeader() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.awaitAll("before");
            nodes.stop("n3");
            nodes.stop("n2");
            RatisLog survivor = nodes.log("n1");
            nodes.await("n1 to lose its majority", () -> survivor.status().leader() == null);
            FutureTask<Void> removal = new FutureTask<>(() -> {
                survivor.remove("n3", "the test");
                return null;
            });
            new Thread(removal).start();
            nodes.start("n2");
            removal.get();
            assertThat(survivor.status().members()).hasSize(2);
        }
    }
}
