package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.raft.storage.ConfigurationFile;
import io.flomd.raft.storage.LogFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which configuration a real follower stores, because it takes its voters from there at its next start. */
@Tag("slow")
class StoredConfigurationTest {
    private static final String VOTE = "RaftServerImpl.requestVote";
    private static final String APPEND = "RaftServerImpl.appendEntries";
    /** The code injection point at which the configuration of a snapshot is stored, but its content is not. */
    private static final String INSTALL = "RaftServerImpl.installSnapshot";

    private static final String SLOW = "n3";

    private final CompletableFuture<LogEntryProto> received = new CompletableFuture<>();

    @TempDir
    private Path root;

    @AfterEach
    void removeInjectedCode() {
        CodeInjectionForTesting.remove(VOTE);
        CodeInjectionForTesting.remove(APPEND);
        CodeInjectionForTesting.remove(INSTALL);
    }

    @Test
    void keepsConfigurationOfSnapshotWhenFollowerIsStillApplyingEarlierOne() throws Exception {
        try (TestNodes nodes = new TestNodes(root, 3, null).startAll()) {
            refuseVotesForSlowNode(nodes);
            nodes.lead("n1");
            nodes.commit("first");
            nodes.awaitAll("first");
            try {
                nodes.journal(SLOW).beforeEntry = received::join;
                nodes.commit("unapplied");
                // Each new leader writes a configuration. The slow node commits the first one, and misses the second.
                nodes.lead("n2");
                nodes.commit("after the earlier configuration");
                long committed = nodes.log("n2").status().committedIndex();
                nodes.await("the commit", () -> nodes.log(SLOW).status().committedIndex() >= committed);
                refuseEntriesUntilSnapshotArrives(nodes);
                nodes.lead("n1");
                AtomicInteger entries = new AtomicInteger();
                nodes.await("a snapshot", () -> {
                    nodes.commit("x".repeat(20_000) + entries.incrementAndGet());
                    return received.isDone();
                });
            } finally {
                received.cancel(false);
            }
            nodes.commit("last");
            nodes.await("the last entry", () -> nodes.journal(SLOW).entries().contains("last"));

            assertThat(nodes.journal(SLOW).restored).isPositive();
            nodes.await(
                    "the configuration of the snapshot to be stored",
                    () -> stored(nodes).getIndex() >= received.join().getIndex());
        }
    }

    /** A leader that applies no entries would never become ready. */
    private static void refuseVotesForSlowNode(TestNodes nodes) {
        CodeInjectionForTesting.put(VOTE, (voter, candidate, arguments) -> {
            if (candidate.toString().equals(nodes.id(SLOW))) {
                throw new IllegalStateException("The test lets no node vote for this one.");
            }
            return true;
        });
    }

    /** When the snapshot arrives, the slow node applies its remaining entries before the installation continues. */
    private void refuseEntriesUntilSnapshotArrives(TestNodes nodes) {
        CodeInjectionForTesting.put(APPEND, (node, leader, arguments) -> {
            boolean hasEntries = ((AppendEntriesRequestProto) arguments[1]).getEntriesCount() > 0;
            if (hasEntries && !received.isDone() && node.toString().equals(nodes.id(SLOW))) {
                throw new IllegalStateException("The test keeps entries from this node.");
            }
            return true;
        });
        CodeInjectionForTesting.put(INSTALL, (node, leader, arguments) -> {
            if (node.toString().equals(nodes.id(SLOW))
                    && ((InstallSnapshotRequestProto) arguments[0])
                            .getSnapshotChunk()
                            .getDone()) {
                received.complete(stored(nodes));
                nodes.await(
                        "the remaining entries",
                        () -> nodes.journal(SLOW).entries().contains("after the earlier configuration"));
            }
            return true;
        });
    }

    private static LogEntryProto stored(TestNodes nodes) {
        try {
            Path log = LogFolder.children(nodes.disk(SLOW).resolve("raft")).getFirst();
            return ConfigurationFile.in(log.resolve("current")).read();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
