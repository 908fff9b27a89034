package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A busy host needs longer for a new connection than an election may take. Followers therefore connect early. */
@MostlyWaits
@Tag("slow")
class StandbyConnectionsTest {
    /** Ratis has two connections to each other node, and {@link NodeLink} has one. */
    private static final int CONNECTIONS_PER_PEER = 3;

    @TempDir
    private Path root;

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "correct horse battery")
    void followersElectLeaderWithoutNewConnections(String secret) throws IOException {
        try (TestNodes nodes = TestNodes.throughRelays(root, 3, secret).startAll()) {
            nodes.commit("before");
            nodes.awaitAll("before");

            replaceLeaderWithoutNewConnections(nodes);
        }
    }

    @Test
    void followersConnectAgainAfterOneOfThemRestarts() throws IOException {
        try (TestNodes nodes = TestNodes.throughRelays(root, 3, null).startAll()) {
            nodes.commit("before");
            nodes.awaitAll("before");
            awaitAllConnections(nodes);
            String restarted = nodes.follower();
            nodes.stop(restarted);
            nodes.await("its connections to close", () -> nodes.relay(restarted).openConnections() == 0);
            nodes.start(restarted);
            nodes.awaitAll("before");

            replaceLeaderWithoutNewConnections(nodes);
        }
    }

    @Test
    void followersReplaceDeadConnectionsWhileTheyHaveLeader() throws IOException {
        try (TestNodes nodes = TestNodes.throughRelays(root, 3, null).startAll()) {
            nodes.commit("before");
            awaitAllConnections(nodes);
            String follower = nodes.follower();

            nodes.relay(follower).loseConnections();

            awaitAllConnections(nodes);
            nodes.commit("after");
            nodes.awaitAll("before", "after");
        }
    }

    private static void awaitAllConnections(TestNodes nodes) {
        long expected = CONNECTIONS_PER_PEER * (nodes.members.size() - 1L);
        nodes.await(
                "all nodes to connect to each other",
                () -> nodes.members.stream()
                        .allMatch(to -> nodes.relay(to.name()).openConnections() == expected));
    }

    private static void replaceLeaderWithoutNewConnections(TestNodes nodes) throws IOException {
        awaitAllConnections(nodes);
        for (NodeAddress member : nodes.members) {
            nodes.relay(member.name()).stopAccepting();
        }
        String leader = nodes.leader();
        List<String> others = nodes.members.stream()
                .map(NodeAddress::name)
                .filter(name -> !name.equals(leader))
                .toList();

        nodes.stop(leader);
        nodes.commit("after");

        others.forEach(name -> nodes.awaitEntries(name, "before", "after"));
        assertThat(nodes.fatalErrors).isEmpty();
    }
}
