package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.LogStatus;
import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/** Tests restarting a cluster from one node, after the loss of the majority or from a backup. */
@MostlyWaits
@Tag("slow")
class ClusterRecoveryTest {

    private static final List<String> ALL = List.of("n1", "n2", "n3");

    @TempDir
    private Path root;

    /** Returns three stopped nodes whose logs all contain one committed entry. */
    private TestNodes stoppedCluster() throws IOException {
        TestNodes nodes = new TestNodes(root, 3, null).startAll();
        nodes.commit("before");
        nodes.awaitAll("before");
        ALL.forEach(nodes::stop);
        return nodes;
    }

    @Test
    void lastSurvivingNodeFormsNewClusterThatOtherNodesCanJoin() throws Exception {
        try (TestNodes nodes = stoppedCluster()) {
            ClusterAdmin.Disk before = nodes.start("n1").disk();
            nodes.stop("n1");
            Path request = nodes.requestRecovery("n1");
            nodes.start("n1");
            nodes.commit("alone");

            assertThat(request).doesNotExist();
            assertThat(nodes.log("n1").disk().cluster()).isNotEqualTo(before.cluster());
            assertThat(nodes.log("n1").disk().id()).isNotEqualTo(before.id());
            assertThat(nodes.log("n1").recoveredTerm())
                    .isGreaterThanOrEqualTo(before.lastTerm())
                    .isLessThan(nodes.log("n1").status().term());

            for (String lost : List.of("n2", "n3")) {
                nodes.emptyDisk(lost);
                nodes.start(lost);
                nodes.log("n1").add(lost, nodes.address(lost));
                // A new member must know the term of the recovery, because it may become the leader before the old
                // leases have been revoked.
                assertThat(nodes.log(lost).recoveredTerm())
                        .isEqualTo(nodes.log("n1").recoveredTerm());
                assertThat(nodes.log(lost).sinceRecovery()).isLessThan(Duration.ofHours(1));
            }
            nodes.stop("n1");
            nodes.start("n1");
            nodes.commit("after");
            nodes.awaitAll("before", "alone", "after");
        }
    }

    @Test
    void nodeRejoinsClusterAfterRefusedRecoveryAttempt() throws Exception {
        try (TestNodes nodes = stoppedCluster()) {
            nodes.start("n2");
            Path request = nodes.requestRecovery("n1");
            assertThatThrownBy(() -> nodes.start("n1"))
                    .hasMessageContaining(request + " requests a recovery with this node as the only member, but n2="
                            + nodes.address("n2")
                            + " is still running with the cluster's log");
            assertThat(request).doesNotExist();

            nodes.stop("n2");
            assertThat(nodes.start("n1").status().members()).hasSize(3);
            nodes.start("n2");
            nodes.commit("after");
            nodes.awaitEntries("n1", "before", "after");
        }
    }

