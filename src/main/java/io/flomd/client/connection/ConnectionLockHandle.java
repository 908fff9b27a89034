package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.Internals;
import io.flomd.client.LockLoss;
import io.flomd.client.LockRequest;
import io.flomd.client.failover.Refusals;
import io.flomd.client.transport.SleepDetector;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.text.EscapedText;
import io.flomd.wire.CompoundAttributes;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.OptionAttributes;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The handle of a lock without a lease. Such a lock is held for as long as its connection stays open. */
final class ConnectionLockHandle implements LockHandle, Consumer<ConnectionEnd> {
    private final Connection connection;
    private final ConnectionPool pool;
    private final ResourceName resource;
    private final ClientSettings settings;
    /** Whether this lock has the connection to itself, so that closing the connection releases no other lock. */
    private final boolean isDedicated;
    /** Completes when a compound request loses one of its locks. Null for a plain request. */
    private final @Nullable CompletableFuture<FlomMessage.Ping> partLost;

    private final LockRequest request;
    private volatile @Nullable HeldLock holder;
    private volatile boolean isRecorded = true;

    ConnectionLockHandle(
            Connection connection,
            ConnectionPool pool,
            LockRequest request,
            boolean isDedicated,
            ClientSettings settings) {
        this.connection = connection;
        this.pool = pool;
        this.request = request;
        this.resource = request.resource();
        this.isDedicated = isDedicated;
        this.partLost = Internals.isCompound(request) ? connection.partLost() : null;
        this.settings = settings;
    }

    @Override
    public String server() {
        return connection.server();
    }

    @Override
    public boolean isTrusted(SleepDetector sleep) {
        return connection.isTrusted(sleep, settings.tryTimeout()) && (partLost == null || !partLost.isDone());
    }

    @Override
    public @Nullable Long stopByNanos() {
        return connection.stopByNanos();
    }

    @Override
    public @Nullable LockLoss noticedLoss() {
        FlomMessage.Ping notice = partLost == null ? null : partLost.getNow(null);
        ConnectionEnd end = connection.end();
        return notice != null ? lossOf(notice) : end == null ? null : end.asLoss();
    }

    private LockLoss lossOf(FlomMessage.Ping notice) {
        return Losses.of(request, server(), Objects.requireNonNull(notice.loss()), notice.name());
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the callback reports the loss; its future is not needed
    public void watch(HeldLock lock) {
        holder = lock;
        if (partLost != null) {
            partLost.thenAccept(notice -> Internals.onLoss(lock, lossOf(notice)));
        }
        connection.hold(this);
        if (!isDedicated) {
            pool.granted(connection);
        }
    }

    @Override
    public void accept(ConnectionEnd end) {
        Internals.onLoss(Objects.requireNonNull(holder), end.asLoss());
    }

    @Override
    public void drop() {
        // The server releases the lock when it notices the disconnect.
        connection.close();
    }

    @Override
    public void onWorkEnded() {
        connection.releaseLost(this, new FlomMessage.Unlock(resource.bytesAsText(), true));
    }

    @Override
    public void release(boolean rollback) {
        try {
            connection.release(this, new FlomMessage.Unlock(resource.bytesAsText(), rollback));
        } catch (RuntimeException | Error e) {
            connection.close();
            throw e;
        }
        // The server handles messages in order, so its answer to a later one confirms the release.
        isRecorded = !Internals.commitsOnRelease(request, rollback) || connection.confirmAll(settings.answerTimeout());
        // Reuse a dedicated connection only if no lock was lost. After a loss, the server may treat this release as an
        // error and close the connection.
        if (isDedicated && (partLost == null || !partLost.isDone())) {
            pool.granted(connection);
        }
        if (pool.released(connection, resource)) {
            connection.closeGracefully(settings.closeTimeout());
        }
    }

    @Override
    public boolean awaitRecorded() {
        return isRecorded;
    }

    @Override
    public boolean extend(Duration time, Duration limit) {
        throw new IllegalStateException("the lock belongs to a connection; a hold time requires a client with a lease");
    }

    @Override
    public void downgrade(Set<ResourceName> names, LockMode mode, Duration limit) {
        if (!connection.isFlomd()) {
            throw refused("it is not known to be flomd");
        }
        List<CompoundAttributes.Part> parts = names.stream()
                .map(name -> new CompoundAttributes.Part(name.bytesAsText(), mode.code(), 1, false, 0, null, null))
                .toList();
        OptionAttributes options =
                new OptionAttributes(0, null, null, null, 0, new CompoundAttributes(parts, List.of(), true));
        ConnectionRequest asked = connection.query(
                new FlomMessage.LockRequest(
                        null,
                        parts.get(0).name(),
                        mode.code(),
                        false,
                        1,
                        false,
                        0,
                        true,
                        null,
                        null,
                        null,
                        null,
                        options),
                null);
        FlomMessage.LockAnswer answer = !limit.isZero() && asked.awaitAnswer(limit) ? asked.answer() : null;
        if (answer != null && answer.rc() != ReturnCode.OK.code()) {
            LeaseReplyAttributes why = answer.lease();
            throw refused(why == null ? Refusals.UPGRADE : EscapedText.plain(Refusals.why(why)));
        }
    }

    private FlomException refused(String why) {
        return new FlomException(
                ReturnCode.INVALID_OPTION,
                "resource '" + resource + "': server " + server() + " cannot downgrade the lock: " + why);
    }

    @Override
    public void keepFor(Duration time) {
        throw new IllegalStateException("the lock belongs to a connection; a keep time requires a client with a lease");
    }
}
