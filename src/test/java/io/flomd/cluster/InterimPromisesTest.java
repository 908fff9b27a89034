package io.flomd.cluster;

import static io.flomd.engine.RenewalRoute.BESIDE_DIRECT_CONNECTION;
import static io.flomd.engine.RenewalRoute.ON_DIRECT_CONNECTION;
import static io.flomd.engine.RenewalRoute.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineObservers;
import io.flomd.engine.LeaseHandle;
import io.flomd.engine.RenewalRoute;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Wish;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which leases get a promise while a single server drains. */
class InterimPromisesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration LONG_TTL = Duration.ofMinutes(10);

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final ReplicatedEngine engine = SingleNode.start(
            LockLimits.INITIAL.with(TableLimit.LEASES, 10),
            TableZone.UTC,
            EngineClock.WALL,
            EngineObservers.of(List.of()),
            (where, failure) -> failures.add(failure));

    private final class Client {
        final LeaseKey key;
        final List<LockEffect> effects = new CopyOnWriteArrayList<>();
        final LeaseHandle handle;

        Client(int lease, RenewalRoute route, Duration ttl) {
            key = new LeaseKey((long) lease << 10, lease);
            handle = Objects.requireNonNull(engine.leaseHandle(key, effects::add));
            handle.acceptPromises(route);
            handle.open(new SessionInfo("tcp", "client", null, 0), ttl);
            handle.acquire(1, Wish.of("job" + lease).request(), LockTimes.NONE);
            settle();
        }

        long promises() {
            settle();
            return effects.stream()
                    .filter(LockEffect.Promised.class::isInstance)
                    .count();
        }

        boolean hasLease() {
            return engine.query(table -> table.lease(key)) != null;
        }
    }

    private void settle() {
        assertThat(engine.flush()).succeedsWithin(LIMIT);
    }

    @AfterEach
    void stop() {
        engine.close();
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void directClientThatRenewsGetsItsPromiseOnlyAfterTheDrain(RenewalRoute route) {
        Client early = new Client(1, route, LONG_TTL);
        Client late = new Client(2, ON_DIRECT_CONNECTION, LONG_TTL);
        late.handle.close();
        engine.promiseLeases();
        assertThat(early.promises()).isEqualTo(route == UNKNOWN ? 1 : 0);
        early.handle.renew();
        assertThat(early.promises()).isEqualTo(route == UNKNOWN ? 2 : 0);
        late = new Client(2, route, LONG_TTL);
        assertThat(late.promises() > 0).isEqualTo(route == UNKNOWN);

        assertThat(engine.promise()).succeedsWithin(LIMIT);

        assertThat(early.promises()).isEqualTo(route == UNKNOWN ? 3 : 1);
    }

    @Test
    @Tag("slow")
    void leaseExpiresDuringTheDrainUnlessItsRenewalsMayBeBlocked() {
        Duration ttl = Duration.ofSeconds(15);
        Client blocked = new Client(1, BESIDE_DIRECT_CONNECTION, ttl);
        Client proxied = new Client(2, UNKNOWN, ttl);
        Client silent = new Client(3, ON_DIRECT_CONNECTION, ttl);
        Client killed = new Client(4, BESIDE_DIRECT_CONNECTION, ttl);
        engine.promiseLeases();
        settle();
        killed.handle.close();
        proxied.handle.close();

        await().atMost(LIMIT).until(() -> !silent.hasLease() && !killed.hasLease());

        assertThat(List.of(blocked, proxied)).allMatch(client -> client.hasLease() && client.promises() == 1);
        assertThat(List.of(silent, killed)).allMatch(client -> client.promises() == 0);
    }

    @Test
    void streamGetsItsPromiseAtOnceWhenItsLeaseIsTooShortToWait() {
        Client client = new Client(1, BESIDE_DIRECT_CONNECTION, Duration.ofSeconds(3));
        engine.promiseLeases();
        assertThat(client.promises()).isEqualTo(1);
    }

    @Test
    void directClientCannotEndThePromiseOfAProxiedOneThatSharesItsLease() {
        Client direct = new Client(1, ON_DIRECT_CONNECTION, LONG_TTL);
        Client proxied = new Client(1, UNKNOWN, LONG_TTL);
        engine.promiseLeases();
        settle();
        proxied.handle.close();

        engine.endPromise(direct.key.session(), promiseTo(direct));
        direct.handle.renew();

        assertThat(promiseTo(direct)).isPositive();
    }

    @Test
    void leaseThatStillHasAnEarlierPromiseIsToldOfANewOne() {
        Client client = new Client(1, BESIDE_DIRECT_CONNECTION, LONG_TTL);
        engine.submit(now -> new LockCommand.MakePromise(client.key.session(), now, client.key, 3_600_000_000L, 0));
        await().atMost(LIMIT).until(() -> client.promises() == 1);

        engine.promiseLeases();

        assertThat(client.promises()).isEqualTo(2);
    }

    private long promiseTo(Client client) {
        settle();
        return engine.query(table -> table.promiseTo(client.key.session()));
    }
}
