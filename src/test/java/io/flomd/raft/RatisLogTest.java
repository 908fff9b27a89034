package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.LogStatus;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.SystemRequirements;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the replicated log with real Ratis nodes in this process. */
@MostlyWaits
@Tag("slow")
class RatisLogTest {
    private static final String SECRET = "correct horse battery";

    @TempDir
    private Path root;

    @Test
    void threeNodesBootstrapAndReplicateEntries() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, SECRET).startAll()) {
            for (int i = 0; i < 20; i++) {
                nodes.commit("entry " + i);
            }
            for (String name : List.of("n1", "n2", "n3")) {
                nodes.await(
                        "all entries at " + name,
                        () -> nodes.journal(name).entries().size() == 20);
                assertThat(nodes.journal(name).entries()).startsWith("entry 0", "entry 1");
                assertThat(nodes.log(name).problem()).isNull();
            }
        }
    }

    @Test
    void memberWithoutMajorityReportsMissingLeader() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, SECRET).startAll()) {
            nodes.leader();
            nodes.stop("n2");
            nodes.stop("n3");
            nodes.await(
                    "n1 to notice",
                    () -> String.valueOf(nodes.log("n1").problem())
                            .startsWith("the cluster has no leader: a" + " majority"));
        }
    }

    @Test
    void leaderReportsReachabilityAndLagOfFollowers() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, SECRET).startAll()) {
            String leader = nodes.leader();
            String away = nodes.follower();
            nodes.commit("first");
            nodes.await(
                    "everybody to have it",
                    () -> nodes.log(leader).status().members().stream()
                            .allMatch(member -> Objects.equals(member.entriesBehind(), 0L)));
            assertThat(nodes.log(leader).status().members())
                    .filteredOn(member -> member.name().equals(leader))
                    .extracting(LogStatus.Member::answers)
                    .containsOnlyNulls();
            assertThat(nodes.log(away).status().members())
                    .filteredOn(member -> !member.name().equals(away))
                    .extracting(LogStatus.Member::entriesBehind)
                    .containsOnlyNulls();
            nodes.stop(away);
            nodes.commit("second");
            nodes.await(
                    "its silence",
                    () -> nodes.log(leader).status().members().stream()
                            .anyMatch(member -> member.name().equals(away)
                                    && Boolean.FALSE.equals(member.answers())
                                    && !Objects.equals(member.entriesBehind(), 0L)));
            assertThatThrownBy(() -> nodes.log(leader).lead(away)).hasMessage(away + " is not following the leader");
        }
    }

    @Test
    void deliversMessagesToLeaderInOrder() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, SECRET).startAll()) {
            String leader = nodes.leader();
            String follower = nodes.follower();
            nodes.await(
                    "the follower to know the leader",
                    () -> leader.equals(nodes.log(follower).status().leader()));
            for (int i = 0; i < 200; i++) {
                nodes.log(follower).sendToLeader(Utf8.encode("f" + i));
            }
            nodes.log(leader)
                    .sendToLeader(Utf8.encode("own"))
                    .toCompletableFuture()
                    .get(60, TimeUnit.SECONDS);
            nodes.log(follower)
                    .sendToLeader(Utf8.encode("last"))
                    .toCompletableFuture()
                    .get(60, TimeUnit.SECONDS);
            List<String> messages = nodes.journal(leader).messages;
            assertThat(messages).hasSize(202).contains("own");
            assertThat(messages.stream()
                            .filter(message -> message.startsWith("f"))
                            .toList())
                    .startsWith("f0", "f1", "f2")
                    .endsWith("f198", "f199");
        }
    }

    @Test
    void restartedNodeRestoresStateFromSnapshotAndLog() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 1, null).startAll()) {
            for (int i = 0; i < 60; i++) {
                nodes.commit("a longer entry ".repeat(100) + i);
            }
            List<String> before = nodes.journal("n1").entries();
            nodes.stop("n1");
            nodes.start("n1");
            nodes.commit("after");
            assertThat(nodes.journal("n1").restored).isEqualTo(1);
            assertThat(nodes.journal("n1").entries())
                    .hasSize(61)
                    .startsWith(before.get(0))
                    .endsWith("after");
            ClusterAdmin.Storage storage = nodes.log("n1").storage();
            assertThat(storage.snapshotBytes()).isPositive().isLessThan(storage.logBytes());
            assertThat(storage.snapshotMillis()).isPositive();
            assertThat(nodes.fatalErrors).isEmpty();
        }
    }

    @Test
    void followerThatIsFarBehindReceivesSnapshot() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, SECRET).startAll()) {
            nodes.commit("first");
            String away = nodes.follower();
            nodes.stop(away);
            // Write more than fits into one log file, so that the first file can be purged.
            String much = "x".repeat(20_000);
            for (int i = 0; i < 60; i++) {
                nodes.commit(much + i);
            }
            nodes.start(away);
            nodes.commit("last");
            nodes.await("the snapshot", () -> nodes.journal(away).entries().size() == 62);
            assertThat(nodes.journal(away).restored).isPositive();
            assertThat(nodes.journal(away).entries()).startsWith("first").endsWith("last");
        }
    }

    @Test
    void keepsCommittingEntriesAfterLeaderFailover() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("one");
            String gone = nodes.leader();
            nodes.stop(gone);
            nodes.commit("two");
            nodes.start(gone);
            nodes.awaitEntries(gone, "one", "two");
        }
    }

    @Test
    void nodeThatLostItsDataRejoinsOnlyWhenAdministratorAddsIt() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            nodes.commit("before");
            String emptied = nodes.follower();
            nodes.stop(emptied);
            nodes.emptyDisk(emptied);
            nodes.start(emptied);
            nodes.await(
                    "it to say so",
                    () -> String.valueOf(nodes.log(emptied).problem()).contains("an administrator must add"));
            nodes.commit("meanwhile");
            assertThat(nodes.journal(emptied).entries()).isEmpty();
            nodes.add(emptied);
            nodes.awaitEntries(emptied, "before", "meanwhile");
        }
    }

    @Test
    void refusesOversizedEntryWithoutLosingLeadership() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 1, null).startAll()) {
            nodes.commit("before");
            long term = nodes.log("n1").status().term();
            assertThatThrownBy(() -> nodes.log("n1")
                            .propose(new byte[3 * nodes.log("n1").maxEntryBytes()])
                            .toCompletableFuture()
                            .get(60, TimeUnit.SECONDS))
                    .hasMessageContaining("3145728 bytes");
            nodes.commit("after");
            assertThat(nodes.log("n1").status().term()).isEqualTo(term);
        }
    }

    @Test
    void reportsPortThatIsInUse() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 1, null)) {
            int port = nodes.settings("n1").listenPort();
            try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(nodes::startAll)
                        .hasMessageContaining("cannot listen on cluster port " + taken.getLocalPort() + " at 127.0.0.1")
                        .hasMessageContaining("in use");
            }
        }
    }

    @Test
    void startsEvenIfItsPortIsInUseOnAnotherIpAddress() throws Exception {
        SystemRequirements.requireAddresses("127.0.0.2");
        try (TestNodes nodes = new TestNodes(root, 1, null);
                ServerSocket other =
                        new ServerSocket(nodes.settings("n1").listenPort(), 1, InetAddress.getByName("127.0.0.2"))) {
            assertThatCode(nodes::startAll).doesNotThrowAnyException();
        }
    }
}
