package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One of several locks that a server has granted together. The server releases them together, too. So a part that is
 * released before the others is downgraded to mode NL if it can be, and otherwise stays locked until the last one.
 */
record PartHandle(HeldLock whole, LockHandle ofWhole, ResourceName name) implements LockHandle {
    @Override
    public String server() {
        return ofWhole.server();
    }

    @Override
    public boolean isConfirmedSince(long momentNanos) {
        return ofWhole.isConfirmedSince(momentNanos);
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

    /** Does nothing, because the whole reports its loss to its parts. */
    @Override
    public void watch(HeldLock lock) {}

    @Override
    public void drop() {
        whole.onPartReleased(name, true);
    }
}
