package io.flomd.client.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.FlomException;
import io.flomd.client.failover.Candidates;
import io.flomd.client.failover.Failover;
import io.flomd.client.transport.Abandonable;
import io.flomd.client.transport.ChangeSignal;
import io.flomd.client.transport.DaemonThread;
import io.flomd.client.transport.Transport;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Opens a connection on a separate thread. Name resolution, discovery and connecting cannot be interrupted, so a
 * separate thread is the only way for the caller to stop waiting after an interrupt, after a timeout, or when the
 * client is closed.
 */
public final class ConnectAttempt implements Abandonable {
    public final Failover.Attempt plan;
    /** Used only by the connecting thread. */
    public final Candidates candidates;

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

    public ConnectAttempt() {
        this(Failover.Attempt.ANY);
    }

    public ConnectAttempt(Failover.Attempt plan) {
        this.plan = plan;
        this.candidates = new Candidates(plan);
    }

    /** Makes the attempt on a new thread. */
    void start(Connector connector) {
        DaemonThread.start("flom-connector", () -> open(connector));
    }

    /** Makes the attempt on the calling thread. Returns null if it was abandoned. */
    public @Nullable Connection openHere(Connector connector) {
        open(connector);
        return take();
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
    public void abandon() {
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
