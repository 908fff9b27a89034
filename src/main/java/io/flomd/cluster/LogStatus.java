package io.flomd.cluster;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of the replicated log and its members.
 *
 * @param term term of the leader that it follows, or of its candidacy
 * @param leader name of the leader; null if unknown
 * @param committedIndex last entry that is known to be on a majority of disks
 * @param appliedIndex last entry that this node has applied
 * @param members in order of their names
 */
public record LogStatus(
        Role role, long term, @Nullable String leader, long committedIndex, long appliedIndex, List<Member> members) {
    public LogStatus {
        members = List.copyOf(members);
    }

    Set<String> ids() {
        return members.stream().map(Member::id).collect(Collectors.toSet());
    }

    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** Receives the log but has no vote, because it is being added. */
        LISTENER
    }

    /**
     * Member of the cluster.
     *
     * @param id see {@link MemberIds}
     * @param address host and port of the member's log
     * @param votes whether it counts towards a majority
     * @param answers whether it answers the leader; null if unknown
     * @param entriesBehind number of committed entries that it has not received, or that this node has not applied;
     *     null if unknown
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
