package io.flomd.peers;

/** The servers that grant the locks. */
enum Server {
    FLOMD(false),
    FLOMD_ON_DISK(true),
    /** Redis writes to disk asynchronously, so it may lose the most recent locks. */
    REDIS(false),
    HAZELCAST(false),
    ETCD(true),
    ZOOKEEPER(true),
    POSTGRESQL(true);

    /** Whether a lock is written to disk before it is granted. */
    final boolean onDisk;

    Server(boolean onDisk) {
        this.onDisk = onDisk;
    }
}
