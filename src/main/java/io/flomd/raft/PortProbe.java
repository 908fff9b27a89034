package io.flomd.raft;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Finds out whether a server is running at an address, even if it shares no credentials with this node. */
final class PortProbe {
    private static final int CONNECT_MILLIS = 1_000;
    private static final int ANSWER_MILLIS = 5_000;

    private PortProbe() {}

    /**
     * Returns whether the start of a TLS handshake gets any response, as it does from a node with or without TLS. An
     * accepted connection is not enough, because a proxy accepts connections for a node that no longer exists.
     */
    static boolean answers(NodeAddress node) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.host(), node.port()), CONNECT_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
            SSLEngine tls = SSLContext.getDefault().createSSLEngine();
            tls.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(tls.getSession().getPacketBufferSize());
            int length = tls.wrap(ByteBuffer.allocate(0), hello).bytesProduced();
            byte[] bytes = new byte[length];
            hello.flip().get(bytes);
            socket.getOutputStream().write(bytes);
            return socket.getInputStream().read() >= 0;
        } catch (IOException silent) {
            return false;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }
}
