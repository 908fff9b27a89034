package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.FreePorts;
import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.Test;

@MostlyWaits
class NodeLinkTest {
    private static final long TIMEOUT_SECONDS = 60;
    private static final Duration TIMEOUT = Duration.ofSeconds(TIMEOUT_SECONDS);

    @Test
    void failsEveryMessageWhileNodeIsDown() throws Exception {
        int port = FreePorts.one();
        try (NodeLink link = new NodeLink("127.0.0.1:" + port, null)) {
            // Send many messages to cover both cases: the first message fails while it waits for the connection, and
            // later messages fail while their stream is being opened.
            for (int i = 0; i < 100; i++) {
                assertThatThrownBy(() ->
                                link.send(new byte[] {1}).toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                        .satisfies(
                                failure -> assertThat(NodeLink.reason(failure)).contains("refused"));
            }
        }
    }

    /** With its default backoff, gRPC would wait a minute before its sixth connection attempt. */
    @Test
    void retriesFailedConnectionOnNextCallInsteadOfBackingOff() throws Exception {
        AtomicInteger tries = new AtomicInteger();
        try (ServerSocket away = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                NodeLink link = new NodeLink("127.0.0.1:" + away.getLocalPort(), null)) {
            Thread refusing = new Thread(() -> {
                try {
                    while (!away.isClosed()) {
                        away.accept().close();
                        tries.incrementAndGet();
                    }
                } catch (IOException closed) {
                    // Expected when the test closes the socket.
                }
            });
            refusing.setDaemon(true);
            refusing.start();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            while (tries.get() < 20) {
                assertThat(System.nanoTime()).as("only %s tries", tries).isLessThan(end);
                assertThatThrownBy(() -> link.call(NodeMessages.HANDSHAKE, new byte[0], TIMEOUT))
                        .isInstanceOf(StatusRuntimeException.class);
            }
        }
    }

    /**
     * Once the node is back, a call must not fail with the error of an earlier connection attempt. That error would
     * mislead administrators.
     */
    @Test
    void reachesRestartedNodeOnFirstAttempt() throws Exception {
        int port = FreePorts.one();
        try (NodeLink link = new NodeLink("127.0.0.1:" + port, null)) {
            for (int i = 0; i < 10; i++) {
                assertThatThrownBy(() -> link.call(NodeMessages.CHANGE, new byte[0], TIMEOUT))
                        .isInstanceOf(StatusRuntimeException.class);
                try (StubNode node = new StubNode("127.0.0.1", port, null, "yes")) {
                    assertThat(Utf8.decode(link.call(NodeMessages.CHANGE, new byte[0], TIMEOUT)))
                            .isEqualTo("yes");
                }
            }
        }
    }

    /** After a node restarts, the connection to its previous process may break in the middle of a call. */
    @Test
    void retriesIdempotentCallWhenConnectionBreaks() throws Exception {
        AtomicInteger questions = new AtomicInteger();
        ServerServiceDefinition node = ServerServiceDefinition.builder(NodeMessages.SERVICE)
                .addMethod(NodeMessages.HANDSHAKE, ServerCalls.asyncUnaryCall((question, answer) -> {
                    if (questions.incrementAndGet() == 1) {
                        answer.onError(Status.UNAVAILABLE.asRuntimeException());
                    } else {
                        answer.onNext(Utf8.encode("yes"));
                        answer.onCompleted();
                    }
                }))
                .build();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(node)
                .build()
                .start();
        try (NodeLink link = new NodeLink("127.0.0.1:" + server.getPort(), null)) {
            assertThat(Utf8.decode(link.call(NodeMessages.HANDSHAKE, new byte[0], TIMEOUT)))
                    .isEqualTo("yes");
            assertThat(questions).hasValue(2);
        } finally {
            server.shutdownNow();
        }
    }

    /** The server permits one keepalive per second, and a real link sends one every ten seconds. */
    @Test
    void serverAnswersKeepalivePingsSentEverySecond() throws Exception {
        try (StubNode node = new StubNode("127.0.0.1", 0, null, "yes");
                PingingClient client = new PingingClient(node.port())) {
            for (int i = 0; i < 6; i++) {
                client.ping();
                assertThat(client.awaitAnswer()).isEqualTo(PingingClient.ANSWER);
                await().pollDelay(Duration.ofMillis(1_050)).until(() -> true);
            }
        }
    }
}
