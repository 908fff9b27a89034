package io.flomd.client.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A connection through a Unix domain socket.
 *
 * <p>An interrupt closes a blocking channel, which would release the connection's locks. The channel is therefore
 * non-blocking, and threads wait on a selector, which an interrupt merely wakes.
 */
public record UnixTransport(SocketChannel channel, Selector readable, Path path) implements Transport {
    private static final long WAKE_MILLIS = 1000;

    /**
     * Opens a connection. The calling thread must not be interrupted.
     *
     * @throws SocketTimeoutException if the server does not accept the connection in time
     */
    public static UnixTransport connect(Path path, Duration limit, Abandonable connectAttempt) throws IOException {
        SocketChannel channel = connected(path, limit, connectAttempt);
        try {
            channel.configureBlocking(false);
            Selector readable = Selector.open();
            channel.register(readable, SelectionKey.OP_READ);
            return new UnixTransport(channel, readable, path);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static SocketChannel connected(Path path, Duration limit, Abandonable connectAttempt) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(path));
            return channel;
        } catch (IOException e) {
            channel.close();
            boolean mayBeFull = e instanceof SocketException && !(e instanceof ConnectException);
            if (!mayBeFull || Files.notExists(path)) {
                throw e;
            }
        }
        // The server's accept backlog may be full. Retry with a blocking connect, because a non-blocking one does not
        // wait for room in the backlog.
        return connectBlocking(path, limit, connectAttempt);
    }

    private static SocketChannel connectBlocking(Path path, Duration limit, Abandonable connectAttempt)
            throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        Watchdog watchdog = new Watchdog(limit, () -> Transport.closeQuietly(channel));
        try {
            connectAttempt.closeOnAbandon(channel);
            channel.connect(UnixDomainSocketAddress.of(path));
            return channel;
        } catch (AsynchronousCloseException limitIsOver) {
            SocketTimeoutException timeout = new SocketTimeoutException("Connect timed out");
            timeout.initCause(limitIsOver);
            throw timeout;
        } catch (IOException e) {
            channel.close();
            throw e;
        } finally {
            watchdog.close();
        }
    }

    @Override
    public int read(byte[] buffer) throws IOException {
        ByteBuffer into = ByteBuffer.wrap(buffer);
        try {
            int length = channel.read(into);
            while (length == 0) {
                readable.select();
                readable.selectedKeys().clear();
                // Clear the interrupt status, or the selector would return immediately and this loop would spin.
                Thread.interrupted();
                length = channel.read(into);
            }
            return length;
        } catch (ClosedSelectorException closedHere) {
            throw new IOException("closed", closedHere);
        }
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        ByteBuffer remaining = ByteBuffer.wrap(bytes);
        channel.write(remaining);
        if (remaining.hasRemaining()) {
            writeWhenThereIsRoom(remaining);
        }
    }

    private void writeWhenThereIsRoom(ByteBuffer remaining) throws IOException {
        boolean interrupted = false;
        try (Selector writable = Selector.open()) {
            channel.register(writable, SelectionKey.OP_WRITE);
            while (remaining.hasRemaining()) {
                interrupted |= select(writable);
                channel.write(remaining);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits until the channel is ready or the thread is interrupted. Clears the interrupt status and returns it. */
    private static boolean select(Selector selector) throws IOException {
        // Use a timeout, because closing the channel does not wake the selector.
        selector.select(WAKE_MILLIS);
        selector.selectedKeys().clear();
        return Thread.interrupted();
    }

    @Override
    public void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public void close() {
        Transport.closeQuietly(channel);
        Transport.closeQuietly(readable);
    }

    @Override
    public String server() {
        return path.toString();
    }
}
