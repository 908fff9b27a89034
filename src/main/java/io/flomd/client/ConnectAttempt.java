package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.transport.Abandonable;
import io.flomd.client.transport.DaemonThread;
import io.flomd.client.transport.Times;
import io.flomd.client.transport.Transport;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens a connection on a separate thread. Name resolution, discovery and connecting cannot be interrupted, so a
 * separate thread is the only way for the caller to stop waiting after an interrupt, after a timeout, or when the
 * client is closed.
 */
final class ConnectAttempt implements Abandonable {
    private final Set<String> avoided;
    private final long remainingNanos;
    private final Set<String> lastResort;
    /** Whether the attempt has moved on to the servers in {@link #lastResort}. Used only by the connecting thread. */
    private boolean usesLastResort;

    private final ChangeSignal changes = new ChangeSignal();
    /** The socket that is being connected. It is closed if the attempt is abandoned. */
    @GuardedBy("this")
    private @Nullable Closeable socket;

    @GuardedBy("this")
    private @Nullable Connection connection;

    @GuardedBy("this")
    private @Nullable Throwable failure;

    @GuardedBy("this")
    private boolean abandoned;

    ConnectAttempt() {
        this(Set.of(), Set.of(), Times.MAX_NANOS);
    }

    private ConnectAttempt(Set<String> avoided, Set<String> lastResort, long remainingNanos) {
        this.avoided = new HashSet<>(avoided);
        this.lastResort = lastResort;
        this.remainingNanos = remainingNanos;
    }

    /**
     * Starts an attempt.
     *
     * @param avoided servers that must not be used, named as by {@link Transport#server}
     * @param lastResort servers that are tried only if no other one is reachable
     * @param remainingNanos the remaining time of the request, which is divided among the servers
     */
    static ConnectAttempt start(Connector connector, Set<String> avoided, Set<String> lastResort, long remainingNanos) {
        ConnectAttempt connectAttempt = new ConnectAttempt(avoided, lastResort, remainingNanos);
        DaemonThread.start("flom-connector", () -> connectAttempt.open(connector));
        return connectAttempt;
    }

    private void open(Connector connector) {
        Connection made = null;
        Throwable thrown = null;
        try {
            made = connector.connect(this);
        } catch (RuntimeException | Error e) {
            thrown = e;
        }
        boolean wanted;
        synchronized (this) {
            socket = null;
            connection = made;
            failure = thrown;
            wanted = !abandoned;
        }
        changes.announce();
        if (!wanted && made != null) {
            made.close();
        }
    }

    /**
     * Waits for the connection, and abandons the attempt if it has not finished.
     *
     * @param deadlineNanos the deadline in {@link System#nanoTime()}, or null to rely on the configured timeouts
     * @return the connection, or null if the deadline passed or {@link #abandon} was called
     * @throws FlomException as for {@link Connector#connect}
     */
    @Nullable
    Connection await(@Nullable Long deadlineNanos, boolean interruptible) throws InterruptedException {
        try {
            return changes.await(this::isOver, deadlineNanos, interruptible) ? take() : null;
        } finally {
            abandon();
        }
    }

    private synchronized @Nullable Connection take() {
        if (abandoned) {
            // The attempt was abandoned, which closes its socket. Any failure is therefore expected, and is not
            // reported.
            return null;
        }
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure instanceof RuntimeException exception) {
            throw exception;
        }
        Connection made = connection;
        connection = null;
        return made;
    }

    private synchronized boolean isOver() {
        return connection != null || failure != null || abandoned;
    }

    /** Excludes a server from the rest of this attempt. Only the connecting thread may call this method. */
    void avoid(String server) {
        avoided.add(server);
    }

    boolean avoids(String server) {
        return avoided.contains(server) || lastResort.contains(server) != usesLastResort;
    }

    /** Returns the time that the request had left when the attempt started, at most {@link Times#MAX_NANOS}. */
    long remainingNanos() {
        return remainingNanos;
    }

    /** Moves on to the servers that are tried only as a last resort. Returns false if there are none. */
    boolean switchToLastResort() {
        usesLastResort = !lastResort.isEmpty();
        return usesLastResort;
    }

    @Override
    public void closeOnAbandon(Closeable newSocket) throws IOException {
        synchronized (this) {
            if (!abandoned) {
                socket = newSocket;
                return;
            }
        }
        newSocket.close();
        throw new IOException("the connection attempt was abandoned");
    }

    /** Aborts the attempt: wakes the waiting caller and closes any socket that was opened. */
    void abandon() {
        Connection unwanted;
        Closeable unfinished;
        synchronized (this) {
            abandoned = true;
            unwanted = connection;
            connection = null;
            unfinished = socket;
            socket = null;
        }
        changes.announce();
        if (unfinished != null) {
            Transport.closeQuietly(unfinished);
        }
        if (unwanted != null) {
            unwanted.close();
        }
    }
}
