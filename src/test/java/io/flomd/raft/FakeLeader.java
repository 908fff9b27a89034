package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** A fake leader that sends AppendEntries requests to a real follower. */
final class FakeLeader implements AutoCloseable, StreamObserver<AppendEntriesReplyProto> {
    /** A term that is higher than any term of the real nodes. */
    private static final long FIRST_TERM = 1_000;

    final List<AppendEntriesReplyProto> replies = new CopyOnWriteArrayList<>();
    private final TestNodes nodes;
    private final String follower;
    private final RaftRpcRequestProto.Builder from;
    private final ManagedChannel channel;
    private final StreamObserver<AppendEntriesRequestProto> requests;
    long term = FIRST_TERM;
    /** Term of the last entry in the follower's log. */
    long previousTerm;

    /** The commit index that this leader reports. */
    long committed;

    private long calls;

    FakeLeader(TestNodes nodes, String leader, String follower) throws Exception {
        this.nodes = nodes;
        this.follower = follower;
        UUID cluster = Objects.requireNonNull(NodeRecord.of(
                        Files.readAllBytes(nodes.settings(follower).directory().resolve("node")))
                .cluster());
        from = RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(nodes.id(leader)))
                .setReplyId(ByteString.copyFromUtf8(nodes.id(follower)));
        from.getRaftGroupIdBuilder()
                .setId(RaftGroupId.valueOf(NodeRecord.logOf(cluster)).toByteString());
        channel = NettyChannelBuilder.forTarget(
                        "127.0.0.1:" + nodes.settings(follower).listenPort())
                .usePlaintext()
                .build();
        requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
    }

    /** Tries each term to find that of the follower's last entry. Then appends an entry with this leader's term. */
    void begin() {
        long next = nextIndex();
        previousTerm = nodes.log(follower).disk().lastTerm();
        send(next, 1, 10);
        assertThat(reply().getResult()).isEqualTo(AppendResult.SUCCESS);
        previousTerm = term;
    }

    void send(long firstIndex, int count, int bytes) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from.setCallId(++calls))
                .setLeaderTerm(term)
                .setLeaderCommit(committed);
        if (firstIndex > 0) {
            request.setPreviousLog(
                    TermIndexProto.newBuilder().setTerm(previousTerm).setIndex(firstIndex - 1));
        }
        for (int i = 0; i < count; i++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(firstIndex + i)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(ByteString.copyFrom(new byte[16]))
                            .setLogData(ByteString.copyFrom(new byte[bytes]))));
        }
        requests.onNext(request.build());
    }

    /** Sends a heartbeat, and returns the index after the follower's last entry. */
    long nextIndex() {
        replies.clear();
        send(0, 0, 0);
        return reply().getNextIndex();
    }

    /** Waits until exactly one reply has arrived, and removes it. */
    AppendEntriesReplyProto reply() {
        nodes.await("a reply", () -> replies.size() == 1);
        return replies.remove(0);
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
        replies.add(reply);
    }

    @Override
    public void onError(Throwable failure) {
        nodes.fatalErrors.add("the leader's stream: " + failure);
    }

    @Override
    public void onCompleted() {}

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
