package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a server on its own thread, including name resolution and discovery. So the waiting caller can be
 * interrupted, has a time limit, and stops when the client closes.
 */
final class ConnectAttempt {
    private final Set<String> avoided;
    private final long remainingNanos;
    private final Set<String> last;
    /** Whether the servers in {@link #last} are tried now. Only the connecting thread uses this. */
    private boolean usesLast;

    private final ChangeSignal changes = new ChangeSignal();
    /** Resource of the unfinished connection, closed if the attempt is abandoned. */
    @GuardedBy("this")
    private @Nullable Closeable part;

    @GuardedBy("this")
    private @Nullable Connection connection;

    @GuardedBy("this")
    private @Nullable Throwable failure;

    @GuardedBy("this")
    private boolean abandoned;

    ConnectAttempt() {
        this(Set.of(), Set.of(), Times.MAX_NANOS);
    }

    private ConnectAttempt(Set<String> avoided, Set<String> last, long remainingNanos) {
        this.avoided = Set.copyOf(avoided);
        this.last = last;
        this.remainingNanos = remainingNanos;
    }

    /**
     * @param avoided servers that must not be asked, named as by {@link Transport#server}
     * @param last servers that are asked only if there is no other
     * @param remainingNanos remaining time of the request, shared among several servers
     */
    static ConnectAttempt start(Connector connector, Set<String> avoided, Set<String> last, long remainingNanos) {
        ConnectAttempt connectAttempt = new ConnectAttempt(avoided, last, remainingNanos);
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
            part = null;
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
     * @param deadlineNanos deadline by {@link System#nanoTime()}; null to use only the limits of the settings
     * @return null if the deadline passed, or {@link #abandon} was called
     * @throws FlomException see {@link Connector#connect}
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
            // A failure after that does not matter.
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

    boolean avoids(String server) {
        return avoided.contains(server) || last.contains(server) != usesLast;
    }

    /** Returns the remaining time; {@link Times#MAX_NANOS} without a limit. */
    long remainingNanos() {
        return remainingNanos;
    }

    /** Switches to the servers that are tried last; returns false if there are none. */
    boolean switchToLast() {
        usesLast = !last.isEmpty();
        return usesLast;
    }

    /**
     * Registers a resource to close if the attempt is abandoned.
     *
     * @throws IOException if it is abandoned already
     */
    void closeOnAbandon(Closeable newPart) throws IOException {
        synchronized (this) {
            if (!abandoned) {
                part = newPart;
                return;
            }
        }
        newPart.close();
        throw new IOException("the connection attempt was abandoned");
    }

    /** Ends the wait without a connection, and closes what was opened. */
    void abandon() {
        Connection unwanted;
        Closeable unfinished;
        synchronized (this) {
            abandoned = true;
            unwanted = connection;
            connection = null;
            unfinished = part;
            part = null;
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
