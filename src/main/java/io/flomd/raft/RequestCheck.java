package io.flomd.raft;

import io.flomd.cluster.MemberIds;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC interceptor that rejects two kinds of Raft requests before Ratis sees them:
 *
 * <ul>
 *   <li>Requests that are addressed to another member. They arrive if this node has taken over that member's address.
 *       If Ratis processed them, this node would count twice towards a majority.
 *   <li>Requests that show that this node once had more entries than its disk has now. The disk is then a stale copy,
 *       such as a restored virtual machine. This can be detected because leaders distribute the commit index of every
 *       node, and all nodes remember it.
 * </ul>
 *
 * @param node the member id of this node
 * @param onStaleCopy receives a description if the disk is a stale copy; called on any thread, possibly repeatedly
 * @param onPredecessorCalled called for each request that is addressed to another data directory with this node's name
 */
record RequestCheck(
        String node,
        Supplier<RaftServer.@Nullable Division> division,
        Consumer<String> onStaleCopy,
        Runnable onPredecessorCalled)
        implements ServerInterceptor {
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
        RaftServer.Division current = division.get();
        // Skip the check for an outdated disk while this node is being added, because the other nodes may still
        // remember the commit index of this node's previous disk.
        if (current == null || !(message instanceof AppendEntriesRequestProto request) || request.getInitializing()) {
            return null;
        }
        RaftLog log = current.getRaftLog();
        for (CommitInfoProto known : request.getCommitInfosList()) {
            if (log.isOpened() && known.getServer().getId().toStringUtf8().equals(node)) {
                long last = Math.max(log.getNextIndex() - 1, log.getLastCommittedIndex());
                if (known.getCommitIndex() > last) {
                    String problem = "it is an outdated copy: the other nodes know that " + node + " had entry "
                            + known.getCommitIndex() + ", but its log ends with entry " + last;
                    onStaleCopy.accept(problem);
                    return problem;
                }
            }
        }
        return null;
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
