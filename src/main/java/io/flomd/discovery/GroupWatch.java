package io.flomd.discovery;

import io.flomd.client.ClientObserver;
import io.flomd.client.Discovery;
import io.flomd.client.DiscoverySettings;
import io.flomd.client.FlomException;
import io.flomd.client.ServerAddress;
import io.flomd.wire.TableIdentity;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks this server's own multicast group who else answers there, and passes the answers to its {@link TableClaim}. */
record GroupWatch(ServerAddress.Multicast group, String networkInterface, TableClaim claim) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupWatch.class);
    private static final DiscoverySettings ROUND = new DiscoverySettings(1, Duration.ofMillis(250), 1);
    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(30);

    /**
     * Returns the time between two surveys. A temporary server asks often, because clients wait until it has given way.
     */
    Duration interval() {
        return Duration.ofSeconds(claim.isTemporary() ? 1 : 10);
    }

    /**
     * Blocks until a temporary server knows whether it is needed.
     *
     * @throws DiscoveryException if it cannot find out
     */
    void elect() {
        long startNanos = System.nanoTime();
        while (claim.isUndecided()) {
            if (!survey() || System.nanoTime() - startNanos > ELECTION_LIMIT.toNanos()) {
                throw new DiscoveryException("this temporary server cannot check that it is alone at " + group
                        + "; check that multicast works on this host");
            }
        }
    }

    /** Asks once. Returns false if no query can be sent. */
    boolean survey() {
        try {
            TableIdentity own = claim.identity();
            NetworkInterface only = networkInterface.isEmpty() ? null : NetworkInterface.getByName(networkInterface);
            if (own == null || (only == null && !networkInterface.isEmpty())) {
                return false;
            }
            claim.onSurvey(own, new Discovery(group, only, ROUND, ClientObserver.NONE).survey(own));
            return true;
        } catch (FlomException | SocketException e) {
            LOG.debug("cannot ask the multicast group", e);
            return false;
        }
    }
}
