package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and releases resources on one node after another, and checks that the fencing token increases with every
 * grant.
 */
final class KnownResources {
    private static final Duration LIFESPAN = Duration.ofDays(1);

    private long lastToken;

    /** @param lastToken the highest token that has been issued so far */
    KnownResources(long lastToken) {
        this.lastToken = lastToken;
    }

    /**
     * Creates a resource that continues to exist while it is unused.
     *
     * @param node the Unix domain socket of a node
     */
    void create(Path node, String name) throws InterruptedException {
        take(node, LockRequest.of(name).keepingUnusedFor(LIFESPAN));
    }

    /**
     * Acquires and releases an existing resource.
     *
     * @return the granted element, an empty string if the resource has no elements, or null if it does not exist
     */
    @Nullable
    String take(Path node, String name) throws InterruptedException {
        LockRequest existing = LockRequest.of(name).withoutCreation();
        try {
            return take(node, existing.notWaiting());
        } catch (LockNotAcquiredException e) {
            if (e.reason() == Reason.BUSY) {
                // The resource is busy only because this node has not yet applied the previous unlock, so wait for the
                // lock.
                return take(node, existing.waitingForever());
            }
            assertThat(e.reason()).as(e.getMessage()).isEqualTo(Reason.CANNOT_WAIT);
            return null;
        }
    }

    /** Whether another client has the lock. */
    static boolean isBusy(Path node, String name) {
        try (FlomClient client = new FlomClient(ClientSettings.of(new ServerAddress.Unix(node)))) {
            client.acquireUninterruptibly(LockRequest.of(name).withoutCreation().notWaiting());
            return false;
        } catch (LockNotAcquiredException e) {
            return e.reason() == Reason.BUSY;
        }
    }

    private String take(Path node, LockRequest request) throws InterruptedException {
        try (FlomClient client = new FlomClient(ClientSettings.of(new ServerAddress.Unix(node)));
                HeldLock lock = client.acquire(request)) {
            long token = lock.token().orElseThrow();
            assertThat(token).as("the token of %s", lock.resource()).isGreaterThan(lastToken);
            lastToken = token;
            return Objects.requireNonNullElse(lock.element(), "");
        }
    }
}