    /**
     * The next start must repeat the recovery. If it were an ordinary start, the only voter would become the leader
     * without revoking the leases from its backup.
     */
    @Test
    void retriesRecoveryAfterStartupFails() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 1, null).startAll()) {
            nodes.commit("before");
            UUID before = nodes.log("n1").disk().cluster();
            nodes.stop("n1");
            Path request = nodes.requestRecovery("n1");
            try (ServerSocket other = new ServerSocket(nodes.settings("n1").listenPort())) {
                assertThatThrownBy(() -> nodes.start("n1"))
                        .hasMessageContaining("cannot listen on cluster port " + other.getLocalPort());
            }

            assertThat(nodes.start("n1").disk().cluster()).isNotEqualTo(before);
            assertThat(nodes.log("n1").recoveredTerm()).isPositive();
            assertThat(request).doesNotExist();
            nodes.awaitEntries("n1", "before");
        }
    }

    @Test
    void refusesToRecoverClusterThatAnotherNodeHasAlreadyRecovered() throws Exception {
        try (TestNodes nodes = stoppedCluster()) {
            nodes.requestRecovery("n1");
            UUID recovered = nodes.start("n1").disk().cluster();
            nodes.requestRecovery("n2");
            assertThatThrownBy(() -> nodes.start("n2"))
                    .hasMessageContaining("is running in another cluster, " + recovered);
        }
    }

    @Test
    void atMostOneOfTwoConcurrentRecoveriesSucceeds() throws Exception {
        try (TestNodes nodes = stoppedCluster()) {
            nodes.requestRecovery("n1");
            nodes.requestRecovery("n2");
            List<CompletableFuture<RatisLog>> starts = Stream.of("n1", "n2")
                    .map(name -> CompletableFuture.supplyAsync(
                            () -> startUnlessRefused(nodes.settings(name)), task -> new Thread(task).start()))
                    .toList();
            List<RatisLog> started = starts.stream()
                    .map(CompletableFuture::join)
                    .filter(Objects::nonNull)
                    .toList();
            started.forEach(RatisLog::close);
            assertThat(started).hasSizeLessThan(2);
        }
    }

    private static RatisLog startUnlessRefused(NodeSettings settings) {
        try {
            RatisLog log = new RatisLog(settings, null, why -> true, (where, cause) -> {});
            log.start(new RecordingStateMachine());
            return log;
        } catch (UncheckedIOException e) {
            assertThat(e).hasMessageContaining("requests a recovery with this node as the only member, but ");
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The two returning nodes form a majority of the old cluster, but they must not elect a leader. */
    @Test
    void treatsNodesThatWereLeftOutOfRecoveryAsRemoved() throws Exception {
        try (TestNodes nodes = stoppedCluster()) {
            nodes.requestRecovery("n1");
            nodes.start("n1");
            nodes.start("n2");
            nodes.start("n3");
            for (String lost : List.of("n2", "n3")) {
                nodes.awaitProblem(lost, "removed from the cluster by a recovery without this node");
                assertThat(nodes.journal(lost).leaderships).isEmpty();
            }
        }
    }

    @Test
    void recoversClusterFromBackupTakenOnDifferentNode() throws Exception {
        try (TestNodes nodes = stoppedCluster()) {
            nodes.copyDisk("n3", "n1");
            nodes.requestRecovery("n1");
            nodes.start("n1");
            nodes.commit("after");

            nodes.awaitEntries("n1", "before", "after");
            assertThat(nodes.log("n1").status().members())
                    .extracting(LogStatus.Member::name)
                    .containsExactly("n1");
        }
    }

    @Test
    void isolatedNodeReportsItsLastLogIndex() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.lead("n1");
            nodes.stop("n3");
            nodes.commit("after");
            LogStatus leader = nodes.log("n1").status();
            nodes.stop("n2");
            nodes.stop("n1");

            ClusterAdmin.Disk behind = nodes.start("n3").disk();
            nodes.stop("n3");
            ClusterAdmin.Disk complete = nodes.start("n2").disk();

            assertThat(complete.lastTerm()).isEqualTo(leader.term());
            assertThat(complete.lastIndex()).isEqualTo(leader.committedIndex()).isGreaterThan(behind.lastIndex());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeCanRestartAfterCrashDuringClusterRecovery(boolean isCommitted) throws Exception {
        try (TestNodes nodes = stoppedCluster()) {
            NodeSettings settings = nodes.settings("n1");
            try (DataDirectory directory = DataDirectory.open(settings)) {
                ClusterRecovery recovery = new ClusterRecovery(settings, directory);
                recovery.prepare();
                if (isCommitted) {
                    directory.store(directory
                            .record()
                            .recovered(new NodeAddress(recovery.id(), settings.address()), new UUID(1, 2), 9, 1_009));
                }
            }

            assertThat(nodes.start("n1").status().members()).hasSize(isCommitted ? 1 : 3);
            if (!isCommitted) {
                nodes.start("n2");
            }
            nodes.awaitEntries("n1", "before");
        }
    }

    @Test
    void refusesRecoveryOnNodeWithoutLog() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            nodes.start("n1");
            nodes.stop("n1");
            nodes.requestRecovery("n1");
            assertThatThrownBy(() -> nodes.start("n1")).hasMessageContaining("it has no log to recover from");
            assertThat(nodes.start("n1").disk().cluster()).isNull();
        }
    }

    /** Returns a spare host with a backup of n1 and a request to recover from it. The live cluster stays stopped. */
    private TestNodes spareHost(TestNodes live, String secret) throws IOException {
        live.commit("before");
        live.awaitAll("before");
        live.members.forEach(member -> live.stop(member.name()));
        TestNodes spare = new TestNodes(root.resolve("spare"), 1, secret);
        spare.lists.put("n1", live.elsewhere("n1"));
        FileSystemUtils.copyRecursively(live.disk("n1"), spare.disk("n1"));
        spare.requestRecovery("n1");
        return spare;
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"the secret of the cluster", "the secret of someone else"})
    void refusesRestoreOnSpareHostWhileOriginalIsRunning(String secret) throws Exception {
        try (TestNodes live = new TestNodes(root, 1, "the secret of the cluster").startAll();
                TestNodes spare = spareHost(live, secret)) {
            live.start("n1");
            assertThatThrownBy(() -> spare.start("n1"))
                    .hasMessageContainingAll("but n1=" + live.address("n1"), "running");
        }
    }

    @Test
    void liveClusterIgnoresRestoredCopyThatContactsIt() throws Exception {
        try (TestNodes live = new TestNodes(root, 3, null).startAll();
                TestNodes spare = spareHost(live, null)) {
            spare.start("n1");
            spare.stop("n1");
            live.startAll().commit("live");
            spare.start("n1");
            spare.commit("drill");
            live.commit("after");
            live.awaitAll("before", "live", "after");
        }
    }

    @Test
    void workingMajorityKeepsItsLogWhenMemberWasRecoveredByMistake() throws Exception {
        try (TestNodes nodes = stoppedCluster()) {
            nodes.requestRecovery("n1");
            UUID copy = nodes.start("n1").disk().cluster();
            nodes.stop("n1");
            nodes.start("n2");
            nodes.start("n3");
            nodes.commit("live");
            nodes.startPredecessor("n1");
            for (String name : List.of("n2", "n3")) {
                nodes.await(
                        name + " to notice the copy",
                        () -> Files.exists(nodes.disk(name).resolve("outlived-" + copy)));
            }
            nodes.stop("n2");
            nodes.start("n2");
            nodes.commit("after");
            nodes.awaitEntries("n2", "before", "live", "after");
        }
    }
}
