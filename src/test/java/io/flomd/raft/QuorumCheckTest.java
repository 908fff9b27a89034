package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.raft.workaround.Followers;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumCheckTest {
    private final RaftPeer own = RaftPeer.newBuilder().setId("n1").build();
    private final RaftPeer silent = RaftPeer.newBuilder().setId("n3").build();

    @ParameterizedTest
    @CsvSource({"1, n3 is not following the leader", "2, " + MembershipChanges.NOT_LEADING})
    void blamesSilentVoterOnlyIfNoElectionWasHeldDuringTheCheck(long termAfterwards, String refusal) {
        RaftServer.Division leader =
                fake(RaftServer.Division.class, List.of(1L, termAfterwards).iterator());
        try (NodeLinks links = new NodeLinks(null)) {
            QuorumCheck check = new QuorumCheck(new Followers(), links, Duration.ZERO);

            assertThatThrownBy(() -> check.requireMajority(leader, "n2", List.of(own, silent)))
                    .hasMessageContaining(refusal);
        }
    }

    /** Returns a leader, or one of its parts, that reports these terms one after the other. */
    private <T> T fake(Class<T> type, Iterator<Long> terms) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "getId" -> own.getId();
                    case "getInfo", "getRaftLog" -> fake(method.getReturnType(), terms);
                    case "getCurrentTerm" -> terms.next();
                    case "getLastCommittedIndex" -> 0L;
                    default -> throw new UnsupportedOperationException(method.getName());
                }));
    }
}
