package io.flomd.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseHandle;
import io.flomd.engine.RenewalRoute;
import io.flomd.table.LockTable;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a running node treats promises that name a boot, such as those of other nodes. */
class RebootedHoldersTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final long GRACE_MICROS = 3_600_000_000L;
    private static final long ENDED_BOOT = 77;
    private static final LeaseKey KEY = new LeaseKey(1 << 10, 1);

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<Runnable> background = new CopyOnWriteArrayList<>();
    private final ReplicatedEngine engine = SingleNode.start(
            LockLimits.INITIAL.with(TableLimit.LEASES, 10),
            TableZone.UTC,
            EngineClock.WALL,
            new RebootedHolders(List.of(ENDED_BOOT), this::engine, background::add),
            (where, failure) -> failures.add(failure));

    private ReplicatedEngine engine() {
        return engine;
    }

    @AfterEach
    void stop() {
        engine.close();
        assertThat(failures).isEmpty();
    }

    /** Returns the effects that the new client receives. */
    private List<LockEffect> joinLease(long boot) {
        List<LockEffect> effects = new CopyOnWriteArrayList<>();
        LeaseHandle handle = Objects.requireNonNull(engine.leaseHandle(KEY, effects::add));
        handle.reportBoot(boot);
        handle.acceptPromises(RenewalRoute.UNKNOWN);
        handle.open(new SessionInfo("tcp", "client", null, 0), TTL);
        return effects;
    }

    private void promise(long boot) {
        engine.submit(now -> new LockCommand.MakePromise(KEY.session(), now, KEY, GRACE_MICROS, boot));
        await().atMost(LIMIT).until(() -> promisedMicros() > TTL.toNanos() / 1_000);
    }

    private long promisedMicros() {
        return engine.query(LockTable::absence).longestMicros();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shortensPromiseThatIsMadeBeforeOrAfterTheFirstSearch(boolean isLate) {
        if (isLate) {
            background.remove(0).run();
        }
        joinLease(ENDED_BOOT);
        promise(ENDED_BOOT);
        background.remove(0).run();
        await().atMost(LIMIT).until(() -> promisedMicros() <= TTL.toNanos() / 1_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2})
    void clientDoesNotHearOfPromiseThatAnotherHostsRebootCanEnd(long boot) {
        List<LockEffect> other = joinLease(boot);
        List<LockEffect> promised = joinLease(1);
        promise(1);
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(promised).hasAtLeastOneElementOfType(LockEffect.Promised.class));
        assertThat(other).doesNotHaveAnyElementsOfTypes(LockEffect.Promised.class);
    }
}
