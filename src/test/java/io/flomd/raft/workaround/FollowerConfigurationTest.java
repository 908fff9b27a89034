package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.await;
import static io.flomd.raft.workaround.PlainRatis.fixed;
import static io.flomd.raft.workaround.PlainRatis.member;
import static io.flomd.raft.workaround.PlainRatis.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@link FollowerConfiguration}, and fails when Ratis no longer needs it. Each test begins with a follower in
 * term 2 that has applied its first configuration and stored a second one.
 */
@MostlyWaits
class FollowerConfigurationTest {
    private static final long TERM = 2;

    private final RaftPeer self = member("n1");
    private final RaftPeer leader = member("n2");
    private final LogEntryProto first = configuration(0, member("n3"));
    private final LogEntryProto repeated = configuration(1, member("n4"));
    private final LogEntryProto latest = configuration(2, member("n5"));

    private PlainRatis follower;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        follower = new PlainRatis(directory, List.of(self, leader));
        resultOf(follower.server.appendEntriesAsync(follower.requestFrom(leader, TERM)
                .addAllEntries(List.of(first, repeated, latest))
                .setLeaderCommit(0)
                .build()));
        // Ratis stores the configuration on another thread, through the same temporary file that a snapshot uses.
        await("the first configuration to be applied")
                .until(() -> follower.division.getInfo().getLastAppliedIndex() == first.getIndex());
        assertThat(configurationIndex()).isEqualTo(latest.getIndex());
    }

    @AfterEach
    void stop() throws IOException {
        follower.close();
    }

    @Test
    void unpatchedRatisLosesRaftMembershipChangeWhenOldLogEntryIsResent() throws Exception {
        resultOf(follower.server.appendEntriesAsync(repetition()));

        assertThat(follower.division.getRaftLog().getNextIndex()).isEqualTo(3);
        assertThat(configurationIndex())
                .as(fixed("keeps configurations when entries are repeated", "FollowerConfiguration.appendEntries"))
                .isEqualTo(repeated.getIndex());
    }

    @Test
    void keepsLatestConfigurationWhenLeaderResendsOlderLogEntry() throws Exception {
        AppendEntriesReplyProto reply = resultOf(patched().appendEntriesAsync(repetition()));

        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(reply.getIsHearbeat()).isFalse();
        assertThat(reply.getMatchIndex()).isEqualTo(repeated.getIndex());
        assertThat(reply.getNextIndex()).isEqualTo(latest.getIndex());
        assertThat(configurationIndex()).isEqualTo(latest.getIndex());
    }

    @Test
    void unpatchedRatisLosesNewConfigurationWhenTruncatingLog() throws Exception {
        resultOf(follower.server.appendEntriesAsync(replacement()));

        assertThat(follower.division.getRaftLog().getTermIndex(1).getTerm()).isEqualTo(TERM + 1);
        assertThat(configurationIndex())
                .as(fixed("keeps new configurations when it truncates its log", "FollowerConfiguration.adopt"))
                .isEqualTo(first.getIndex());
    }

    @Test
    void followerAdoptsNewMemberListWhenLeaderOverwritesItsLog() throws Exception {
        resultOf(patched().appendEntriesAsync(replacement()));

        assertThat(follower.division.getRaftConf().getCurrentPeers())
                .extracting(peer -> peer.getId().toString())
                .containsExactlyInAnyOrder("n1", "n2", "n6");
    }

    @ParameterizedTest
    @ValueSource(longs = {TERM - 1, TERM})
    void unpatchedRatisAdoptsConfigurationFromOutdatedSnapshot(long term) throws IOException {
        follower.server.installSnapshot(oldSnapshot(term));

        assertThat(configurationIndex())
                .as(fixed("ignores the configuration of an outdated snapshot", "FollowerConfiguration.installSnapshot"))
                .isEqualTo(first.getIndex());
    }

    @ParameterizedTest
    @ValueSource(longs = {TERM - 1, TERM})
    void outdatedSnapshotDoesNotRollBackRaftMembership(long term) throws IOException {
        patched().installSnapshot(oldSnapshot(term));

        assertThat(configurationIndex()).isEqualTo(latest.getIndex());
    }

    @Test
    void ignoresConfigurationOfSnapshotWhoseLeaderIsReplacedDuringRequest() throws IOException {
        DurableMetadata.install(follower.division.getRaftStorage(), failure -> {});
        RaftServer overtaken = (RaftServer) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftServer.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("installSnapshot")) {
                        resultOf(patched().appendEntriesAsync(replacement()));
                    }
                    return method.invoke(follower.server, arguments);
                });

        SequentialAppends.of(overtaken)
                .installSnapshot(oldSnapshot(TERM).toBuilder()
                        .setLastRaftConfigurationLogEntryProto(latest)
                        .build());

        assertThat(follower.division.getRaftConf().getCurrentPeers())
                .extracting(peer -> peer.getId().toString())
                .containsExactlyInAnyOrder("n1", "n2", "n6");
    }

    private RaftServer patched() {
        return SequentialAppends.of(follower.server);
    }

    private long configurationIndex() {
        return follower.division.getRaftConf().getLogEntryIndex();
    }

    private AppendEntriesRequestProto repetition() {
        return follower.requestFrom(leader, TERM)
                .setPreviousLog(firstEntry())
                .addEntries(repeated)
                .build();
    }

    private AppendEntriesRequestProto replacement() {
        return follower.requestFrom(leader, TERM + 1)
                .setPreviousLog(firstEntry())
                .addEntries(configuration(1, member("n6")).toBuilder().setTerm(TERM + 1))
                .build();
    }

    private InstallSnapshotRequestProto oldSnapshot(long term) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(follower.header(leader, self))
                .setLeaderTerm(term)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder().setTermIndex(firstEntry()))
                .setLastRaftConfigurationLogEntryProto(first)
                .build();
    }

    private static TermIndexProto firstEntry() {
        return TermIndexProto.newBuilder().setTerm(TERM).setIndex(0).build();
    }

    private LogEntryProto configuration(long index, RaftPeer third) {
        return LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(List.of(self, leader, third))))
                .build();
    }
}
