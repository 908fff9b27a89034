package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.HOST;
import static io.flomd.raft.workaround.PlainRatis.fixed;
import static io.flomd.raft.workaround.PlainRatis.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.TcpRelay;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.NetUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails when a follower in Ratis connects to the other members before it needs their votes. */
class StandbyConnectionsNeededTest {
    @Test
    void ratisOpensEachConnectionOnlyWhenItIsNeeded(@TempDir Path directory) throws Exception {
        RaftPeer self = member("n1");
        try (FakePeer voter = new FakePeer("n2");
                TcpRelay relay = new TcpRelay(
                        0, NetUtils.createSocketAddr(voter.member.getAddress()).getPort())) {
            RaftPeer relayed = RaftPeer.newBuilder(voter.member)
                    .setAddress(HOST + ":" + relay.port())
                    .build();
            try (PlainRatis node = new PlainRatis(directory, List.of(self, relayed))) {
                String fixed = fixed("connects before an election", "StandbyConnections");
                assertThat(relay.openConnections()).as(fixed).isZero();

                node.server
                        .getServerRpc()
                        .requestVote(RequestVoteRequestProto.newBuilder()
                                .setServerRequest(node.header(self, relayed))
                                .build());

                // The connection for heartbeats is still missing.
                assertThat(relay.openConnections()).as(fixed).isOne();
            }
        }
    }
}
