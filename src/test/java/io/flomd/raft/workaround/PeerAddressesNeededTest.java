package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.fixed;
import static io.flomd.raft.workaround.PlainRatis.member;
import static io.flomd.raft.workaround.PlainRatis.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails when Ratis no longer needs {@link PeerAddresses} to follow the addresses in the replicated log. */
class PeerAddressesNeededTest {
    @TempDir
    private Path directory;

    @Test
    void ratisKeepsUsingOldAddressAfterNewOneIsCommitted() throws Exception {
        RaftPeer self = member("n1");
        try (FakePeer before = new FakePeer("n2");
                FakePeer after = new FakePeer("n2");
                PlainRatis node = new PlainRatis(directory, List.of(self, before.member))) {
            LogEntryProto.Builder move = LogEntryProto.newBuilder()
                    .setTerm(1)
                    .setIndex(0)
                    .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                            .addPeers(self.getRaftPeerProto())
                            .addPeers(after.member.getRaftPeerProto()));
            resultOf(node.server.appendEntriesAsync(node.requestFrom(after.member, 1)
                    .addEntries(move)
                    .setLeaderCommit(0)
                    .build()));
            PlainRatis.await("the configuration to be applied")
                    .until(() -> node.division.getInfo().getLastAppliedIndex() == 0);
            assertThat(node.division.getRaftConf().getPeer(after.member.getId()).getAddress())
                    .isEqualTo(after.member.getAddress());

            node.server
                    .getServerRpc()
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(node.header(self, after.member))
                            .build());

            assertThat(after.voteRequests)
                    .as(fixed("calls a peer at its new address", "PeerAddresses.follow"))
                    .hasValue(0);
            assertThat(before.voteRequests).hasValue(1);
        }
    }
}
