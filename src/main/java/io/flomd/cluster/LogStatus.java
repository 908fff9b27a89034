package io.flomd.cluster;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of the replicated log and its members.
 *
 * @param term the node's current term
 * @param leader the name of the leader, or null if it is unknown
 * @param committedIndex the last entry that is known to be stored on a majority of the nodes
 * @param appliedIndex the last entry that this node has applied
 * @param members the members, sorted by name
 */
public record LogStatus(
        Role role, long term, @Nullable String leader, long committedIndex, long appliedIndex, List<Member> members) {
    public LogStatus {
        members = List.copyOf(members);
    }

    Set<String> ids() {
        return members.stream().map(Member::id).collect(Collectors.toSet());
    }

    /**
     * Whether this node can pause briefly without causing an election. A leader cannot, unless it is alone. A follower
     * can if the leader has a majority without it.
     */
    public boolean mayPause() {
        long voters = members.stream().filter(Member::votes).count();
        long silent = members.stream()
                .filter(member -> member.votes && Boolean.FALSE.equals(member.answers))
                .count();
        return voters <= 1 || (role == Role.FOLLOWER && leader != null && voters - silent - 1 > voters / 2);
    }

    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** A node that is being added to the cluster. It receives the log but cannot vote yet. */
        LISTENER
    }

    /**
     * A member of the cluster.
     *
     * @param id see {@link MemberIds}
     * @param address the host and port on which the member listens for other nodes
     * @param votes whether the member counts towards a majority
     * @param answers whether the member is responding to this node, or null if that is unknown
     * @param entriesBehind the number of committed entries that the member has not received, or null if that is
     *     unknown. For the local node, it is the number of committed entries that have not been applied
     */
    public record Member(
            String id,
            String address,
            boolean votes,
            @Nullable Boolean answers,
            @Nullable Long entriesBehind) {

        public String name() {
            return MemberIds.nameOf(id);
        }
    }
}
