package io.flomd.raft;

import io.flomd.cluster.MemberIds;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gRPC interceptor that rejects these Raft requests before Ratis sees them:
 *
 * <ul>
 *   <li>Requests that are addressed to another member. They arrive if this node has taken over that member's address.
 *       If Ratis processed them, this node would count twice towards a majority.
 *   <li>Requests that show that this node once had more entries than its disk has now. The disk is then a stale copy,
 *       such as a restored virtual machine. See {@link CommitEvidence}.
 *   <li>Requests that would replace committed entries.
 *   <li>Requests for the vote of this node before it may vote, or from a candidate with an outdated log.
 * </ul>
 *
 * @param node the member id of this node
 * @param mayVote whether the other nodes have had the chance to show that this node is outdated
 * @param onStaleCopy receives a description if the log cannot continue in this cluster; called on any thread, possibly
 *     repeatedly
 * @param onPredecessorCalled called for each request that is addressed to another data directory with this node's name
 */
record RequestCheck(
        String node,
        Supplier<RaftServer.@Nullable Division> division,
        BooleanSupplier mayVote,
        Consumer<String> onStaleCopy,
        Runnable onPredecessorCalled)
        implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(RequestCheck.class);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean isRefused;

            @Override
            public void onMessage(Q message) {
                String problem = problem(message);
                if (problem == null && !isRefused) {
                    super.onMessage(message);
                } else if (!isRefused) {
                    isRefused = true;
                    call.close(Status.UNAVAILABLE.withDescription(problem), new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!isRefused) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Returns why the request is rejected, or null if it is not. */
    @Nullable
    String problem(Object message) {
        RaftRpcRequestProto head = head(message);
        if (head != null && !head.getReplyId().toStringUtf8().equals(node)) {
            String addressee = head.getReplyId().toStringUtf8();
            if (MemberIds.nameOf(addressee).equals(MemberIds.nameOf(node))) {
                onPredecessorCalled.run();
            }
            return "this is node " + node + ", not " + addressee;
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return electionProblem(vote.getServerRequest().getRequestorId(), vote.getCandidateLastEntry());
        }
        RaftServer.Division current = division.get();
        // Skip the check for an outdated disk while this node is being added, because the other nodes may still
        // remember the commit index of this node's previous disk.
        if (current == null || !(message instanceof AppendEntriesRequestProto request) || request.getInitializing()) {
            return null;
        }
        long formerCommit = CommitEvidence.ofAddressee(request);
        String outdated = new CommitEvidence(current).againstOwnLog(formerCommit);
        String problem = outdated == null ? truncationProblem(current, request, formerCommit) : outdated;
        if (problem != null) {
            onStaleCopy.accept(problem);
        }
        return problem;
    }

    private static @Nullable String truncationProblem(
            RaftServer.Division current, AppendEntriesRequestProto request, long formerCommit) {
        // Read the commit index first. A concurrent request may replace an entry and then commit its replacement.
        long committed = Math.max(formerCommit, current.getRaftLog().getLastCommittedIndex());
        long conflict = new CommitEvidence(current).firstConflict(request);
        if (conflict < 0) {
            return null;
        }
        String leader = request.getServerRequest().getRequestorId().toStringUtf8();
        if (conflict <= committed) {
            return "its log has the committed entries " + conflict + " to " + committed + ", which the leader " + leader
                    + " lacks, so another node has lost data. To keep them, delete the file 'condemned' and recover the"
                    + " cluster from this node. Otherwise, give them up";
        }
        if (request.getEntriesCount() > 0 && conflict >= request.getEntries(0).getIndex()) {
            LOG.warn(
                    "discarding the log entries {} to {}, which the leader {} lacks; this node has no record that they were committed",
                    conflict,
                    current.getRaftLog().getNextIndex() - 1,
                    leader);
        }
        return null;
    }

    /** Throws if this vote for this node must not count. */
    void checkVote(RequestVoteReplyProto vote) throws IOException {
        String problem = vote.getServerReply().getSuccess()
                ? electionProblem(vote.getServerReply().getReplyId(), vote.getLastEntry())
                : null;
        if (problem != null) {
            throw new IOException(problem);
        }
    }

    /** Returns why no vote may pass between this node and the other one, or null. */
    private @Nullable String electionProblem(ByteString other, TermIndexProto itsLastEntry) {
        if (!mayVote.getAsBoolean()) {
            return node + " has not contacted the other nodes yet";
        }
        RaftServer.Division current = division.get();
        return current == null
                ? null
                : new CommitEvidence(current).againstMember(other.toStringUtf8(), itsLastEntry.getIndex());
    }

    private static @Nullable RaftRpcRequestProto head(Object request) {
        if (request instanceof AppendEntriesRequestProto entries) {
            return entries.getServerRequest();
        }
        if (request instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        }
        if (request instanceof InstallSnapshotRequestProto snapshot) {
            return snapshot.getServerRequest();
        }
        return request instanceof StartLeaderElectionRequestProto election ? election.getServerRequest() : null;
    }
}
