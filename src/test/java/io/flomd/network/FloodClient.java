package io.flomd.network;

import io.flomd.wire.FlomMessage;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.MessageWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A client connection that sends many lock requests at once. */
final class FloodClient implements AutoCloseable {
    /** The return code with which the server refuses a request when a limit is reached. */
    static final int BUSY = 4;

    private static final int EXCLUSIVE = 5;
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket = new Socket();
    private final MessageReader reader = new MessageReader(1 << 20);
    private final byte[] buffer = new byte[1 << 16];
    private boolean unfinishedSent;

    FloodClient(InetSocketAddress server) {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(server, TIMEOUT_MILLIS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Requests exclusive locks on all the names at once.
     *
     * @param mayCreate whether the requests may create their resources
     * @return the return code of the first answer to each request, in order; later answers, such as grants to waiters,
     *     are skipped
     */
    List<Integer> lock(List<String> names, boolean mayCreate) {
        List<FlomMessage> requests = new ArrayList<>();
        for (String name : names) {
            requests.add(new FlomMessage.LockRequest("flood", name, EXCLUSIVE, true, 1, mayCreate, 0, false));
        }
        send(requests);
        List<Integer> codes = new ArrayList<>();
        while (codes.size() < names.size()) {
            FlomMessage.LockAnswer answer = nextAnswer();
            if (answer.step() == 16) {
                codes.add(answer.rc());
            }
        }
        return codes;
    }

    /** Releases the locks. The server does not answer. */
    void unlock(List<String> names) {
        send(names.stream()
                .<FlomMessage>map(name -> new FlomMessage.Unlock(name, false))
                .toList());
    }

    /** Returns the next answer to any request. */
    FlomMessage.LockAnswer nextAnswer() {
        try {
            while (true) {
                FlomMessage message = reader.next();
                if (message != null) {
                    return (FlomMessage.LockAnswer) message;
                }
                int length = socket.getInputStream().read(buffer);
                if (length < 0) {
                    throw new AssertionError("the server has closed the connection");
                }
                reader.feed(buffer, 0, length);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (MalformedMessageException e) {
            throw new AssertionError(e);
        }
    }

    /** Whether the server closes this connection without sending anything. */
    boolean isTurnedAway() {
        try {
            return socket.getInputStream().read(buffer) < 0;
        } catch (IOException e) {
            return true;
        }
    }

    /** Sends the first {@code length} bytes of a message that is never completed. Only the first call has an effect. */
    void sendUnfinishedMessage(int length) {
        if (!unfinishedSent) {
            unfinishedSent = true;
            try {
                socket.getOutputStream().write(bytes("x".repeat(length)));
            } catch (IOException e) {
                // The server has rejected the connection. Ignore the error here, because the next read reports the
                // rejection.
            }
        }
    }

    private void send(List<FlomMessage> messages) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        messages.forEach(message -> all.writeBytes(MessageWriter.encode(message)));
        try {
            socket.getOutputStream().write(all.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
