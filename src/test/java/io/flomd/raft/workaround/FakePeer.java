package io.flomd.raft.workaround;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.NetUtils;

/** A simulated member that grants every vote at once, and lets the test answer the requests of a leader. */
final class FakePeer extends RaftServerProtocolServiceImplBase implements AutoCloseable {
    final RaftPeer member;
    final AtomicInteger voteRequests = new AtomicInteger();

    volatile boolean answersVotes = true;
    volatile Appends appends = request -> new CompletableFuture<>();

    private final Server server;

    /**
     * Answers the AppendEntries requests of a leader. If an answer fails, the stream is closed with the status that
     * gRPC reports for a broken connection.
     */
    interface Appends {
        CompletableFuture<AppendEntriesReplyProto> answer(AppendEntriesRequestProto request) throws IOException;
    }

    FakePeer(String name) throws IOException {
        member = PlainRatis.member(name);
        server = NettyServerBuilder.forAddress(NetUtils.createSocketAddr(member.getAddress()))
                .addService(this)
                .build()
                .start();
    }

    @Override
    public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
        voteRequests.incrementAndGet();
        if (answersVotes) {
            ignoreCancellation(replies);
            replies.onNext(RequestVoteReplyProto.newBuilder()
                    .setServerReply(RaftRpcReplyProto.newBuilder()
                            .setReplyId(member.getId().toByteString())
                            .setSuccess(true))
                    .setTerm(request.getCandidateTerm())
                    .build());
            replies.onCompleted();
        }
    }

    @Override
    public StreamObserver<AppendEntriesRequestProto> appendEntries(StreamObserver<AppendEntriesReplyProto> replies) {
        ignoreCancellation(replies);
        return new AppendStream(replies);
    }

    /**
     * Installs an empty cancellation handler. Without a handler, gRPC throws an exception when a reply is sent to a
     * cancelled call.
     */
    private static void ignoreCancellation(StreamObserver<?> replies) {
        ((ServerCallStreamObserver<?>) replies).setOnCancelHandler(() -> {});
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class AppendStream implements StreamObserver<AppendEntriesRequestProto> {
        private final StreamObserver<AppendEntriesReplyProto> replies;
        private boolean isEnded;

        AppendStream(StreamObserver<AppendEntriesReplyProto> replies) {
            this.replies = replies;
        }

        @Override
        public void onNext(AppendEntriesRequestProto request) {
            try {
                appends.answer(request).thenAccept(this::send).exceptionally(failure -> {
                    fail();
                    return null;
                });
            } catch (IOException e) {
                fail();
            }
        }

        private synchronized void send(AppendEntriesReplyProto reply) {
            if (!isEnded) {
                replies.onNext(reply);
            }
        }

        private synchronized void fail() {
            if (!isEnded) {
                isEnded = true;
                replies.onError(Status.UNAVAILABLE.asException());
            }
        }

        @Override
        public synchronized void onError(Throwable failure) {
            isEnded = true;
        }

        @Override
        public synchronized void onCompleted() {
            if (!isEnded) {
                isEnded = true;
                replies.onCompleted();
            }
        }
    }
}
