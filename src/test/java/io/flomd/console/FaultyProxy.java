package io.flomd.console;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy between the browser and the service. It can stall all traffic, as if the server were frozen, or drop all
 * connections.
 */
final class FaultyProxy implements Closeable {
    private enum State {
        OPEN,
        FROZEN,
        CUT
    }

    private final int target;
    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private State state = State.OPEN;

    /** @param target local port to which the proxy forwards */
    FaultyProxy(int target) throws IOException {
        this.target = target;
        this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Keeps accepting connections, but stops forwarding data. */
    void freeze() {
        change(State.FROZEN);
    }

    /** Closes all open connections, and from then on closes each new connection immediately. */
    void cut() {
        change(State.CUT);
        sockets.forEach(FaultyProxy::end);
    }

    /** Resumes normal forwarding. */
    void restore() {
        change(State.OPEN);
    }

    private synchronized void change(State next) {
        state = next;
        notifyAll();
    }

    /** Blocks while the proxy is frozen, then returns whether it forwards data. */
    private synchronized boolean isOpen() throws InterruptedException {
        while (state == State.FROZEN) {
            wait();
        }
        return state == State.OPEN;
    }

    private void accept() throws IOException {
        while (!listener.isClosed()) {
            Socket client = listener.accept();
            sockets.add(client);
            start(() -> connect(client));
        }
    }

    private void connect(Socket client) throws IOException, InterruptedException {
        if (!isOpen()) {
            end(client);
            return;
        }
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
        sockets.add(server);
        start(() -> pass(server, client));
        pass(client, server);
    }

    private void pass(Socket from, Socket to) throws IOException, InterruptedException {
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] bytes = new byte[16_384];
            for (int length = in.read(bytes); length >= 0 && isOpen(); length = in.read(bytes)) {
                out.write(bytes, 0, length);
            }
        } finally {
            end(from);
            end(to);
        }
    }

    /** A task that runs on its own thread until its socket is closed. */
    @FunctionalInterface
    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private static void start(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException | InterruptedException end) {
                        // Expected: the connection or the proxy was closed.
                    }
                },
                "line");
        thread.setDaemon(true);
        thread.start();
    }

    private static void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new IllegalStateException("a socket cannot be closed", e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }
}
