package io.flomd.spring;

import io.flomd.client.LockRequest;
import io.flomd.resource.LockReasons;

/**
 * Registry for leader election. It interrupts the leader's thread if the lock is lost, so that the old leader stops
 * before a new one takes over. Its requests tell the server that a long hold is intended.
 */
final class ElectionRegistry extends PlainLockRegistry {
    ElectionRegistry(ObservedClient client, String name) {
        super(client, name, true);
    }

    @Override
    LockRequest request(Object key) {
        return super.request(key).withReason(LockReasons.ELECTION);
    }
}
