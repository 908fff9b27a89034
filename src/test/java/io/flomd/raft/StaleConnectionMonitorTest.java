package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.MostlyWaits;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests recovery from connections that die silently, as after a power failure or a long network outage. */
@MostlyWaits
@Tag("slow")
class StaleConnectionMonitorTest {
    @TempDir
    private Path root;

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "correct horse battery")
    void leaderReconnectsToFollowerAfterSilentConnectionLoss(String secret) throws Exception {
        try (TestNodes nodes = TestNodes.throughRelays(root, 3, secret).startAll()) {
            nodes.commit("before");
            String lost = nodes.follower();
            nodes.awaitEntries(lost, "before");
            nodes.relay(lost).loseConnections();
            nodes.commit("after");
            nodes.awaitEntries(lost, "before", "after");
            assertThat(nodes.fatalErrors).isEmpty();
        }
    }

    @Test
    void nodesElectLeaderAfterAllConnectionsDieSilently() throws Exception {
        try (TestNodes nodes = TestNodes.throughRelays(root, 3, null).startAll()) {
            nodes.commit("before");
            // Let each node be the leader once, so that it opens connections to all other nodes.
            nodes.members.forEach(member -> nodes.lead(member.name()));
            nodes.members.forEach(member -> nodes.relay(member.name()).loseConnections());
            nodes.await(
                    "the leader to give up",
                    () -> nodes.members.stream()
                            .allMatch(
                                    member -> nodes.log(member.name()).status().leader() == null));
            nodes.commit("after");
            nodes.awaitAll("before", "after");
        }
    }
}
