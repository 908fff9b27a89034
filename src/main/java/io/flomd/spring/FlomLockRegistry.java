package io.flomd.spring;

import io.flomd.client.FlomClient;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * A Spring Integration {@link LockRegistry} that is backed by flomd. The starter auto-configures one if Spring
 * Integration is on the class path.
 *
 * <p>A lock without a time to live is held until it is unlocked or its process exits. Locks are reentrant. The registry
 * stores nothing for unused keys, and different keys never share a lock. Thread-safe.
 */
public final class FlomLockRegistry extends KeyLockRegistry<DistributedLock> {
    /**
     * Creates a registry that shares its locks with all registries of the same name.
     *
     * @param client needs a {@linkplain io.flomd.client.ClientSettings.Builder#lease lease} if locks are to have a time
     *     to live
     * @param name the name of the registry, from one to about a hundred characters
     */
    public FlomLockRegistry(FlomClient client, String name) {
        this(client, name, false);
    }

    /**
     * Like {@link #FlomLockRegistry(FlomClient, String)}, but can interrupt the holder of a lost lock.
     *
     * @param interruptsOnLoss whether to interrupt a thread when it loses a lock
     */
    public FlomLockRegistry(FlomClient client, String name, boolean interruptsOnLoss) {
        this(new ObservedClient(client), name, interruptsOnLoss);
    }

    FlomLockRegistry(ObservedClient client, String name, boolean interruptsOnLoss) {
        super(client, name, interruptsOnLoss);
    }

    /**
     * Returns the lock for the key.
     *
     * @param lockKey a non-empty {@link String}
     */
    @Override
    public DistributedLock obtain(Object lockKey) {
        return new Distributed(this, lockKey);
    }

    private static final class Distributed extends RegistryLock implements DistributedLock {
        Distributed(FlomLockRegistry registry, Object key) {
            super(registry, key);
        }
    }
}
