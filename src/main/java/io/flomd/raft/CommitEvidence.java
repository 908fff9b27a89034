package io.flomd.raft;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Detects logs that have lost committed entries, such as that of a reverted virtual machine. Raft assumes that this
 * never happens. Leaders distribute the commit index of every member, and each running node remembers the highest one.
 */
record CommitEvidence(RaftServer.Division division) {
    /** Returns the highest commit index that each member is known to have had, by member id. */
    Map<String, Long> known() {
        return division.getRaftLog().isOpened() ? byMember(List.copyOf(division.getCommitInfos())) : Map.of();
    }

    /** Returns the commit index that the receiver of this request is known to have had, or -1. */
    static long ofAddressee(AppendEntriesRequestProto request) {
        long highest = -1;
        for (CommitInfoProto commit : request.getCommitInfosList()) {
            if (commit.getServer().getId().equals(request.getServerRequest().getReplyId())) {
                highest = Math.max(highest, commit.getCommitIndex());
            }
        }
        return highest;
    }

    private static Map<String, Long> byMember(List<CommitInfoProto> commits) {
        return commits.stream()
                .collect(Collectors.toMap(
                        commit -> commit.getServer().getId().toStringUtf8(),
                        CommitInfoProto::getCommitIndex,
                        Math::max));
    }

    /** Returns why another member whose log ends with this index must not take part in an election, or null. */
    @Nullable
    String againstMember(String id, long lastIndex) {
        return outdated(id, known().getOrDefault(id, -1L), lastIndex);
    }

    /** Returns why this node's log is outdated, given a commit index that it once had, or null if it is not. */
    @Nullable
    String againstOwnLog(long formerCommit) {
        RaftLog log = division.getRaftLog();
        return log.isOpened()
                ? outdated(
                        division.getId().toString(),
                        formerCommit,
                        Math.max(log.getNextIndex() - 1, log.getLastCommittedIndex()))
                : null;
    }

    private static @Nullable String outdated(String id, long formerCommit, long lastIndex) {
        return formerCommit <= lastIndex
                ? null
                : "it is an outdated copy: the other nodes know that " + id + " had entry " + formerCommit
                        + ", but its log ends with entry " + lastIndex;
    }

    /** Returns the index of the first entry of this node that a current leader's request contradicts, or -1. */
    long firstConflict(AppendEntriesRequestProto request) {
        if (!division.getRaftLog().isOpened()
                || request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
            return -1;
        }
        if (request.hasPreviousLog() && differs(TermIndex.valueOf(request.getPreviousLog()), request.getLeaderTerm())) {
            return request.getPreviousLog().getIndex();
        }
        for (LogEntryProto entry : request.getEntriesList()) {
            if (differs(TermIndex.valueOf(entry), request.getLeaderTerm())) {
                return entry.getIndex();
            }
        }
        return -1;
    }

    private boolean differs(TermIndex ofLeader, long leaderTerm) {
        TermIndex own = division.getRaftLog().getTermIndex(ofLeader.getIndex());
        // After Ratis has installed a snapshot, the entries that it replaces can still be in the log.
        return own != null
                && own.getIndex() > division.getRaftLog().getSnapshotIndex()
                && own.getTerm() != ofLeader.getTerm()
                && own.getTerm() < leaderTerm;
    }
}
