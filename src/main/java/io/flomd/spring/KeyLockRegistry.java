package io.flomd.spring;

import io.flomd.resource.ResourceName;
import io.flomd.resource.TextName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * The base class of the lock registries. It contains what is common to all supported versions of Spring Integration.
 */
abstract class KeyLockRegistry<L extends Lock> implements RenewableLockRegistry<L>, ExpirableLockRegistry<L> {
    private static final String PARENT = "spring";

    final ObservedClient client;
    final boolean interruptsOnLoss;
    /**
     * The locks that each thread has locked and not yet unlocked, including lost ones. The field is not static, so that
     * its contents are garbage collected with the registry.
     */
    @SuppressWarnings("ThreadLocalUsage")
    final ThreadLocal<Map<ResourceName, RegistryLock.Hold>> holds = ThreadLocal.withInitial(HashMap::new);

    private final String name;

    KeyLockRegistry(ObservedClient client, String name, boolean interruptsOnLoss) {
        this.client = client;
        this.name = name;
        this.interruptsOnLoss = interruptsOnLoss;
        // Validate the length of the registry's name now, instead of at the first lock.
        resource("key");
    }

    /**
     * Returns the resource for a key: {@code /spring/REGISTRY/KEY}.
     *
     * @throws IllegalArgumentException if the key is not a non-empty {@link String}
     */
    ResourceName resource(Object key) {
        if (!(key instanceof String text)) {
            throw new IllegalArgumentException("the lock key must be a String, not "
                    + (key == null ? "null" : "a " + key.getClass().getName()));
        }
        return TextName.path(List.of(PARENT, name, text));
    }

    /**
     * Restarts the time to live of a lock; does nothing if the lock has none.
     *
     * @throws IllegalStateException if this thread does not hold the lock or has lost it
     */
    @Override
    public void renewLock(Object lockKey) {
        new RegistryLock(this, lockKey).renew(null);
    }

    /**
     * Extends a lock to at least this time from now; does nothing if the lock has no time to live.
     *
     * @throws IllegalStateException if this thread does not hold the lock or has lost it
     */
    @Override
    public void renewLock(Object lockKey, Duration ttl) {
        new RegistryLock(this, lockKey).renew(ttl);
    }

    /** Does nothing, because the registry stores nothing for free locks. */
    @Override
    public void expireUnusedOlderThan(long age) {}
}
