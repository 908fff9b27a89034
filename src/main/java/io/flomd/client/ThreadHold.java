package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A lock in the {@link HoldRecord} of the thread that acquired it. It is released when its last use ends.
 *
 * <p><b>Internal:</b> public only for the Spring Boot starter.
 */
public final class ThreadHold implements HoldRecord.Held {
    private final FlomClient client;
    private final HeldLock lock;
    private final LockRequest request;
    private final Runnable release;
    private final LossInterrupt interrupt;
    private final HoldRecord<ThreadHold> holds;

    /** Whether the lock has counted as lost. It then stays lost, even if a server confirms it later. */
    private volatile boolean hasLapsed;

    /**
     * Wraps a lock that the current thread has just acquired. The caller must {@link #enter} it next.
     *
     * @param release releases the lock; it may be called more than once
     */
    public ThreadHold(FlomClient client, HeldLock lock, LockRequest request, Runnable release) {
        this.client = client;
        this.lock = lock;
        this.request = request;
        this.release = release;
        this.interrupt = new LossInterrupt(lock, true);
        this.holds = recordOf(client);
        client.holds.set(holds);
    }

    /** Returns what the current thread holds through this client. */
    public static HoldRecord<ThreadHold> recordOf(FlomClient client) {
        HoldRecord<ThreadHold> known = client.holds.get();
        return known == null ? new HoldRecord<>() : known;
    }

    public HeldLock held() {
        return lock;
    }

    /** Returns the request with which the lock was acquired. */
    public LockRequest request() {
        return request;
    }

    public LossInterrupt interrupt() {
        return interrupt;
    }

    @Override
    public List<ResourceName> names() {
        return lock.parts().stream().map(HeldLock::resource).toList();
    }

    @Override
    public boolean covers(LockRequest part) {
        return request.quantity() >= part.quantity()
                && (part.element() == null || lock.elements().contains(part.element()))
                && lock.parts().stream()
                        .anyMatch(held -> part.resource().isSameOrBelow(held.resource())
                                && held.mode().covers(part.mode()));
    }

    @Override
    public @Nullable LockLoss loss() {
        if (!hasLapsed && !lock.isHeld()) {
            hasLapsed = true;
        }
        return knownLoss();
    }

    /** Returns the loss without asking a server. */
    @Nullable
    LockLoss knownLoss() {
        return hasLapsed ? Objects.requireNonNullElse(lock.loss(), LockLoss.UNCONFIRMED) : lock.loss();
    }

    @Override
    public long token() {
        return lock.token().orElse(0);
    }

    /** Throws a {@link LockLostException} if the lock is lost, or no server confirms it after this host has slept. */
    public void requireHeld() {
        LockLoss loss = loss();
        if (loss != null) {
            throw new LockLostException(lock.resource().text(), loss);
        }
    }

    /** Begins a use that needs this mode. */
    public void enter(LockMode mode) {
        holds.enter(new HoldRecord.Use<>(this, mode));
    }

    /** Ends a use. The last one releases the lock, with the exceptions of {@link HeldLock#release}. */
    public void leave(LockMode mode) {
        if (holds.leave(new HoldRecord.Use<>(this, mode))) {
            if (holds.isEmpty() && client.holds.get() == holds) {
                client.holds.remove();
            }
            release.run();
        }
    }

    /** If the lock is lost, frees the parts that the server still keeps and throws. The loss stays in the record. */
    public void reportLoss() {
        LockLoss loss = knownLoss();
        if (loss != null) {
            release.run();
            throw new LockLostException(lock.resource().text(), loss);
        }
    }

    /** Downgrades the lock to the weakest mode that satisfies its remaining uses. */
    void downgradeToRemainingUses() {
        LockMode needed = holds.neededMode(this);
        if (needed == lock.mode()
                || !lock.mode().covers(needed)
                || !lock.resource().type().hasModes()) {
            return;
        }
        try {
            lock.downgrade(needed);
        } catch (FlomException lostOrRefused) {
            // If the lock is lost, the next unlock reports that. If the server refused, it keeps its stronger mode.
        }
    }
}
