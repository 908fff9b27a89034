package io.flomd.raft.workaround;

import static io.flomd.raft.workaround.PlainRatis.await;
import static io.flomd.raft.workaround.PlainRatis.fixed;
import static io.flomd.raft.workaround.PlainRatis.member;
import static io.flomd.raft.workaround.PlainRatis.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails when Ratis no longer needs {@link AddressChanges}. */
class AddressChangesNeededTest {
    @TempDir
    private Path directory;

    @Test
    void unpatchedRatisIgnoresAddressChangeWhenMembersStayTheSame() throws Exception {
        RaftPeer before = member("n1");
        try (PlainRatis leader = new PlainRatis(directory, List.of(before), PlainRatis::campaign)) {
            await("a leader").until(leader.division.getInfo()::isLeaderReady);
            List<RaftPeer> moved = List.of(member("n1"));

            RaftClientReply reply = resultOf(leader.server.setConfigurationAsync(new SetConfigurationRequest(
                    ClientId.randomId(),
                    before.getId(),
                    leader.division.getGroup().getGroupId(),
                    1,
                    moved)));

            assertThat(reply.isSuccess()).as("success of %s", reply).isTrue();
            assertThat(leader.division.getRaftConf().getPeer(before.getId()).getAddress())
                    .as(fixed("commits a configuration that changes only addresses", "AddressChanges"))
                    .isEqualTo(before.getAddress());
        }
    }
}
