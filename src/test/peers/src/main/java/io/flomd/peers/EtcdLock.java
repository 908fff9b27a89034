package io.flomd.peers;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;

/** A lock from etcd's lock service. The service identifies holders by their lease, so each thread has its own lease. */
final class EtcdLock {
    /** Lease time of {@code etcdctl lock}; the library has no default. */
    private static final long LEASE_SECONDS = 10;

    private final Client client;
    private final ByteSequence name;
    private final long lease;
    private ByteSequence key;

    EtcdLock(Client client, String name) throws Exception {
        this.client = client;
        this.name = ByteSequence.from(name, StandardCharsets.UTF_8);
        lease = client.getLeaseClient().grant(LEASE_SECONDS).get().getID();
        client.getLeaseClient().keepAlive(lease, Observers.observer(answer -> {}));
    }

    void lock() throws Exception {
        key = client.getLockClient().lock(name, lease).get().getKey();
    }

    void unlock() throws Exception {
        client.getLockClient().unlock(key).get();
    }
}
