package io.flomd.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.ReplicatedLog;
import io.flomd.cluster.ReplicatedStateMachine;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class LeaseEndMetersTest {
    private static final long SECOND = 1_000_000;
    private static final LeaseKey ANNA = new LeaseKey(1L << 5, 1);
    private static final LeaseKey BEN = new LeaseKey(2L << 5, 2);

    private final LockTable table = new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 2), TableZone.UTC, 1);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final Meters meters = new Meters(registry);
    private final LeaseEndMeters ends = new LeaseEndMeters(meters);

    @Test
    void reportsLockHolderAsVanishedWhenItsLeaseExpires(CapturedOutput log) {
        open(ANNA, "nightly");
        acquire(ANNA, 1, "/backup", 0);
        acquire(ANNA, 2, "/report", 0);
        open(BEN, "hourly");
        acquire(BEN, 1, "/import", 0);
        apply(new LeaseCommand.Release(BEN, 1, 0, false));
        pass(30);
        assertThat(ended("vanished")).isEqualTo(1);
        assertThat(ended("expired")).as("held nothing any more").isEqualTo(1);
        assertThat(log)
                .containsOnlyOnce("has vanished")
                .contains("192.0.2.7 (nightly) has vanished", "released: /report and 1 more");
    }

    @Test
    void doesNotWarnWhenLeaseExpiresDuringKeepTime(CapturedOutput log) {
        open(ANNA, "nightly");
        acquire(ANNA, 1, "/backup", 60 * SECOND);
        pass(30);
        pass(60);
        assertThat(ended("expired")).isEqualTo(1);
        assertThat(log).doesNotContain("has vanished");
    }

    /**
     * A restored snapshot may lack leases that ended in the skipped part of the log, and observers are never told that
     * those leases ended.
     */
    @Test
    void doesNotWarnAboutExpiredLeaseIfSnapshotWasRestoredWhileItWasOpen(CapturedOutput log) {
        ReplicatedStateMachine[] machine = new ReplicatedStateMachine[1];
        ReplicatedLog replicated = fake(ReplicatedLog.class, start -> machine[0] = (ReplicatedStateMachine) start[0]);
        new MeteredLog(replicated, meters, ends).start(fake(ReplicatedStateMachine.class, arguments -> null));
        open(ANNA, "nightly");
        acquire(ANNA, 1, "/backup", 0);
        machine[0].restore(1, Collections.emptyIterator());
        pass(30);
        assertThat(ended("vanished")).isEqualTo(1);
        assertThat(log).doesNotContain("has vanished");
    }

    private static <T> T fake(Class<T> type, Function<Object[], @Nullable Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> answer.apply(arguments)));
    }

    @Test
    void countsLeasesClosedByClientsAndRevokedByOperators() {
        open(ANNA, "nightly");
        open(BEN, "hourly");
        open(new LeaseKey(3L << 5, 3), "one too many");
        apply(new LeaseCommand.End(ANNA, 0));
        apply(new LockCommand.RevokeSession(BEN.session(), 0, "why not"));
        assertThat(ended("closed")).isEqualTo(1);
        assertThat(ended("revoked")).isEqualTo(1);
        assertThat(ended("retired") + ended("expired") + ended("vanished")).isZero();
    }

    private void open(LeaseKey key, String name) {
        apply(new LeaseCommand.Open(key, 0, new SessionInfo("http", "192.0.2.7", null, null, name, 0), 30 * SECOND));
    }

    private void acquire(LeaseKey key, long number, String name, long keepMicros) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
        apply(new LeaseCommand.Acquire(key, number, 0, request, new LockTimes(0, 0, keepMicros)));
    }

    private void pass(long seconds) {
        apply(new LockCommand.Tick(0, seconds * SECOND, true));
    }

    private void apply(LockCommand command) {
        ends.onApplied(command, table.apply(command));
    }

    private double ended(String reason) {
        return registry.get("flom.leases.ended").tag("reason", reason).counter().count();
    }
}
