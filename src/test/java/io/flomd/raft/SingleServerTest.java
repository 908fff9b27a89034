package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SingleServerTest {
    private static final List<NodeAddress> WITHOUT_PORT = List.of(new NodeAddress("n1", "127.0.0.1:0"));

    @Test
    void becomesSoleVoterByRemovalOfTheOtherNodeButNotByItsFailure(@TempDir Path root) throws IOException {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.lead("n1");
            nodes.remove("n3", "a test");
            nodes.stop("n3");
            nodes.stop("n2");
            nodes.awaitProblem("n1", "no leader");
            assertThat(nodes.log("n1").isSoleVoter()).isFalse();

            nodes.start("n2");
            nodes.lead("n1");
            nodes.remove("n2", "a test");
            nodes.commit("one");

            assertThat(nodes.log("n1").isSoleVoter()).isTrue();
            assertThat(nodes.log("n2").isSoleVoter()).isFalse();
        }
    }

    @Test
    void survivesRestartAndRestoreAndGrowsToThreeNodes(@TempDir Path root) throws IOException {
        try (TestNodes nodes = new TestNodes(root, 3, null)) {
            nodes.lists.put("n1", WITHOUT_PORT);
            nodes.start("n1");
            nodes.commit("single");
            nodes.stop("n1");
            nodes.requestRecovery("n1");
            nodes.start("n1");
            nodes.commit("restored");
            assertThat(nodes.log("n1").isSoleVoter()).isTrue();
            nodes.stop("n1");
            nodes.start("n1");
            assertThatThrownBy(() -> nodes.log("n1").add("n2", nodes.address("n2")))
                    .hasMessageContaining("set flom.cluster.members");
            nodes.stop("n1");

            nodes.lists.clear();
            nodes.startAll();
            nodes.add("n2");
            assertThat(nodes.log("n1").isSoleVoter()).isFalse();
            assertThat(nodes.log("n2").isSoleVoter()).isFalse();
            nodes.add("n3");
            nodes.lead("n2");
            nodes.commit("cluster");
            nodes.awaitAll("single", "restored", "cluster");

            nodes.stop("n1");
            nodes.lists.put("n1", WITHOUT_PORT);
            assertThatThrownBy(() -> nodes.start("n1")).hasMessageContaining("it belongs to a node of a cluster");
        }
    }
}
