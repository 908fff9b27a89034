package io.flomd.benchmark;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A minimal single-threaded client with many connections to one server. Its overhead is the same for every server. */
final class LoadClient implements AutoCloseable {
    private static final String HEADER = "<?xml version=\"1.0\" encoding=\"UTF-8\" ?><msg level=\"3\" verb=\"";
    private static final String END = "</msg>";
    /** The return code in a response that refuses a lock. */
    private static final String BUSY = "rc=\"4\"";

    private static final int TIMEOUT_MILLIS = 20_000;
    /** The number of requests that are sent in one write. */
    private static final int BATCH_SIZE = 50;

    private final List<Connection> connections = new ArrayList<>();

    /**
     * Searches for a word in a stream of bytes. The search works only if the word's first letter occurs just once in
     * the word.
     */
    private static final class Finder {
        private final String word;
        private int found;

        Finder(String word) {
            this.word = word;
        }

        /** Consumes the next byte and returns whether it completes the word. */
        boolean completesWord(byte next) {
            found = next == word.charAt(found) ? found + 1 : next == word.charAt(0) ? 1 : 0;
            boolean isComplete = found == word.length();
            found = isComplete ? 0 : found;
            return isComplete;
        }
    }

    private static final class Connection {
        private final Socket socket = new Socket();
        private final byte[] lock;
        private final byte[] unlock;
        private final byte[] buffer = new byte[4096];

        Connection(int port, String name) throws IOException {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress("127.0.0.1", port));
            lock = lockMessage(name);
            unlock = bytes(HEADER + "2\" step=\"8\"><resource name=\"" + base64(name) + "\" rollback=\"0\" /></msg>");
        }

        void send(byte[] message) throws IOException {
            socket.getOutputStream().write(message);
        }

        /** Reads one response. The caller must not have more than one unanswered request. */
        void awaitAnswer() throws IOException {
            InputStream in = socket.getInputStream();
            int length = 0;
            while (length < 6 || buffer[length - 1] != '>' || !endsWithMsg(length)) {
                int read = in.read(buffer, length, buffer.length - length);
                if (read < 0) {
                    throw new IOException("the server has closed");
                }
                length += read;
            }
        }

        /**
         * Reads the given number of responses.
         *
         * @throws IOException if one of them refuses a lock
         */
        void awaitAnswers(int count) throws IOException {
            int ends = 0;
            Finder end = new Finder(END);
            Finder busy = new Finder(BUSY);
            while (ends < count) {
                int read = socket.getInputStream().read(buffer);
                if (read < 0) {
                    throw new IOException("the server has closed");
                }
                for (int i = 0; i < read; i++) {
                    ends += end.completesWord(buffer[i]) ? 1 : 0;
                    if (busy.completesWord(buffer[i])) {
                        throw new IOException("a lock is refused; the server may have no room for it");
                    }
                }
            }
        }

        private boolean endsWithMsg(int length) {
            return buffer[length - 6] == '<' && buffer[length - 5] == '/' && buffer[length - 2] == 'g';
        }
    }

    /** @param sharedName the resource name that all connections use, or null to give each connection its own */
    LoadClient(int port, int count, String sharedName) throws IOException {
        for (int i = 0; i < count; i++) {
            connections.add(new Connection(port, sharedName == null ? "own" + i : sharedName));
        }
    }

    static byte[] lockMessage(String name) {
        return bytes(HEADER + "1\" step=\"8\"><session peerid=\"5f0c1e2d3b4a59687766554433221100\"/><resource name=\""
                + base64(name) + "\" mode=\"5\" wait=\"1\" create=\"1\" lifespan=\"0\"/></msg>");
    }

    /** Acquires and releases a lock once on every connection. */
    void lockAndUnlock() throws IOException {
        for (Connection connection : connections) {
            connection.send(connection.lock);
        }
        for (Connection connection : connections) {
            connection.awaitAnswer();
            connection.send(connection.unlock);
        }
    }

    /**
     * Requests the lock on every connection. If they share a name, the first one holds the lock and the others wait.
     */
    void lineUp() throws IOException {
        for (Connection connection : connections) {
            connection.send(connection.lock);
            connection.awaitAnswer();
        }
    }

    /** Releases the lock, requests it again, and reads the grant of the next connection. */
    void handOn() throws IOException {
        Connection holder = connections.remove(0);
        holder.send(holder.unlock);
        connections.get(0).awaitAnswer();
        holder.send(holder.lock);
        holder.awaitAnswer();
        connections.add(holder);
    }

    /**
     * Requests the given number of locks on one connection and does not release them. Requests for held locks stay
     * queued.
     */
    void hold(int locks, String prefix) throws IOException {
        Connection connection = connections.get(0);
        for (int asked = 0; asked < locks; asked += BATCH_SIZE) {
            ByteArrayOutputStream messages = new ByteArrayOutputStream();
            int count = Math.min(BATCH_SIZE, locks - asked);
            for (int i = 0; i < count; i++) {
                messages.writeBytes(lockMessage(prefix + (asked + i)));
            }
            connection.send(messages.toByteArray());
            connection.awaitAnswers(count);
        }
    }

    @Override
    public void close() throws IOException {
        for (Connection connection : connections) {
            connection.socket.close();
        }
    }

    private static String base64(String name) {
        return Base64.getEncoder().encodeToString(bytes(name));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
