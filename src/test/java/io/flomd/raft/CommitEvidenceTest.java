package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.cluster.ClusterAdmin;
import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clusters in which a node has forgotten committed entries. */
@MostlyWaits
@Tag("slow")
class CommitEvidenceTest {
    @TempDir
    private Path root;

    @Test
    void revertedNodeStopsWithoutDecidingElection() throws IOException {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.awaitAll("before");
            nodes.stop("n3");
            nodes.copyDisk("n3", "snapshot");
            nodes.start("n3");
            nodes.lead("n3");
            nodes.commit("forgotten");
            nodes.commit("also forgotten");
            nodes.awaitAll("before", "forgotten", "also forgotten");
            nodes.stop("n1");
            nodes.stop("n3");
            nodes.await(
                    "n2 to lose its majority", () -> nodes.log("n2").status().leader() == null);
            long term = nodes.log("n2").status().term();

            nodes.copyDisk("snapshot", "n3");
            nodes.start("n3");

            await().atMost(Duration.ofMinutes(2)).until(() -> !nodes.fatalErrors.isEmpty());
            assertThat(nodes.fatalErrors.get(0)).startsWith("n3").contains("it is an outdated copy");
            assertThat(nodes.log("n2").status().term()).isEqualTo(term);
        }
    }

    @Test
    void nodeKeepsCommittedEntriesThatNewLeaderLacks() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.lead("n1");
            nodes.commit("committed");
            nodes.awaitAll("committed");
            ClusterAdmin.Disk committed = nodes.log("n2").disk();
            nodes.stop("n3");
            nodes.stop("n1");

            try (FakeLeader leader = new FakeLeader(nodes, "n1", "n2")) {
                leader.previousTerm = committed.lastTerm();
                leader.send(committed.lastIndex(), 1, 10);
                await().atMost(Duration.ofMinutes(2)).until(() -> !nodes.fatalErrors.isEmpty());
            }
            nodes.stop("n2");
            nodes.fatalErrors.clear();
            assertThatThrownBy(() -> nodes.start("n2")).hasMessageContaining("its log has the committed entries");

            Files.delete(nodes.disk("n2").resolve("condemned"));
            nodes.requestRecovery("n2");
            nodes.start("n2");
            nodes.awaitEntries("n2", "committed");
        }
    }
}
