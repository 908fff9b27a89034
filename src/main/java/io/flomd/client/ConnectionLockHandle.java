package io.flomd.client;

import io.flomd.resource.ResourceName;
import io.flomd.wire.FlomMessage;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

final class ConnectionLockHandle implements LockHandle, Consumer<ConnectionEnd> {
    private final Connection connection;
    private final ConnectionPool pool;
    private final ResourceName resource;
    private final ClientSettings settings;
    private @Nullable HeldLock holder;

    ConnectionLockHandle(Connection connection, ConnectionPool pool, ResourceName resource, ClientSettings settings) {
        this.connection = connection;
        this.pool = pool;
        this.resource = resource;
        this.settings = settings;
    }

    @Override
    public String server() {
        return connection.server();
    }

    @Override
    public boolean isConfirmedSince(long momentNanos) {
        return connection.isConfirmedSince(momentNanos, settings.tryTimeout());
    }

    @Override
    public @Nullable LockLoss noticedLoss() {
        ConnectionEnd end = connection.end();
        return end == null ? null : end.asLoss();
    }

    @Override
    public void watch(HeldLock lock) {
        holder = lock;
        connection.onEnd(this);
        pool.granted(connection);
    }

    @Override
    public void accept(ConnectionEnd end) {
        Objects.requireNonNull(holder).onLoss(end.asLoss());
    }

    @Override
    public void drop() {
        // The server frees the lock when it notices that.
        connection.close();
    }

    @Override
    public void release(boolean rollback) {
        connection.forget(this);
        try {
            connection.send(new FlomMessage.Unlock(resource.bytesAsText(), rollback));
        } catch (RuntimeException | Error e) {
            connection.close();
            throw e;
        }
        if (pool.released(connection, resource)) {
            connection.closeInOrder(settings.closeTimeout());
        }
    }

    @Override
    public boolean extend(Duration time, Duration limit) {
        throw new IllegalStateException(
                "the lock lives as long as its connection; one that ends by itself needs a client with a lease");
    }

    @Override
    public void keepFor(Duration time) {
        throw new IllegalStateException(
                "the lock lives as long as its connection; one that is kept needs a client with a lease");
    }
}
