package io.flomd.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.SingleNode;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.timestamp.TableZone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NodeNamesTest {
    /** Operators need the node's name to find a client in a cluster. */
    @Test
    void clusterListingShowsNodeOfEachHolder() throws Exception {
        try (LockEngine engine = SingleNode.start(
                LockLimits.INITIAL, TableZone.UTC, EngineClock.WALL, (command, effects) -> {}, (where, cause) -> {
                    throw new AssertionError(where, cause);
                })) {
            CompletableFuture<LockEffect> granted = new CompletableFuture<>();
            LockSession session = engine.open(new SessionInfo("test", "10.0.0.1:5", null, 0), granted::complete);
            assertThat(session).isNotNull();
            session.acquire(new AcquireRequest(ResourceName.of("r"), LockMode.EX, 0, true, true, 0));
            granted.get(60, TimeUnit.SECONDS);

            assertThat(ListingFormat.TEXT.listing(pages(engine)).next())
                    .containsPattern("(?m) NODE +PROCESS$")
                    .containsPattern("(?m)^r +simple +holds .* n1 +-$");
            assertThat(ListingFormat.JSON.listing(pages(engine)).next()).contains("\"node\":\"n1\"");
        }
    }

    private static LockPages pages(LockEngine engine) {
        return new LockPages(engine, EngineClock.WALL, ViewQuery.all(10));
    }
}
