package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardedRpcTest {
    @Test
    void sendsNoVoteRequestWhileNodeMustNotBeElected(@TempDir Path directory) throws Exception {
        RaftPeer self = member("n1");
        AtomicBoolean isElectable = new AtomicBoolean();
        try (FakePeer voter = new FakePeer("n2");
                PlainRatis node = new PlainRatis(directory, List.of(self, voter.member))) {
            GrpcServices transport = GuardedRpc.of(
                    (GrpcServices) node.server.getServerRpc(),
                    new GuardedRpc.Options(true, isElectable::get, vote -> {}));
            RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                    .setServerRequest(node.header(self, voter.member))
                    .setPreVote(true)
                    .build();

            assertThatIOException().isThrownBy(() -> transport.requestVote(request));
            assertThat(voter.voteRequests).hasValue(0);

            isElectable.set(true);
            assertThat(transport.requestVote(request).getServerReply().getSuccess())
                    .isTrue();
            assertThat(voter.voteRequests).hasValue(1);
        }
    }
}
