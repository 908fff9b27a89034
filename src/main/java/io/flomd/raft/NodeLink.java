package io.flomd.raft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.Status.Code;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to one other node, in order, over a stream that is reopened after a failure. Thread-safe. Only
 * {@link #call} blocks.
 */
final class NodeLink implements AutoCloseable {
    /** Idle time after which the link sends a keepalive. */
    private static final Duration KEEPALIVE = Duration.ofSeconds(10);

    /**
     * Shortest interval between keepalives that a server accepts. gRPC's default of 5 minutes would close the
     * connection.
     */
    private static final Duration KEEPALIVE_PERMITTED = Duration.ofSeconds(1);

    /**
     * Time limit for the answer to a keepalive and, where the system supports it, for the acknowledgement of sent data.
     */
    private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(2);

    /** Short, because a lost host may not answer, and its name may already resolve to another address. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Repeats a question that changes nothing if its connection ends. The process of a node that has restarted may have
     * left one that still seems to be open.
     */
    private static final Map<String, ?> RETRY_POLICY = Map.of(
            "methodConfig",
            List.of(Map.of(
                    "name",
                    Stream.of(NodeMessages.HANDSHAKE, NodeMessages.REMOVAL)
                            .map(request -> Map.of(
                                    "service",
                                    NodeMessages.SERVICE,
                                    "method",
                                    String.valueOf(request.getBareMethodName())))
                            .toList(),
                    "retryPolicy",
                    Map.of(
                            "maxAttempts",
                            2.0,
                            "initialBackoff",
                            "0.01s",
                            "maxBackoff",
                            "0.01s",
                            "backoffMultiplier",
                            1.0,
                            "retryableStatusCodes",
                            List.of(Code.UNAVAILABLE.name())))));

    private final NettyChannelBuilder channels;
    private ManagedChannel channel;
    private boolean hasFailed;

    private @Nullable MessageStream stream;

    /**
     * @param address host and port
     * @param tls null for plain connections
     */
    NodeLink(String address, @Nullable SslContext tls) {
        channels = NettyChannelBuilder.forTarget(address)
                .proxyDetector(target -> null)
                .defaultServiceConfig(RETRY_POLICY)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                .keepAliveTime(KEEPALIVE.toSeconds(), TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .directExecutor();
        if (tls == null) {
            channels.usePlaintext();
        } else {
            channels.sslContext(tls);
        }
        channel = channels.build();
    }

    static NettyServerBuilder serve(NettyServerBuilder server, @Nullable NodeIdentity identity) {
        server.permitKeepAliveTime(KEEPALIVE_PERMITTED.toMillis(), TimeUnit.MILLISECONDS);
        return identity == null ? server : server.sslContext(identity.forServer());
    }

    /**
     * Sends a message to the state machine of the other node.
     *
     * @return completed when the state machine has received it
     */
    synchronized CompletionStage<Void> send(byte[] message) {
        MessageStream current = stream;
        if (current == null) {
            current = new MessageStream();
            stream = current;
            // This may fail at once and set the field to null again.
            current.open(channel());
        }
        return current.send(message);
    }

    /**
     * Sends a request and waits for the answer.
     *
     * @throws org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException if the node refuses or does not answer in time
     */
    byte[] call(MethodDescriptor<byte[], byte[]> method, byte[] request, Duration timeout) {
        try {
            return ClientCalls.blockingUnaryCall(channel(), method, within(timeout), request);
        } catch (StatusRuntimeException e) {
            noteFailure();
            throw e;
        }
    }

    /** Like {@link #call}, but does not block. */
    CompletionStage<byte[]> callAsync(MethodDescriptor<byte[], byte[]> method, byte[] request, Duration timeout) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(channel().newCall(method, within(timeout)), request, new StreamObserver<>() {
            @Override
            public void onNext(byte[] value) {
                answer.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                noteFailure();
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                // onNext() has completed the answer.
            }
        });
        return answer;
    }

    private static CallOptions within(Duration timeout) {
        return CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Returns a channel, replacing a failed one. gRPC would pause up to two minutes after a failure and fail all calls
     * until then, even if the node is back.
     */
    private synchronized ManagedChannel channel() {
        ConnectivityState state = channel.getState(false);
        // Calls fail shortly before the channel changes its state.
        if (state == ConnectivityState.TRANSIENT_FAILURE || (hasFailed && state != ConnectivityState.READY)) {
            channel.shutdown();
            channel = channels.build();
        }
        hasFailed = false;
        return channel;
    }

    private synchronized void noteFailure() {
        hasFailed = true;
    }

    /** Returns the innermost cause of a failed call, since gRPC's own message only says where it failed. */
    static String reason(Throwable failure) {
        if (Status.fromThrowable(failure).getCode() == Code.DEADLINE_EXCEEDED) {
            return "the call timed out";
        }
        Throwable innermost = failure;
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        return String.valueOf(innermost.getMessage());
    }

    private synchronized void drop(MessageStream ended) {
        if (stream == ended) {
            stream = null;
        }
    }

    @Override
    public synchronized void close() {
        channel.shutdownNow();
    }

    /** Stream of messages, with the callers that wait for an answer. */
    private final class MessageStream implements StreamObserver<byte[]> {
        private final Queue<CompletableFuture<Void>> unanswered = new ArrayDeque<>();
        private @Nullable StreamObserver<byte[]> requests;
        private @Nullable Throwable end;

        void open(ManagedChannel over) {
            requests =
                    ClientCalls.asyncBidiStreamingCall(over.newCall(NodeMessages.FORWARD, CallOptions.DEFAULT), this);
        }

        /** The caller must hold the link's lock, so that messages and callers have the same order. */
        CompletionStage<Void> send(byte[] message) {
            CompletableFuture<Void> answer = new CompletableFuture<>();
            synchronized (unanswered) {
                if (end != null) {
                    return CompletableFuture.failedFuture(end);
                }
                unanswered.add(answer);
            }
            if (requests != null) {
                requests.onNext(message);
            }
            return answer;
        }

        @Override
        public void onNext(byte[] empty) {
            CompletableFuture<Void> answered;
            synchronized (unanswered) {
                answered = unanswered.poll();
            }
            if (answered != null) {
                answered.complete(null);
            }
        }

        @Override
        public void onError(Throwable failure) {
            Queue<CompletableFuture<Void>> lost;
            synchronized (unanswered) {
                end = failure;
                lost = new ArrayDeque<>(unanswered);
                unanswered.clear();
            }
            drop(this);
            lost.forEach(caller -> caller.completeExceptionally(failure));
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the other node has ended the stream"));
        }
    }
}
