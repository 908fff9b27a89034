package io.flomd.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** A test client that sends and receives protocol messages over a plain socket. */
public final class TestClient implements AutoCloseable {
    public static final String HEADER = "<?xml version=\"1.0\" encoding=\"UTF-8\" ?>";
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final String END = "</msg>";

    public final Socket socket = new Socket();

    public TestClient(InetSocketAddress address) {
        this(address, 0);
    }

    /** @param receiveBufferBytes the size of the socket's receive buffer, or 0 for the operating system's default */
    public TestClient(InetSocketAddress address, int receiveBufferBytes) {
        try {
            if (receiveBufferBytes > 0) {
                socket.setReceiveBufferSize(receiveBufferBytes);
            }
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(address, TIMEOUT_MILLIS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a lock request for a simple or hierarchical resource. */
    public static String lockMessage(String name, int mode, boolean wait) {
        return HEADER + "<msg level=\"3\" verb=\"1\" step=\"8\"><session peerid=\"x\"/><resource name=\"" + base64(name)
                + "\" mode=\"" + mode + "\" wait=\"" + (wait ? 1 : 0) + "\" create=\"1\" lifespan=\"0\"/></msg>";
    }

    public static String unlockMessage(String name) {
        return HEADER + "<msg level=\"3\" verb=\"2\" step=\"8\"><resource name=\"" + base64(name)
                + "\" rollback=\"0\" /></msg>";
    }

    public static String base64(String name) {
        return Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.UTF_8));
    }

    public TestClient send(String text) {
        return send(text.getBytes(StandardCharsets.UTF_8));
    }

    public TestClient send(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends an exclusive lock request and returns the first answer. */
    public String lock(String name) {
        return send(lockMessage(name, 5, true)).receive();
    }

    public void unlock(String name) {
        send(unlockMessage(name));
    }

    /** Returns the next complete message. If the connection closes first, returns the data that has arrived so far. */
    public String receive() {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(END) < 0) {
            int next = read();
            if (next < 0) {
                return text + "<EOF>";
            }
            text.append((char) next);
        }
        return text.toString();
    }

    /** Waits a while for the server to close the connection. */
    public boolean isClosedByPeer() {
        return read() < 0;
    }

    /** Whether no data arrives from the server within the given time. */
    public boolean isSilentFor(int millis) {
        try {
            socket.setSoTimeout(millis);
            InputStream in = socket.getInputStream();
            in.read();
            return false;
        } catch (SocketTimeoutException e) {
            return true;
        } catch (IOException e) {
            return false;
        } finally {
            try {
                socket.setSoTimeout(TIMEOUT_MILLIS);
            } catch (SocketException e) {
                // Ignore the failure here, because the next read from the socket will report it.
            }
        }
    }

    /** Half-closes the connection. Does nothing if the server has already closed it. */
    public void tryHalfClose() {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            // There is nothing left to close.
        }
    }

    /** Closes the connection with a reset. */
    public void reset() {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int read() {
        try {
            return socket.getInputStream().read();
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the server sent nothing for " + TIMEOUT_MILLIS + " ms", e);
        } catch (SocketException e) {
            return -1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int localPort() {
        return socket.getLocalPort();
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
