package io.flomd.raft;

import io.flomd.raft.tls.NodeIdentity;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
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
 * A gRPC connection to one other node, independent of the connections of Ratis. It carries request-response calls, and
 * an ordered stream of messages that is reopened after a failure. Thread-safe. Only {@link #call} blocks.
 */
final class NodeLink implements AutoCloseable {
    /** Idle time after which the link sends a keepalive. */
    private static final Duration KEEPALIVE = Duration.ofSeconds(10);

    /**
     * The shortest keepalive interval that the server side accepts. With gRPC's default of 5 minutes, the server would
     * close the connections of other nodes for sending too many keepalives.
     */
    private static final Duration KEEPALIVE_PERMITTED = Duration.ofSeconds(1);

    /**
     * How long the link waits for the response to a keepalive. If the operating system supports it, the same timeout
     * applies to the TCP acknowledgement of sent data.
     */
    private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The timeout for opening a connection. It is short because a host that has disappeared never responds, and the
     * next attempt may resolve its name to a new address.
     */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Makes gRPC retry idempotent calls once if the connection breaks. The retry is needed after the other node has
     * restarted, because the connection to its previous process may still appear to be open.
     */
    private static final Map<String, ?> RETRY_POLICY = retryOnce(List.of(NodeMessages.HANDSHAKE, NodeMessages.REMOVAL));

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

    /** Returns a gRPC service configuration that retries these methods once if the connection is unavailable. */
    private static Map<String, ?> retryOnce(List<MethodDescriptor<byte[], byte[]>> methods) {
        List<Map<String, String>> names = methods.stream()
                .map(method ->
                        Map.of("service", NodeMessages.SERVICE, "method", String.valueOf(method.getBareMethodName())))
                .toList();
        Map<String, ?> policy = Map.ofEntries(
                Map.entry("maxAttempts", 2.0),
                Map.entry("initialBackoff", "0.01s"),
                Map.entry("maxBackoff", "0.01s"),
                Map.entry("backoffMultiplier", 1.0),
                Map.entry("retryableStatusCodes", List.of(Code.UNAVAILABLE.name())));
        return Map.of("methodConfig", List.of(Map.of("name", names, "retryPolicy", policy)));
    }

    /** Configures the server side of the links: keepalives, and TLS if there is an identity. */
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
            // open() may fail immediately and reset the field "stream" to null, so use the local variable from here on.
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
        return callAsync(channel(), method, request, timeout, this::noteFailure);
    }

    /** Sends a request over a channel that belongs to no link. Does not block. */
    static CompletionStage<byte[]> callAsync(
            Channel over, MethodDescriptor<byte[], byte[]> method, byte[] request, Duration timeout) {
        return callAsync(over, method, request, timeout, () -> {});
    }

    private static CompletionStage<byte[]> callAsync(
            Channel over,
            MethodDescriptor<byte[], byte[]> method,
            byte[] request,
            Duration timeout,
            Runnable onFailure) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(over.newCall(method, within(timeout)), request, new StreamObserver<>() {
            @Override
            public void onNext(byte[] value) {
                answer.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                onFailure.run();
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                // Nothing to do, because onNext() has already completed the future.
            }
        });
        return answer;
    }

    private static CallOptions within(Duration timeout) {
        return CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Returns the channel. If the channel has failed, it is first replaced with a new one. Otherwise gRPC would back
     * off for up to two minutes and fail all calls during that time, even if the node were reachable again.
     */
    private synchronized ManagedChannel channel() {
        ConnectivityState state = channel.getState(false);
        // Also check hasFailed, because the channel's state changes only shortly after a call has failed.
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

    /**
     * Returns the innermost cause of a failed call, because gRPC's own message says only where the call failed, not
     * why.
     */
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

    /** One gRPC stream of messages, and the callers that are waiting for their messages to be acknowledged. */
    private final class MessageStream implements StreamObserver<byte[]> {
        private final Queue<CompletableFuture<Void>> unanswered = new ArrayDeque<>();
        private @Nullable StreamObserver<byte[]> requests;
        private @Nullable Throwable end;

        void open(ManagedChannel over) {
            requests =
                    ClientCalls.asyncBidiStreamingCall(over.newCall(NodeMessages.FORWARD, CallOptions.DEFAULT), this);
        }

        /**
         * Sends a message. The caller must hold the link's monitor, so that acknowledgements are matched in sending
         * order.
         */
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
            onError(new IllegalStateException("the peer closed the stream"));
        }
    }
}
