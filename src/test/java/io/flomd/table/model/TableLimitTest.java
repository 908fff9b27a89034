package io.flomd.table.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.MemoryEstimate;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that each limit admits exactly the configured number of requests, and that the next request gets the
 * {@link Refusal} that is specific to that limit.
 */
class TableLimitTest {
    /** The value to which each limit is set. The last request that {@link #requests} returns exceeds it. */
    private static final long NUMBER = 2;

    private static final SessionInfo CLIENT = new SessionInfo("tcp", "192.0.2.1:4711", null, 0);

    /**
     * Returns requests that exceed the limit, each as a session number and a resource name. The list is empty if the
     * limit never causes a refusal.
     */
    private static List<String> requests(TableLimit limit) {
        return switch (limit) {
            case RESOURCES, LOCKS_PER_SESSION, RESOURCES_PER_SOURCE -> List.of("1 a", "1 b", "1 c");
            case TABLE_BYTES -> List.of("1 a", "1 b");
            case LEASES, LEASES_PER_SOURCE -> List.of("1 lease", "2 lease", "3 lease");
            case WAITERS_PER_RESOURCE -> List.of("1 a", "2 a", "3 a", "4 a");
            case PATH_LEVELS -> List.of("1 /a/b", "1 /a/b/c");
            case OVERTAKES, TIMESTAMP_ELEMENTS -> List.of();
        };
    }

    @ParameterizedTest
    @EnumSource
    void enforcesEachLockTableSizeLimitAtExactlyItsConfiguredValue(TableLimit limit) {
        long number = limit == TableLimit.TABLE_BYTES
                ? NUMBER * MemoryEstimate.ofLockedResource(ResourceName.of("a"))
                : NUMBER;
        LockLimits limits = LockLimits.INITIAL.with(TableLimit.LEASES, 10).with(limit, number);
        LockTable table = new LockTable(limits, TableZone.UTC, 1);
        SessionCommands commands = new SessionCommands();
        List<TableLimit> reached = new ArrayList<>();
        for (String request : requests(limit)) {
            assertThat(reached).as("limits before the last request").isEmpty();
            String[] parts = request.split(" ", -1);
            long client = Long.parseLong(parts[0]);
            if (parts[1].equals("lease")) {
                for (LockEffect effect :
                        table.apply(new LeaseCommand.Open(new LeaseKey(client << 5, 0), 0, CLIENT, 1))) {
                    if (effect instanceof LockEffect.LeaseReply stands && stands.refusal() != null) {
                        reached.add(stands.refusal().limit());
                    }
                }
                continue;
            }
            SessionId session = new SessionId(0, client);
            table.apply(new LockCommand.OpenSession(session, 0, CLIENT));
            AcquireRequest asked = new AcquireRequest(ResourceName.of(parts[1]), LockMode.EX, 1, true, true, 0);
            for (LockEffect effect : table.apply(commands.acquire(session, 0, asked))) {
                if (effect instanceof LockEffect.Refused refused) {
                    reached.add(refused.refusal().limit());
                }
            }
        }
        assertThat(reached).isEqualTo(requests(limit).isEmpty() ? List.of() : List.of(limit));
    }

    @ParameterizedTest
    @EnumSource
    void rejectsOutOfRangeValueForEveryLockTableLimit(TableLimit limit) {
        String range = limit.key() + " %d must be between " + limit.min() + " and " + limit.max();
        assertThatThrownBy(() -> LockLimits.INITIAL.with(limit, limit.min() - 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(range, limit.min() - 1);
        if (limit.max() < Long.MAX_VALUE) {
            assertThatThrownBy(() -> LockLimits.INITIAL.with(limit, limit.max() + 1))
                    .hasMessage(range, limit.max() + 1);
        }
    }

    @Test
    void everyEnforcedLimitHasItsOwnRefusalReason() {
        assertThat(Arrays.stream(TableLimit.values())
                        .filter(limit -> !requests(limit).isEmpty()))
                .allSatisfy(limit ->
                        assertThat(Refusal.values()).extracting(Refusal::limit).containsOnlyOnce(limit));
    }
}
