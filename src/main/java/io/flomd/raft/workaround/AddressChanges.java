package io.flomd.raft.workaround;

import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/** Makes Ratis commit new addresses. Ratis 3.3.0 ignores a configuration in which only addresses have changed. */
public final class AddressChanges {

    private AddressChanges() {}

    /**
     * Returns the voters with equal priorities, so that any of them may lead. If the voters are the current ones, the
     * priority alternates between 0 and 1, which Ratis treats as a change.
     */
    public static List<RaftPeer> makeVisible(RaftConfiguration now, List<RaftPeer> voters) {
        boolean isSame = voters.size() == now.getCurrentPeers().size()
                && voters.stream().allMatch(voter -> now.getPeer(voter.getId()) != null);
        int priority = now.getCurrentPeers().stream()
                .mapToInt(RaftPeer::getPriority)
                .max()
                .orElse(0);
        int next = isSame ? 1 - Math.min(priority, 1) : priority;
        return voters.stream()
                .map(voter -> RaftPeer.newBuilder(voter).setPriority(next).build())
                .toList();
    }
}
