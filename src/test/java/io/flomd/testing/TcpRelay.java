package io.flomd.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A TCP proxy between two loopback ports that can break its connections, or drop their data while leaving them open.
 */
public final class TcpRelay implements AutoCloseable {
    private final ServerSocket entrance;
    private final int to;
    private final List<Link> links = new CopyOnWriteArrayList<>();

    /**
     * @param from port for clients
     * @param to port of the server
     */
    public TcpRelay(int from, int to) throws IOException {
        this.entrance = new ServerSocket(from, 50, InetAddress.getLoopbackAddress());
        this.to = to;
        run(this::accept);
    }

    /**
     * Silently drops all further data on the current connections, as if the server's host had crashed. New connections
     * work.
     */
    public void loseConnections() {
        links.forEach(link -> link.isLost = true);
    }

    /** Silently drops all further data from the server. The server still receives data and sees a connection close. */
    public void loseAnswers() {
        links.forEach(link -> link.losesAnswers = true);
    }

    public void stopAccepting() throws IOException {
        entrance.close();
    }

    /** Returns the number of connections that are neither closed nor lost. */
    public long openConnections() {
        return links.stream()
                .filter(link -> !link.isLost && !link.caller.isClosed())
                .count();
    }

    public int port() {
        return entrance.getLocalPort();
    }

    /** Closes all connections, dropping data in transit. */
    public void breakConnections() {
        for (Link link : List.copyOf(links)) {
            links.remove(link);
            try {
                link.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void accept() throws IOException {
        while (!entrance.isClosed()) {
            Socket caller = entrance.accept();
            try {
                Link link = new Link(caller, new Socket(entrance.getInetAddress(), to));
                links.add(link);
                if (entrance.isClosed()) {
                    // A blocked accept() can still return a connection that arrives just after the socket was closed.
                    link.close();
                    return;
                }
                run(() -> link.carry(link.caller, link.called));
                run(() -> link.carry(link.called, link.caller));
            } catch (IOException refused) {
                caller.close();
            }
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void run(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // Expected when the test closes the socket.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        entrance.close();
        for (Link link : links) {
            link.close();
        }
    }

    private static final class Link {
        final Socket caller;
        final Socket called;
        volatile boolean isLost;
        volatile boolean losesAnswers;

        Link(Socket caller, Socket called) {
            this.caller = caller;
            this.called = called;
        }

        void carry(Socket from, Socket to) throws IOException {
            try {
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream();
                byte[] bytes = new byte[8192];
                for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                    if (!isLost && !(losesAnswers && from.equals(called))) {
                        out.write(bytes, 0, count);
                    }
                }
            } finally {
                if (!isLost) {
                    close();
                }
            }
        }

        void close() throws IOException {
            caller.close();
            called.close();
        }
    }
}
