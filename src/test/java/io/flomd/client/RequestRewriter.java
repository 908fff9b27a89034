package io.flomd.client;

import io.flomd.wire.FlomMessage;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.MessageWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;

/** A relay that changes lock requests, so that the server behind it seems to lack a feature. */
final class RequestRewriter implements AutoCloseable {
    /** A name that every server refuses, as it refuses the names in which unknown extensions are encoded. */
    static final String INVALID_NAME = "not-a-name";

    private static final int MAX_MESSAGE_BYTES = 8_192;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final InetSocketAddress target;
    private final UnaryOperator<FlomMessage.LockRequest> change;

    RequestRewriter(InetSocketAddress target, UnaryOperator<FlomMessage.LockRequest> change) throws IOException {
        this.target = target;
        this.change = change;
        threads.execute(this::acceptAll);
    }

    ServerAddress address() {
        return new ServerAddress.Tcp(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
    }

    private void acceptAll() {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(target.getAddress(), target.getPort());
                threads.execute(() -> passRequests(client, server));
                threads.execute(() -> passAnswers(server, client));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void passRequests(Socket client, Socket server) {
        MessageReader reader = new MessageReader(MAX_MESSAGE_BYTES);
        byte[] bytes = new byte[MAX_MESSAGE_BYTES];
        try (server) {
            InputStream in = client.getInputStream();
            for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
                reader.feed(bytes, 0, length);
                for (FlomMessage next = reader.next(); next != null; next = reader.next()) {
                    FlomMessage changed = next instanceof FlomMessage.LockRequest lock ? change.apply(lock) : next;
                    server.getOutputStream().write(MessageWriter.encode(changed));
                }
            }
        } catch (IOException closed) {
            // Closing the socket passes the end on.
        } catch (MalformedMessageException e) {
            throw new AssertionError(e);
        }
    }

    private static void passAnswers(Socket server, Socket client) {
        try (client) {
            server.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException closed) {
            // Closing the socket passes the end on.
        }
    }

    /** Stops accepting connections. The existing ones end when their client or the server closes them. */
    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
