package io.flomd.raft;

import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** The server side of the {@link NodeMessages}. */
final class NodeService {
    private static final byte[] EMPTY = {};

    private NodeService() {}

    /**
     * Creates the gRPC service. Several threads may call the given functions concurrently.
     *
     * @param onMessage receives a message for the leader's state machine, and returns false if this node is not the
     *     leader
     * @param answers the handler for each request-response method; handlers may block
     */
    static ServerServiceDefinition of(
            Predicate<byte[]> onMessage, Map<MethodDescriptor<byte[], byte[]>, UnaryOperator<byte[]>> answers) {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(NodeMessages.SERVICE)
                .addMethod(NodeMessages.FORWARD, ServerCalls.asyncBidiStreamingCall(to -> new Messages(onMessage, to)));
        answers.forEach((kind, answer) ->
                service.addMethod(kind, ServerCalls.asyncUnaryCall((request, to) -> answer(request, answer, to))));
        return service.build();
    }

    /** Adapts a handler of strings to a handler of UTF-8 bytes. */
    static UnaryOperator<byte[]> ofText(UnaryOperator<String> answer) {
        return request -> Utf8.encode(answer.apply(Utf8.decode(request)));
    }

    private static void answer(byte[] request, UnaryOperator<byte[]> handler, StreamObserver<byte[]> to) {
        byte[] answer;
        try {
            answer = handler.apply(request);
        } catch (RuntimeException e) {
            to.onError(
                    Status.INTERNAL.withDescription(e.getMessage()).withCause(e).asRuntimeException());
            return;
        }
        to.onNext(answer);
        to.onCompleted();
    }

    private record Messages(Predicate<byte[]> onMessage, StreamObserver<byte[]> answers)
            implements StreamObserver<byte[]> {
        @Override
        public void onNext(byte[] message) {
            if (onMessage.test(message)) {
                answers.onNext(EMPTY);
            } else {
                answers.onError(Status.FAILED_PRECONDITION
                        .withDescription("this node does not lead")
                        .asRuntimeException());
            }
        }

        @Override
        public void onError(Throwable failure) {
            // The sender has disconnected. It will resend the messages that were not acknowledged.
        }

        @Override
        public void onCompleted() {
            answers.onCompleted();
        }
    }
}
