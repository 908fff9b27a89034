package io.flomd.spring;

import java.util.concurrent.locks.Lock;

/** Registry for Spring Integration 6, which has no {@code DistributedLock}. */
class PlainLockRegistry extends KeyLockRegistry<Lock> {
    PlainLockRegistry(ObservedClient client, String name, boolean interruptsOnLoss) {
        super(client, name, interruptsOnLoss);
    }

    @Override
    public Lock obtain(Object lockKey) {
        return new RegistryLock(this, lockKey);
    }
}
