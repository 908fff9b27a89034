package io.flomd.client;

import io.flomd.client.connection.LockHandle;
import io.flomd.client.transport.SleepDetector;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The handle of one part of a compound lock. The server can release such a lock only as a whole. If the application
 * releases a part early, the part is therefore downgraded to mode NL. If its resource has no modes, it stays locked
 * until the last part is released.
 */
record PartHandle(HeldLock whole, LockHandle ofWhole, ResourceName name) implements LockHandle {
    @Override
    public String server() {
        return ofWhole.server();
    }

    @Override
    public boolean isTrusted(SleepDetector sleep) {
        return ofWhole.isTrusted(sleep);
    }

    @Override
    public @Nullable Long stopByNanos() {
        return ofWhole.stopByNanos();
    }

    @Override
    public @Nullable LockLoss noticedLoss() {
        return ofWhole.noticedLoss();
    }

    @Override
    public void release(boolean rollback) {
        whole.onPartReleased(name, rollback);
    }

    @Override
    public boolean extend(Duration time, Duration limit) {
        return whole.extend(time, limit);
    }

    @Override
    public void keepFor(Duration time) {
        whole.keepFor(time);
    }

    @Override
    public void downgrade(Set<ResourceName> names, LockMode mode, Duration limit) {
        ofWhole.downgrade(names, mode, limit);
    }

    /** Does nothing, because the compound lock reports its loss to each of its parts. */
    @Override
    public void watch(HeldLock lock) {}

    @Override
    public void drop() {
        whole.onPartReleased(name, true);
    }
}
