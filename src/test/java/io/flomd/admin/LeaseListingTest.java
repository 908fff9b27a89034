package io.flomd.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.timestamp.TableZone;
import io.flomd.web.ApiJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests how leases and kept locks appear in the listing that {@code flom --show} prints. */
class LeaseListingTest {
    private static final long SECOND = 1_000_000;
    private static final long NOW = 1_800_000_000 * SECOND;
    private static final LeaseKey KEY = new LeaseKey(1L << 5, 1);

    private final LockTable table = new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 10), TableZone.UTC, 1);

    @Test
    void showsRemainingTimeOfEachLock() {
        SessionInfo info = new SessionInfo("http", "192.0.2.7", null, null, "nightly", NOW);
        table.apply(new LeaseCommand.Open(KEY, NOW, info, 42 * SECOND));
        acquire(1, "/held", 0);
        acquire(2, "/kept", 3 * 3_600 * SECOND);
        acquire(3, "/soon", 10 * 60 * SECOND);
        table.apply(new LeaseCommand.Release(KEY, 2, NOW, false));
        table.apply(new LeaseCommand.Release(KEY, 3, NOW, false));

        List<String> lines = text().lines().toList();
        assertThat(lines.get(1)).contains("  holds  ").endsWith("  nightly (lease, 42 s left)");
        assertThat(lines.get(2)).contains("  kept  ").endsWith("  nightly (free in 3 h)");
        assertThat(lines.get(3)).endsWith("  nightly (free in 10 min)");

        JsonNode resources = JsonMapper.shared()
                .readTree(
                        ListingFormat.JSON.listing(List.of(report()).iterator()).next())
                .get("resources");
        JsonNode held = resources.get(0).get("holders").get(0);
        assertThat(held.get("leaseUntil").asString()).isEqualTo(ApiJson.time(NOW + 42 * SECOND));
        assertThat(held.has("keptUntil")).isFalse();
        JsonNode kept = resources.get(1).get("holders").get(0);
        assertThat(kept.get("keptUntil").asString()).isEqualTo(ApiJson.time(NOW + 3 * 3_600 * SECOND));
        assertThat(kept.has("leaseUntil")).isFalse();
    }

    @Test
    void warnsAboutStaleDataWhenNodeIsPartitioned() {
        LockPages.Page report = new LockPages.Page(table.view(ViewQuery.all(100)), NOW, 15 * SECOND, Map.of(), null);
        assertThat(ListingFormat.TEXT.listing(List.of(report, report).iterator()))
                .toIterable()
                .first()
                .asString()
                .startsWith("This node is cut off from its cluster. These are the locks as of 15 s ago.\nRESOURCE ");
        assertThat(JsonMapper.shared()
                        .readTree(ListingFormat.JSON
                                .listing(List.of(report).iterator())
                                .next())
                        .get("cutOffMillis")
                        .asLong())
                .isEqualTo(15_000);
        assertThat(text()).startsWith("RESOURCE ");
    }

    private void acquire(long number, String name, long keepMicros) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
        table.apply(new LeaseCommand.Acquire(KEY, number, NOW, request, new LockTimes(0, 0, keepMicros)));
    }

    private LockPages.Page report() {
        return new LockPages.Page(table.view(ViewQuery.all(100)), NOW, 0, Map.of(), null);
    }

    private String text() {
        return ListingFormat.TEXT.listing(List.of(report()).iterator()).next();
    }
}
