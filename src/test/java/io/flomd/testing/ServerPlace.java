package io.flomd.testing;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TCP proxy on a fixed loopback port, which lets a test simulate that a server freezes, stops or is replaced. While
 * the proxy is frozen, it behaves like a suspended process: connections stay open and new ones are accepted, but no
 * data is forwarded.
 */
public final class ServerPlace implements AutoCloseable {
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger visits = new AtomicInteger();
    private final ServerSocket entrance;
    /** Port where the server listens; 0 if there is none. */
    private volatile int server;

    private boolean isFrozen;
    private boolean holdsAnswers;
    /** Connections on which no data is forwarded any more. */
    private Set<Socket> stranded = Set.of();

    /** @param server port where the server listens */
    public ServerPlace(int server) {
        this.server = server;
        try {
            entrance = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run(this::accept);
    }

    public int port() {
        return entrance.getLocalPort();
    }

    /** Returns the number of connections that clients have opened. */
    public int visits() {
        return visits.get();
    }

    private void accept() throws IOException {
        while (true) {
            Socket caller = entrance.accept();
            visits.incrementAndGet();
            sockets.add(caller);
            run(() -> lead(caller));
        }
    }

    private void lead(Socket caller) throws IOException {
        try (caller) {
            awaitThaw(caller, false);
            if (server == 0) {
                return;
            }
            try (Socket called = new Socket(InetAddress.getLoopbackAddress(), server)) {
                sockets.add(called);
                run(() -> carry(called, caller, true));
                carry(caller, called, false);
                sockets.remove(called);
            }
        } finally {
            sockets.remove(caller);
        }
    }

    /** Forwards data in one direction until the connection is closed. */
    private void carry(Socket from, Socket to, boolean isAnswer) throws IOException {
        byte[] bytes = new byte[8192];
        try {
            for (int count = from.getInputStream().read(bytes);
                    count >= 0;
                    count = from.getInputStream().read(bytes)) {
                awaitThaw(from, isAnswer);
                to.getOutputStream().write(bytes, 0, count);
            }
            awaitThaw(from, isAnswer);
            to.shutdownOutput();
        } catch (IOException broken) {
            to.close();
            throw broken;
        }
    }

    private synchronized void awaitThaw(Socket from, boolean isAnswer) throws IOException {
        try {
            while (isFrozen || (isAnswer && holdsAnswers) || stranded.contains(from)) {
                wait();
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    public synchronized void freeze() {
        isFrozen = true;
    }

    /** From now on, forwards requests but holds back answers. */
    public synchronized void holdAnswers() {
        holdsAnswers = true;
    }

    /**
     * Stops forwarding on existing connections but serves new ones, as if another server had taken over the address.
     */
    public synchronized void strand() {
        stranded = Set.copyOf(sockets);
    }

    public synchronized void thaw() {
        isFrozen = false;
        holdsAnswers = false;
        stranded = Set.of();
        notifyAll();
    }

    /** Closes all connections, and closes each new one immediately. */
    public void end() {
        server = 0;
        for (Socket socket : sockets) {
            close(socket);
        }
    }

    /** Forwards new connections to the given server. */
    public void begin(int newServer) {
        server = newServer;
    }

    private static void close(Closeable one) {
        try {
            one.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void run(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException over) {
                        // The socket was closed, which ends the forwarding.
                    }
                },
                "server-place");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        thaw();
        end();
        close(entrance);
    }
}
