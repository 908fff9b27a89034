package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.cluster.LogStatus;
import io.flomd.cluster.RefusedChangeException;
import io.flomd.testing.MostlyWaits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the removal of a node from its cluster. */
@MostlyWaits
@Tag("slow")
class RemovedNodeTest {
    private static final String WHY = "ada: its disk \\ is = old";

    @TempDir
    private Path root;

    private static CompletableFuture<Void> remove(RatisLog log, String name) {
        return CompletableFuture.runAsync(() -> {
            try {
                log.remove(name, WHY);
            } catch (RefusedChangeException e) {
                throw new IllegalStateException(e.getMessage());
            }
        });
    }

    private static List<String> members(RatisLog log) {
        return log.status().members().stream().map(LogStatus.Member::name).toList();
    }

    private static void awaitRemoved(TestNodes nodes, String name) {
        nodes.await(
                name + " to say who removed it",
                () -> ("removed from the cluster by " + WHY)
                        .equals(nodes.log(name).problem()));
        nodes.await(
                name + " to close its log",
                () -> nodes.log(name).status().members().isEmpty());
    }

    @Test
    void removesNodeOnlyAfterItHasDrainedItsClients() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            RatisLog leader = nodes.log(nodes.leader());
            String removed = nodes.follower();
            nodes.busy.add(removed);
            CompletableFuture<Void> removal = remove(leader, removed);
            nodes.await("it to be asked", () -> nodes.drainRequests.contains(removed + ": " + WHY));
            assertThatThrownBy(() -> leader.lead(removed))
                    .isInstanceOf(RefusedChangeException.class)
                    .hasMessageContaining("another change is in progress");
            assertThat(members(leader)).containsExactly("n1", "n2", "n3");
            nodes.busy.clear();
            removal.get(60, TimeUnit.SECONDS);
            assertThat(members(leader)).hasSize(2).doesNotContain(removed);
            awaitRemoved(nodes, removed);
            for (int i = 0; i < 2; i++) {
                nodes.stop(removed);
                nodes.start(removed);
                awaitRemoved(nodes, removed);
            }
            addAgain(nodes, removed);
            assertThat(nodes.fatalErrors).isEmpty();
        }
    }

    private static void addAgain(TestNodes nodes, String removed) throws Exception {
        RatisLog leader = nodes.log(nodes.leader());
        assertThatThrownBy(() -> leader.add(removed, nodes.address(removed)))
                .isInstanceOf(RefusedChangeException.class)
                .hasMessage(removed + " was removed by " + WHY + "; empty its data directory first");
        nodes.stop(removed);
        nodes.emptyDisk(removed);
        nodes.start(removed);
        nodes.add(removed);
        nodes.commit("after");
        nodes.awaitEntries(removed, "before", "after");
        assertThat(nodes.log(removed).problem()).isNull();
    }

    @Test
    void nodeLearnsOnRestartThatItHasBeenRemovedFromCluster() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            String removed = nodes.follower();
            nodes.stop(removed);

            nodes.remove(removed, WHY);
            assertThat(nodes.drainRequests).isEmpty();
            nodes.start(removed);
            awaitRemoved(nodes, removed);
            assertThat(nodes.fatalErrors).isEmpty();
        }
    }

    @Test
    void refusesToRemoveNodeThatIsNeededForMajority() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            String leader = nodes.leader();
            String dead = nodes.follower();
            String needed = Stream.of("n1", "n2", "n3")
                    .filter(name -> !name.equals(leader) && !name.equals(dead))
                    .findFirst()
                    .orElseThrow();
            nodes.stop(dead);
            assertThatThrownBy(() -> nodes.log(leader).remove(needed, WHY))
                    .isInstanceOf(RefusedChangeException.class)
                    .hasMessage(needed + " was not removed: the remaining nodes would have no majority, because " + dead
                            + " is not following the leader; start, replace or remove that node first");
            assertThat(nodes.drainRequests).isEmpty();
            nodes.commit("after");
            nodes.log(leader).remove(dead, WHY);
            assertThat(members(nodes.log(leader))).containsExactlyInAnyOrder(leader, needed);
            assertThat(nodes.log(needed).problem()).isNull();
        }
    }

    @Test
    void doesNotCountNodeWithEmptyDiskTowardsMajority() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.lead("n1");
            nodes.stop("n3");
            nodes.emptyDisk("n3");
            nodes.start("n3");
            nodes.awaitProblem("n3", "an administrator must add");

            assertThatThrownBy(() -> nodes.log("n1").remove("n2", WHY))
                    .hasMessageStartingWith(
                            "n2 was not removed: the remaining nodes would have no majority, because n3 is not"
                                    + " following");

            assertThat(nodes.drainRequests).isEmpty();
            nodes.commit("after");
        }
    }

    @Test
    void completesRemovalEvenIfRequestingNodeStops() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.lead("n1");
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> "n1".equals(nodes.log("n2").status().leader()));
            nodes.busy.add("n3");
            CompletableFuture<Void> forwarded = remove(nodes.log("n2"), "n3");
            await().atMost(Duration.ofMinutes(2)).until(() -> !nodes.drainRequests.isEmpty());
            nodes.stop("n2");
            assertThat(forwarded).failsWithin(Duration.ofMinutes(2));

            // The leader keeps asking n3 whether its clients have finished.
            for (int i = 0; i < 3; i++) {
                nodes.drainRequests.clear();
                await().atMost(Duration.ofMinutes(2)).until(() -> !nodes.drainRequests.isEmpty());
            }
            nodes.start("n2");
            nodes.commit("after");
            nodes.busy.remove("n3");
            awaitRemoved(nodes, "n3");
        }
    }

    /**
     * The removal of n4 would leave three voters, and two of them are running. The leader must still refuse, because
     * the change needs a majority of the current four voters.
     */
    @Test
    void refusesToRemoveNodeWithoutMajorityOfCurrentVoters() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 5, null).startAll()) {
            nodes.commit("before");
            nodes.lead("n1");
            RatisLog leader = nodes.log("n1");
            leader.remove("n5", WHY);
            ScheduledExecutorService clients = Executors.newSingleThreadScheduledExecutor();
            try {
                // Keep proposing entries, because the leader does not step down as long as n2 acknowledges them.
                clients.scheduleWithFixedDelay(
                        () -> leader.propose(Utf8.encode("entry")), 0, 50, TimeUnit.MILLISECONDS);
                nodes.stop("n3");
                nodes.stop("n4");

                assertThat(remove(leader, "n4"))
                        .failsWithin(Duration.ofMinutes(2))
                        .withThrowableThat()
                        .withMessageMatching(".*(n4 was not removed: the cluster has no majority|lead).*");
                assertThat(members(leader)).contains("n4");
            } finally {
                clients.shutdownNow();
            }
        }
    }

    /**
     * In earlier releases, a replacement node got the same member id as the node that it replaced. A refused attempt to
     * add a removed node must therefore leave the voter with that id in the cluster.
     */
    @Test
    void refusesToAddNodeThatStillHasDataOfRemovedNode() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.lead("n1");
            NodeRecord voter = NodeRecord.of(Files.readAllBytes(nodes.disk("n3").resolve("node")));
            Path removed = Files.createDirectory(root.resolve("successor of n3"));
            Files.write(removed.resolve("node"), voter.removed(WHY).bytes());
            nodes.startSuccessor("n3", nodes.elsewhere("n3"));

            assertThatThrownBy(
                            () -> nodes.log("n1").add("n3", nodes.settings("n3").address()))
                    .hasMessageContaining("empty its data directory first");

            assertThat(members(nodes.log("n1"))).containsExactlyInAnyOrder("n1", "n2", "n3");
        }
    }

    @ParameterizedTest
    @CsvSource({"DELETE, n2", "DELETE, n3", "PUT, n2", "PUT, n3"})
    void completesInterruptedNodeRemovalUnderNewLeader(String method, String nextLeader) throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.lead("n1");
            nodes.busy.add("n3");
            CompletableFuture<Void> interrupted = remove(nodes.log("n1"), "n3");
            nodes.await("n3 to drain", () -> !nodes.drainRequests.isEmpty());
            nodes.stop("n1");
            assertThatThrownBy(interrupted::join).isNotNull();
            nodes.start("n1");
            nodes.busy.clear();
            nodes.lead(nextLeader);
            nodes.awaitProblem("n3", "is being removed by " + WHY + "; if that was interrupted, repeat the DELETE");

            RatisLog asked = nodes.log(nextLeader);
            if (method.equals("PUT")) {
                assertThatThrownBy(() -> asked.add("n3", nodes.address("n3")))
                        .hasMessage("n3 was removed by " + WHY + "; empty its data directory first");
            } else {
                asked.remove("n3", WHY);
            }

            awaitRemoved(nodes, "n3");
            assertThat(members(nodes.log(nodes.leader()))).containsExactly("n1", "n2");
        }
    }

    /**
     * If the drain request did not reach the new address, the node would keep its clients and its lease, and the
     * removal would wait for ten minutes.
     */
    @Test
    void removesNodeEvenIfItsAddressChangesDuringRemoval() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.lead("n1");
            nodes.stop("n3");
            // Like the real state machine, do not record the removal of n3 until n3 has been asked to drain its
            // clients.
            nodes.journal("n1").mayBar = () -> !nodes.drainRequests.isEmpty();
            CompletableFuture<Void> removal = remove(nodes.log("n1"), "n3");
            nodes.await(
                    "an attempt to bar n3",
                    () -> nodes.journal("n1").attemptsToBar.get() > 0);

            nodes.lists.put("n3", nodes.elsewhere("n3"));
            nodes.start("n3");

            removal.get(2, TimeUnit.MINUTES);
            assertThat(nodes.drainRequests).containsExactly("n3: " + WHY);
        }
    }

    /** Simulates a node that was told to join the cluster, and crashed before it received any log entry. */
    @Test
    void nodeThatCrashedWhileJoiningCanBeAddedAgain() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.lead("n1");
            nodes.stop("n3");
            nodes.emptyDisk("n3");
            NodeRecord leader =
                    NodeRecord.of(Files.readAllBytes(nodes.disk("n1").resolve("node")));
            try (DataDirectory directory = DataDirectory.open(nodes.settings("n3"))) {
                directory.store(directory.record().joined(leader));
            }
            nodes.start("n3");
            nodes.awaitProblem("n3", "this node is not a voter yet");

            nodes.log("n1").add("n3", nodes.address("n3"));

            nodes.awaitEntries("n3", "before");
            assertThatThrownBy(() -> nodes.log("n1").add("n3", nodes.address("n3")))
                    .hasMessage("n3 is already a member");
        }
    }

    /** The log entry that removes a node may be stored in a log and still never be committed. */
    @Test
    void doesNotReportNodeAsRemovedUntilRemovalIsCommitted() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll();
                NodeLinks links = new NodeLinks(null)) {
            nodes.commit("before");
            String leader = nodes.leader();
            String barred = nodes.follower();
            nodes.journal(leader).setRemoval(nodes.id(barred), WHY);
            assertThat(removal(nodes, links, leader, barred)).isEmpty();
            nodes.log(leader).remove(barred, WHY);
            assertThat(removal(nodes, links, leader, barred)).isEqualTo(WHY);
        }
    }

    private static String removal(TestNodes nodes, NodeLinks links, String asked, String about) {
        return Utf8.decode(links.to(nodes.address(asked))
                .call(NodeMessages.REMOVAL, Utf8.encode(nodes.id(about)), Duration.ofMinutes(1)));
    }

    @Test
    void refusesToRemoveNodeWhenDrainTimesOut() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 1, null).startAll();
                NodeLinks links = new NodeLinks(null)) {
            nodes.leader();
            RecordingStateMachine machine = nodes.journal("n1");
            nodes.busy.add("n1");
            NodeDecommission decommission = new NodeDecommission(machine, links, () -> true, Duration.ZERO);
            assertThatThrownBy(() -> decommission.drain(nodes.id("n1"), () -> nodes.address("n1"), WHY))
                    .hasMessageStartingWith("n1 was not removed: its clients have not finished after 0 s");
            assertThat(machine.removal(nodes.id("n1"))).isEmpty();
        }
    }

    /**
     * Ratis closes the log of a removed node as soon as the leader tells it to. The other nodes may confirm the removal
     * only later, so the removed node has to keep asking them.
     */
    @Test
    void removedNodeKeepsAskingPeersUntilTheyConfirmItsRemoval() throws Exception {
        AtomicInteger questions = new AtomicInteger();
        try (TestNodes nodes = new TestNodes(root, 1, null).startAll()) {
            nodes.commit("before");
            nodes.stop("n1");
            NodeRecord own = NodeRecord.of(Files.readAllBytes(nodes.disk("n1").resolve("node")));
            byte[] handshake =
                    StubNode.handshake(NodeRecord.empty("n2@02").joined(own)).bytes();
            UnaryOperator<byte[]> confirmLate = NodeService.ofText(id -> questions.incrementAndGet() > 3 ? WHY : "");
            try (StubNode other = new StubNode(
                    "127.0.0.1",
                    0,
                    null,
                    Map.of(NodeMessages.HANDSHAKE, question -> handshake, NodeMessages.REMOVAL, confirmLate))) {
                nodes.lists.put("n1", List.of(nodes.members.get(0), new NodeAddress("n2", other.address())));
                nodes.start("n1").onClosedByRatis();

                awaitRemoved(nodes, "n1");
                assertThat(nodes.fatalErrors).isEmpty();
            }
        }
    }

    @Test
    void reportsFatalErrorWhenRaftLogClosesUnexpectedly() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 1, null).startAll()) {
            nodes.leader();

            nodes.log("n1").onClosedByRatis();

            await().atMost(2, TimeUnit.MINUTES).until(() -> !nodes.fatalErrors.isEmpty());
            assertThat(nodes.fatalErrors.get(0))
                    .startsWith("n1: the log: ")
                    .endsWith("Ratis closed the Raft log; see its log messages for the cause");
        }
    }
}
