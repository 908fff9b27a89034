package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.flomd.raft.workaround.Followers;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumCheckTest {
    @ParameterizedTest
    @CsvSource({"1, n3 is not following the leader", "2, " + MembershipChanges.NOT_LEADING})
    void blamesSilentVoterOnlyIfNoElectionWasHeldDuringTheCheck(long termAfterwards, String refusal) {
        RaftPeer own = RaftPeer.newBuilder().setId("n1").build();
        RaftPeer silent = RaftPeer.newBuilder().setId("n3").build();
        RaftServer.Division leader = mock(RaftServer.Division.class, RETURNS_DEEP_STUBS);
        when(leader.getId()).thenReturn(own.getId());
        when(leader.getInfo().getCurrentTerm()).thenReturn(1L, termAfterwards);
        QuorumCheck check = new QuorumCheck(new Followers(), mock(NodeLinks.class), Duration.ZERO);

        assertThatThrownBy(() -> check.requireMajority(leader, "n2", List.of(own, silent)))
                .hasMessageContaining(refusal);
    }
}
