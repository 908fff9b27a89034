package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class RequestCheckTest {
    private final AtomicInteger predecessorCalls = new AtomicInteger();
    private final RequestCheck check =
            new RequestCheck("n1", () -> null, () -> true, why -> {}, predecessorCalls::incrementAndGet);

    private static RaftRpcRequestProto.Builder requestFor(String node) {
        return RaftRpcRequestProto.newBuilder().setReplyId(ByteString.copyFromUtf8(node));
    }

    @Test
    void acceptsRequestsAddressedToThisNode() {
        assertThat(check.problem(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(requestFor("n1"))
                        .build()))
                .isNull();
        assertThat(check.problem(new byte[0])).isNull();
    }

    /** A node receives requests for another node if it has taken over that node's former address. */
    @Test
    void rejectsRequestsAddressedToAnotherNode() {
        assertThat(check.problem(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(requestFor("n2"))
                        .build()))
                .isEqualTo("this is node n1, not n2");
        assertThat(check.problem(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(requestFor("n2"))
                        .build()))
                .isEqualTo("this is node n1, not n2");
        assertThat(predecessorCalls).hasValue(0);
    }

    @Test
    void rejectsRequestsAddressedToEarlierIncarnationOfThisNode() {
        assertThat(check.problem(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(requestFor("n1@07"))
                        .build()))
                .isEqualTo("this is node n1, not n1@07");
        assertThat(predecessorCalls).hasValue(1);
    }
}
