package io.flomd.raft;

import io.flomd.raft.tls.NodeIdentity;
import io.flomd.table.LockTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;

/** A stub of a node without a log. It accepts every message, and answers calls with the given handlers. */
final class StubNode implements AutoCloseable {
    private final String host;
    private final Server server;

    /**
     * @param host loopback address
     * @param port 0 for any free one
     */
    StubNode(
            String host,
            int port,
            @Nullable NodeIdentity identity,
            Map<MethodDescriptor<byte[], byte[]>, UnaryOperator<byte[]>> answers)
            throws IOException {
        this.host = host;
        server = NodeLink.serve(NettyServerBuilder.forAddress(new InetSocketAddress(host, port)), identity)
                .addService(NodeService.of(message -> true, answers))
                .build()
                .start();
    }

    /** Creates a stub that answers every change request with this text. */
    StubNode(String host, int port, @Nullable NodeIdentity identity, String word) throws IOException {
        this(host, port, identity, Map.of(NodeMessages.CHANGE, NodeService.ofText(change -> word)));
    }

    /** Creates a stub that answers only handshakes. */
    StubNode(int port, UnaryOperator<NodeHandshake> onMeet) throws IOException {
        this(
                "127.0.0.1",
                port,
                null,
                Map.of(
                        NodeMessages.HANDSHAKE,
                        question -> onMeet.apply(NodeHandshake.of(question)).bytes()));
    }

    /** Returns a handshake in the current format, from a node whose member list contains only itself. */
    static NodeHandshake handshake(NodeRecord record) {
        NodeAddress own = new NodeAddress(record.node(), "127.0.0.1:1");
        return new NodeHandshake(
                record,
                0,
                new NodeSettings.Release("of the test", LockTable.NEWEST_LEVEL),
                List.of(own),
                true,
                -1,
                "",
                Map.of());
    }

    /** Returns a handshake in the format of release 0.4 (a51e15c), with n1 as the only listed member. */
    static NodeHandshake earlierHandshake(String name, String state, String cluster) {
        return NodeHandshake.of(Utf8.encode("format=2\nnode=" + name + "\nstate=" + state + "\ncluster=" + cluster
                + "\nmembers=n1=host1:28016\nremoval=\nlevel=2\nknows=3\nrelease=a51e15c\nsettings=n1=host1:28016\n"));
    }

    int port() {
        return server.getPort();
    }

    String address() {
        return host + ":" + server.getPort();
    }

    @Override
    public void close() throws InterruptedException {
        server.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
    }
}
