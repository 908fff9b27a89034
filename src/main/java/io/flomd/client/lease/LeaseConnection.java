package io.flomd.client.lease;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.ServerUnavailableException;
import io.flomd.client.connection.Acquisition;
import io.flomd.client.connection.ConnectAttempt;
import io.flomd.client.connection.Connection;
import io.flomd.client.connection.Connector;
import io.flomd.client.connection.PeerIdCheck;
import io.flomd.client.failover.Failover;
import io.flomd.client.transport.ChangeSignal;
import io.flomd.client.transport.DaemonThread;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.HostBoot;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.PromiseAttributes;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the actions of a {@link LeaseSession} on one connection, and passes its events back. Its thread connects,
 * and then writes the messages of those events whose own thread must not block. Thread-safe.
 */
final class LeaseConnection extends LeaseLink {
    private final LeaseDriver driver;
    private final Connector connector;
    private final ConnectAttempt attempt;
    private final Queue<Consumer<Connection>> outbox = new ConcurrentLinkedQueue<>();
    /** Held while messages are written, so that they keep their order. */
    private final ReentrantLock writing = new ReentrantLock();

    private final ChangeSignal changes = new ChangeSignal();
    private final Runnable flush = this::flush;
    private final Runnable wakeWriter = changes::announce;

    volatile @Nullable Connection connection;
    private volatile boolean isClosed;
    private volatile boolean isFinished;

    LeaseConnection(LeaseDriver driver, Connector connector, Failover.Attempt plan) {
        this.driver = driver;
        this.connector = connector;
        this.attempt = new ConnectAttempt(plan);
    }

    void start() {
        try {
            DaemonThread.start("flom-lease", this::run);
        } catch (OutOfMemoryError noThread) {
            fail(noThread);
        }
    }

    private void run() {
        Connection open;
        try {
            open = attempt.openHere(connector);
        } catch (RuntimeException | Error e) {
            fail(e);
            return;
        }
        if (open == null) {
            return;
        }
        connection = open;
        open.onLeaseAnswer(answer -> driver.run(now -> driver.session.onAnswer(this, answer, now)));
        driver.run(now -> {
            home = open.home();
            driver.session.onConnected(this, open.server(), open.addressCount(), now);
        });
        open.onEnd(end -> fail(end.asFailure(driver.settings, open, end.detail())));
        while (!isClosed) {
            flush();
            changes.awaitUninterruptibly(() -> isClosed || !outbox.isEmpty(), null);
        }
        if (isFinished) {
            open.closeGracefully(driver.settings.closeTimeout());
        }
        open.close();
    }

    private void fail(Throwable cause) {
        FlomException why = cause instanceof FlomException known
                ? known
                : new ServerUnavailableException("the connection failed: " + cause, cause);
        driver.announce(now -> driver.session.onFailure(this, why, now));
    }

    @Override
    void send(LeaseLink.Message message) {
        enqueue(open -> open.query(
                withBoot(open, onWire(driver.settings, open, message)), answer -> onLeaseReply(open, answer)));
    }

    @Override
    void send(FlomMessage message) {
        enqueue(open -> open.send(message));
    }

    private void onLeaseReply(Connection open, LockAnswer answer) {
        try {
            PeerIdCheck.verify(driver.settings, open, answer.peerId());
        } catch (FlomException impostor) {
            fail(impostor);
            return;
        }
        driver.announce(now -> driver.session.onAnswer(this, answer, now));
    }

    private void enqueue(Consumer<Connection> write) {
        outbox.add(write);
        if (!driver.offerWrite(flush)) {
            driver.afterEvent(wakeWriter);
        }
    }

    private void flush() {
        Connection open = Objects.requireNonNull(connection);
        writing.lock();
        try {
            for (Consumer<Connection> write = outbox.poll(); write != null; write = outbox.poll()) {
                write.accept(open);
            }
        } catch (RuntimeException unsent) {
            // The connection is broken, or an observer has thrown. All requests are sent again on the next connection.
            open.close();
        } finally {
            writing.unlock();
        }
    }

    @Override
    void close(boolean finished) {
        Connection open = connection;
        if (finished && open != null) {
            open.detach();
            driver.finished = open;
        }
        isFinished = finished;
        isClosed = true;
        driver.afterEvent(() -> {
            changes.announce();
            attempt.abandon();
            if (!finished && open != null) {
                // This also frees a thread that is writing to a server that has stopped reading.
                open.close();
            }
        });
    }

    /** Adds the boot of this host to a message that accepts promises, if it has room. */
    private static FlomMessage.LockRequest withBoot(Connection connection, FlomMessage.LockRequest message) {
        PromiseAttributes promise = message.promise();
        if (promise == null) {
            return message;
        }
        FlomMessage.LockRequest reporting =
                message.promising(new PromiseAttributes(promise.number(), null, HostBoot.current()));
        return connection.isFlomd() || Acquisition.fits(reporting) ? reporting : message;
    }

    /** Builds a message of a session. It lets the server recognize the end of this process. */
    private static FlomMessage.LockRequest onWire(
            ClientSettings settings, Connection connection, LeaseLink.Message asked) {
        String address = asked.attachment() > 0
                ? Objects.requireNonNullElse(connection.attach(), LeaseRequestAttributes.LOCAL)
                : null;
        FlomMessage.LockRequest message = asked.onWire(settings, address, settings.process());
        // The original server exits on a long message.
        if (connection.isFlomd() || Acquisition.fits(message)) {
            return message;
        }
        message = asked.onWire(settings, address, null);
        return Acquisition.fits(message) ? message : asked.onWire(settings, null, null);
    }
}
