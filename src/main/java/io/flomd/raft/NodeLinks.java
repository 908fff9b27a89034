package io.flomd.raft;

import io.flomd.raft.tls.NodeIdentity;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/** The {@link NodeLink}s to the other nodes, created on demand, one for each address. Thread-safe. */
final class NodeLinks implements AutoCloseable {
    private final @Nullable SslContext tls;
    private final Map<String, NodeLink> links = new HashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    NodeLinks(@Nullable NodeIdentity identity) {
        this.tls = identity == null ? null : identity.forLinks();
    }

    /** @throws IllegalStateException if the links are closed */
    synchronized NodeLink to(String address) {
        if (closed.getCount() == 0) {
            throw new IllegalStateException("this node is shutting down");
        }
        return links.computeIfAbsent(address, to -> new NodeLink(to, tls));
    }

    /**
     * Waits for the given time, or until these links are closed or the thread is interrupted. Retry loops call this
     * method to pause between attempts.
     *
     * @return true if the wait was cut short, in which case the caller should stop
     */
    boolean awaitClose(Duration pause) {
        try {
            return closed.await(pause.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Closes the link, so that the next call opens a new connection. Pending calls fail. */
    synchronized void reconnect(String address) {
        NodeLink old = links.remove(address);
        if (old != null) {
            old.close();
        }
    }

    @Override
    public synchronized void close() {
        closed.countDown();
        links.values().forEach(NodeLink::close);
        links.clear();
    }
}
