package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.MemberIds;
import io.flomd.raft.NodeRecord.State;
import io.flomd.table.LockTable;
import io.flomd.testing.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the bootstrap rules with nodes that exchange handshakes in random order and lose their disks at random times.
 */
class ClusterBootstrapTest {
    private static final int SEEDS = 1_200;
    private static final UUID CLUSTER = new UUID(1, 2);

    private static List<NodeAddress> members(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> new NodeAddress("n" + i, "host" + i + ":28016"))
                .toList();
    }

    private static NodeHandshake handshake(NodeRecord record, int listed) {
        return new NodeHandshake(
                record,
                0,
                new NodeSettings.Release("of the test", LockTable.NEWEST_LEVEL),
                members(listed),
                true,
                -1,
                "",
                Map.of());
    }

    private static NodeRecord member(String id) {
        return NodeRecord.empty(id).prepared(CLUSTER, List.of()).member();
    }

    @Test
    void singleNodeBootstrapsAlone() {
        Nodes cluster = new Nodes(1, new Random(1), 0);
        cluster.steps(2);
        assertThat(cluster.nodes.get(0).state()).isEqualTo(State.MEMBER);
    }

    @Test
    void nodesFormOneClusterAndAgreeOnItsInitialMembers() {
        Seeds.checkEach(SEEDS, random -> {
            Nodes cluster = new Nodes(3, random, 0);
            cluster.steps(300);
            assertThat(cluster.nodes).allSatisfy(node -> {
                assertThat(node.state()).isEqualTo(State.MEMBER);
                assertThat(node.founders())
                        .extracting(NodeAddress::name)
                        .isEqualTo(cluster.nodes.stream().map(NodeRecord::id).toList());
            });
        });
    }

    @Test
    void nodeStaysOutOfClusterAfterLosingItsDisk() {
        AtomicInteger lost = new AtomicInteger();
        Seeds.checkEach(SEEDS, random -> {
            Nodes cluster = new Nodes(random.nextBoolean() ? 3 : 5, random, 0.02);
            cluster.steps(300);
            lost.addAndGet(cluster.lostLogs.size());
        });
        if (!Seeds.isSingle()) {
            assertThat(lost).hasValueGreaterThan((int) Seeds.runs(SEEDS) / 20);
        }
    }

    @Test
    void neverBootstrapsAfterContactWithExistingCluster() {
        for (NodeRecord witness : List.of(member("n2@02"), member("n2@02").removed("ada: old"))) {
            NodeRecord heard = ClusterBootstrap.merge(handshake(NodeRecord.empty("n1@01"), 1), handshake(witness, 3));
            NodeHandshake restarted = handshake(NodeRecord.of(heard.bytes()), 1);

            assertThat(ClusterBootstrap.conclude(restarted, List.of(), UUID::randomUUID))
                    .isEqualTo(heard);
            assertThat(ClusterBootstrap.obstacle(restarted, List.of())).isEqualTo(ClusterBootstrap.EXISTS);
        }
    }

    @Test
    void noNodeBootstrapsWhileMemberListsDiffer() {
        NodeHandshake founder = handshake(NodeRecord.empty("n1@01"), 3);
        List<NodeHandshake> others =
                List.of(handshake(NodeRecord.empty("n2@02"), 5), handshake(NodeRecord.empty("n3@03"), 3));

        assertThat(ClusterBootstrap.conclude(founder, others, UUID::randomUUID)).isEqualTo(founder.record());
        assertThat(ClusterBootstrap.obstacle(founder, others))
                .startsWith("flom.cluster.members is ")
                .endsWith(" on n2");
    }

    @Test
    void doesNotBootstrapWhenNodeCountIsEven() {
        Nodes cluster = new Nodes(2, new Random(1), 0);
        cluster.steps(300);

        assertThat(cluster.nodes).allMatch(node -> node.state() == State.NEW);
        assertThat(ClusterBootstrap.obstacle(handshake(cluster.nodes.get(0), 2), List.of()))
                .startsWith("flom.cluster.members has 2 nodes, but a new cluster needs 1, 3, 5 or 7");
    }

    @Test
    void doesNotBootstrapWithNodeThatRunsEarlierRelease() {
        NodeHandshake earlier = StubNode.earlierHandshake("n2", "NEW", "");
        assertThat(ClusterBootstrap.obstacle(handshake(NodeRecord.empty("n1@01"), 3), List.of(earlier)))
                .isEqualTo("n2 runs flomd a51e15c; start all nodes of a new cluster with flomd of the test");
    }

    @Test
    void recognizesRecoveredClusterButKeepsItsLog() {
        NodeRecord own = member("n1@01");
        NodeAddress survivor = new NodeAddress("n2@22", "host2:28016");
        NodeRecord twiceRecovered = member("n2@02")
                .recovered(survivor, new UUID(3, 4), 7, 1_007)
                .recovered(survivor, new UUID(5, 6), 9, 1_009);
        NodeRecord joined = NodeRecord.empty("n3@33").joined(twiceRecovered);
        NodeRecord foreign =
                NodeRecord.empty("n3@03").prepared(new UUID(7, 8), List.of()).member();

        assertThat(own.isSupersededBy(joined)).isTrue();
        assertThat(joined.isSupersededBy(own)).isFalse();
        assertThat(own.isSupersededBy(foreign)).isFalse();
        assertThat(ClusterBootstrap.merge(handshake(own, 3), handshake(joined, 3)))
                .isEqualTo(own);
    }

    @Test
    void upgradedNodeBecomesMemberOnlyOnceMajorityIsUpgraded() {
        NodeRecord own = NodeRecord.of(Utf8.encode("format=1\nnode=n1\nstate=MEMBER\ncluster=" + CLUSTER + "\n"));
        NodeRecord foreign =
                NodeRecord.empty("n3").prepared(new UUID(7, 8), List.of()).member();

        assertThat(own.state()).isEqualTo(State.EARLIER);
        assertThat(ClusterBootstrap.continueEarlierLog(own, List.of(NodeRecord.empty("n2@02"), foreign), 3))
                .isEqualTo(own);
        assertThat(ClusterBootstrap.continueEarlierLog(own, List.of(member("n2")), 5))
                .isEqualTo(own);
        assertThat(ClusterBootstrap.continueEarlierLog(own, List.of(member("n2")), 3)
                        .state())
                .isEqualTo(State.MEMBER);
    }

    /** A group of simulated nodes that process one event at a time. */
    private static final class Nodes {
        final List<NodeRecord> nodes = new ArrayList<>();
        final Set<Integer> lostLogs = new HashSet<>();
        private final Random random;
        private final double lossRate;

        Nodes(int count, Random random, double lossRate) {
            this.random = random;
            this.lossRate = lossRate;
            members(count).forEach(member -> nodes.add(empty(member.name())));
        }

        private NodeRecord empty(String name) {
            return NodeRecord.empty(MemberIds.of(name, random.nextLong()));
        }

        void steps(int count) {
            for (int i = 0; i < count; i++) {
                int self = random.nextInt(nodes.size());
                if (random.nextDouble() < lossRate) {
                    if (nodes.get(self).state() == State.MEMBER) {
                        lostLogs.add(self);
                    }
                    nodes.set(self, empty(nodes.get(self).node()));
                    if (nodes.stream().noneMatch(node -> node.state() == State.MEMBER)) {
                        // No node has a log any more. The next cluster is therefore a new one, and the logs that were
                        // lost earlier no longer matter.
                        lostLogs.clear();
                    }
                } else {
                    round(self);
                }
                check();
            }
        }

        private NodeHandshake of(int node) {
            return handshake(nodes.get(node), nodes.size());
        }

        /**
         * Makes one node send a handshake to every other node, as the service does. Calls may fail, and answers may be
         * lost.
         */
        private void round(int self) {
            List<NodeHandshake> answers = new ArrayList<>();
            for (int other = 0; other < nodes.size(); other++) {
                if (other != self && random.nextInt(10) > 0) {
                    nodes.set(other, ClusterBootstrap.merge(of(other), of(self)));
                    if (random.nextInt(10) > 0) {
                        answers.add(of(other));
                        nodes.set(self, ClusterBootstrap.merge(of(self), of(other)));
                    }
                }
            }
            nodes.set(self, ClusterBootstrap.conclude(of(self), answers, () -> new UUID(random.nextLong(), 1)));
        }

        private void check() {
            List<NodeRecord> members =
                    nodes.stream().filter(node -> node.state() == State.MEMBER).toList();
            assertThat(members.stream()
                            .map(node -> List.of(node.cluster(), node.founders()))
                            .distinct())
                    .hasSizeLessThan(2);
            assertThat(lostLogs).noneMatch(node -> nodes.get(node).state() == State.MEMBER);
        }
    }
}
