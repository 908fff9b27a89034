package io.flomd.engine;

import io.flomd.table.LockTable;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drains all leases of a server that shuts down. Refuses their waiting requests, and ends each lease that holds
 * nothing. The caller must hold the engine's lock.
 */
final class LeaseDrain {
    /**
     * Maximum number of leases that one call of {@link #drainNext} handles. Other clients have to wait during that
     * call.
     */
    static final int MAX_AT_ONCE = 200;

    private final LockTable table;
    private final EngineClock clock;
    private final Consumer<LockCommand> followUps;
    private @Nullable SessionId last;

    private boolean hasMore;

    final CompletableFuture<Void> done = new CompletableFuture<>();

    /** @param followUps receives the commands to apply next */
    LeaseDrain(LockTable table, EngineClock clock, Consumer<LockCommand> followUps) {
        this.table = table;
        this.clock = clock;
        this.followUps = followUps;
    }

    boolean hasMore() {
        return hasMore;
    }

    void drainNext() {
        List<LeaseKey> next = table.leaseKeys(last, MAX_AT_ONCE);
        hasMore = next.size() == MAX_AT_ONCE;
        for (LeaseKey key : next) {
            last = key.session();
            drain(key);
        }
        completeIfNoLeases();
    }

    /**
     * Drains a lease again if the effects show that it has released a lock, has queued a new request or has just been
     * opened.
     */
    void onApplied(List<LockEffect> effects) {
        for (LockEffect effect : effects) {
            LeaseKey key = changes(effect) ? table.leaseKey(effect.session()) : null;
            if (key != null) {
                drain(key);
            }
        }
        completeIfNoLeases();
    }

    private static boolean changes(LockEffect effect) {
        return effect instanceof LockEffect.Released
                || effect instanceof LockEffect.Kept
                || effect instanceof LockEffect.Enqueued
                || (effect instanceof LockEffect.LeaseReply reply && reply.status() == LeaseStatus.OPENED);
    }

    private void drain(LeaseKey key) {
        followUps.accept(new LeaseCommand.Retire(key, clock.nowMicros()));
    }

    private void completeIfNoLeases() {
        if (table.counts().leases() == 0) {
            done.complete(null);
        }
    }
}
