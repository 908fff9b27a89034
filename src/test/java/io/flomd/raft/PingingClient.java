package io.flomd.raft;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * A minimal HTTP/2 client that opens a message stream to a node and can send keepalives at any rate. A gRPC client
 * sends at most one every ten seconds.
 */
final class PingingClient implements AutoCloseable {
    /** Types of frames (RFC 9113, section 6). */
    private static final int HEADERS = 1;

    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int END_HEADERS = 4;
    private static final int ACK = 1;
    private static final int HEAD_BYTES = 9;

    static final String ANSWER = "an answer";

    private final Socket socket;
    private final DataInputStream in;

    PingingClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        in = new DataInputStream(socket.getInputStream());
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        send(SETTINGS, 0, 0, new byte[0]);
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        // Write the headers ":method POST" and ":scheme http" as indexes into the static table of RFC 7541, appendix A.
        headers.write(0x83);
        headers.write(0x86);
        add(headers, ":path", "/" + NodeMessages.FORWARD.getFullMethodName());
        add(headers, ":authority", "127.0.0.1:" + port);
        add(headers, "content-type", "application/grpc");
        add(headers, "te", "trailers");
        send(HEADERS, END_HEADERS, 1, headers.toByteArray());
    }

    private static void add(ByteArrayOutputStream headers, String name, String value) {
        headers.write(0);
        headers.write(name.length());
        headers.writeBytes(name.getBytes(StandardCharsets.US_ASCII));
        headers.write(value.length());
        headers.writeBytes(value.getBytes(StandardCharsets.US_ASCII));
    }

    private void send(int kind, int flags, int stream, byte[] content) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.write(0);
        frame.write(content.length >> 8);
        frame.write(content.length);
        frame.write(kind);
        frame.write(flags);
        frame.writeBytes(new byte[] {0, 0, 0, (byte) stream});
        frame.writeBytes(content);
        OutputStream out = socket.getOutputStream();
        out.write(frame.toByteArray());
        out.flush();
    }

    void ping() throws IOException {
        send(PING, 0, 0, new byte[8]);
    }

    /**
     * Waits for the response to a ping. Returns {@link #ANSWER}, or the reason for which the server closes the
     * connection.
     */
    String awaitAnswer() throws IOException {
        while (true) {
            byte[] head = in.readNBytes(HEAD_BYTES);
            byte[] content = in.readNBytes((head[0] & 0xFF) << 16 | (head[1] & 0xFF) << 8 | (head[2] & 0xFF));
            if (head[3] == GOAWAY) {
                return new String(content, StandardCharsets.US_ASCII);
            }
            if (head[3] == PING && head[4] == ACK) {
                return ANSWER;
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
