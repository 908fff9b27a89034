package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import io.flomd.testing.Traces;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourcesPerAddressTest {
    private static final LockLimits LIMITS =
            TestLimits.of(100, 100, 100, 16, 100).with(TableLimit.RESOURCES_PER_SOURCE, 2);
    private static final String HOST = "192.0.2.7:1";

    private LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
    private final SessionCommands commands = new SessionCommands();
    private final Occurrences seen = new Occurrences();

    private long lastSession;
    private long nowMicros;

    @Test
    void refusesNewResourceWhenClientAddressHasUsedUpItsQuota() {
        SessionId first = open("tcp", HOST);
        SessionId second = open("tcp", "192.0.2.7:2");
        assertThat(ask(first, "a")).isEqualTo("granted");
        assertThat(ask(second, "b")).isEqualTo("granted");
        assertThat(ask(first, "c")).isEqualTo("TOO_MANY_RESOURCES_OF_SOURCE");
        assertThat(ask(second, "c")).isEqualTo("TOO_MANY_RESOURCES_OF_SOURCE");
        assertThat(ask(open("tcp", "192.0.2.8:1"), "c")).isEqualTo("granted");
    }

    @Test
    void addressesInSameIpv6NetworkShareOneResourceLimit() {
        assertThat(ask(open("tcp", "[2001:db8:0:1:0:0:0:1]:9"), "a")).isEqualTo("granted");
        assertThat(ask(open("tcp", "[2001:db8:0:1:ffff:0:0:1]:9"), "b")).isEqualTo("granted");
        assertThat(ask(open("tcp", "[2001:db8:0:1:1:2:3:4]:9"), "c")).isEqualTo("TOO_MANY_RESOURCES_OF_SOURCE");
        assertThat(ask(open("tcp", "[2001:db8:0:2:0:0:0:1]:9"), "c")).isEqualTo("granted");
    }

    @ParameterizedTest
    @CsvSource({"unix, local", "unix, 192.0.2.7:1", "tcp, unknown", "tcp, [fe80]:1"})
    void doesNotLimitNumberOfResourcesForClientsWithoutIpAddress(String transport, String peer) {
        for (String name : List.of("a", "b", "c")) {
            assertThat(ask(open(transport, peer), name)).isEqualTo("granted");
        }
    }

    @Test
    void stillCountsResourceTowardsAddressQuotaAfterItsCreatorDisconnects() {
        SessionId count = open("tcp", HOST);
        SessionId other = open("tcp", "192.0.2.8:1");
        ask(count, "a");
        ask(count, "b");
        assertThat(ask(other, "a")).isEqualTo("enqueued");
        table.apply(commands.close(count, nowMicros));
        nowMicros += 10_000_000;
        SessionId next = open("tcp", HOST);
        assertThat(ask(next, "c")).as("a is held by another client, b is gone").isEqualTo("granted");
        assertThat(ask(next, "d")).isEqualTo("TOO_MANY_RESOURCES_OF_SOURCE");
        table.apply(commands.close(next, nowMicros));
        table.apply(commands.close(other, nowMicros));
        table.apply(new LockCommand.Tick(nowMicros + 10_000_000));
        assertThat(table.isIdle()).isTrue();
        assertThat(table.resources.countOfSource("192.0.2.7")).isZero();
    }

    @Test
    void doesNotCountResourcesCreatedBeforeAddressQuotaWasEnabled() {
        table = new LockTable(LIMITS.with(TableLimit.RESOURCES_PER_SOURCE, 0), TableZone.UTC, 1);
        SessionId session = open("tcp", HOST);
        for (String name : List.of("a", "b", "c")) {
            assertThat(ask(session, name)).isEqualTo("granted");
        }
        table.apply(new LockCommand.Configure(
                1, nowMicros, LIMITS.with(TableLimit.RESOURCES_PER_SOURCE, 1), TableZone.UTC));
        assertThat(ask(session, "d")).isEqualTo("granted");
        assertThat(ask(session, "e")).isEqualTo("TOO_MANY_RESOURCES_OF_SOURCE");
        table.apply(new LockCommand.Configure(
                2, nowMicros, LIMITS.with(TableLimit.RESOURCES_PER_SOURCE, 0), TableZone.UTC));
        assertThat(ask(session, "e")).isEqualTo("granted");
    }

    @Test
    void restoredTableKeepsResourceCountPerClientAddress() {
        Seeds.check(200, Traces::ofSources, trace -> {
            LockTable whole = trace.newTable();
            LockTable restored = trace.newTable();
            for (LockCommand command : trace.commands()) {
                assertThat(restored.apply(command)).isEqualTo(seen.apply(whole, command));
                restored = WholeTable.restore(WholeTable.snapshot(restored));
            }
            assertThat(WholeTable.snapshot(restored)).isEqualTo(WholeTable.snapshot(whole));
        });
        seen.require(Refusal.TOO_MANY_RESOURCES_OF_SOURCE);
    }

    private SessionId open(String transport, String peer) {
        SessionId id = new SessionId(0, ++lastSession);
        table.apply(new LockCommand.OpenSession(id, nowMicros, new SessionInfo(transport, peer, null, nowMicros)));
        return id;
    }

    /** Requests a lock, and returns the name of the refusal, "granted", "enqueued" or "nothing". */
    private String ask(SessionId session, String name) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
        for (LockEffect effect : table.apply(commands.acquire(session, nowMicros, request))) {
            if (effect instanceof LockEffect.Refused refused) {
                return refused.refusal().name();
            } else if (effect instanceof LockEffect.Granted) {
                return "granted";
            } else if (effect instanceof LockEffect.Enqueued) {
                return "enqueued";
            }
        }
        return "nothing";
    }
}
