package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.ReplicatedEngine;
import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LockSession;
import io.flomd.engine.RenewalRoute;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.Wish;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks that a stopping node stores the boot of each client's host in its promise. */
class PromisedBootTest {
    @Test
    void namesBootInPromisesToSessionsAndLeases() {
        ScriptedCluster cluster = new ScriptedCluster(new Random(1), 3, LockLimits.INITIAL.with(TableLimit.LEASES, 1));
        List<Long> boots = new ArrayList<>();
        cluster.nodes[2].observer = (command, effects) -> {
            if (command instanceof LockCommand.MakePromise promise) {
                boots.add(promise.boot());
            }
        };
        cluster.start();
        cluster.runFor(ClusterNode.LEASE.multipliedBy(3));
        ReplicatedEngine engine = cluster.nodes[0].engine();
        SessionInfo info = new SessionInfo("test", "nowhere", null, 0);
        LockSession session = engine.open(info, effect -> {});
        session.reportBoot(42);
        session.acceptPromises(() -> new LeaseKey(64, 2));
        session.acquire(Wish.of("job").request());
        LeaseHandle lease = engine.leaseHandle(new LeaseKey(32, 1), effect -> {});
        lease.reportBoot(42);
        lease.acceptPromises(RenewalRoute.UNKNOWN);
        lease.open(info, Duration.ofSeconds(30));
        cluster.runFor(ClusterNode.LEASE);

        CompletableFuture<Void> promised = engine.promise();
        cluster.runFor(ClusterNode.LEASE);

        assertThat(promised).isCompleted();
        assertThat(boots).containsExactly(42L, 42L);
    }
}
