package io.flomd.spring;

import io.flomd.client.LockRequest;
import io.flomd.client.ThreadHold;
import io.flomd.resource.ResourceName;
import io.flomd.resource.TextName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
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
    /** Lost locks for which {@code tryLock} has returned false. See {@link RegistryLock}. */
    final Set<ThreadHold> refused = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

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

    LockRequest request(Object key) {
        return LockRequest.of(resource(key)).ownedByThread();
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
