package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.EngineObserver;
import io.flomd.engine.EngineObservers;
import io.flomd.engine.LeaseHandle;
import io.flomd.observability.LeaseEndMeters;
import io.flomd.observability.LockTableMeters;
import io.flomd.observability.Meters;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.Seeds;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks that the meters of all nodes add up to what a standalone server would count for the same leases. */
class ClusterMetersTest {
    private static final int NODES = 3;
    private static final int MAX_LEASES = 4;
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final long SECOND = 1_000_000;
    private static final SessionInfo CLIENT = new SessionInfo("http", "192.0.2.7", null, 0);

    @Test
    void countsEveryEventOfALeaseOnExactlyOneNode() {
        Map<String, Long> allRuns = new TreeMap<>();
        Seeds.checkEach(40, random -> {
            MeteredCluster cluster = new MeteredCluster(random);
            for (int request = 1; request <= 100; request++) {
                cluster.sendRandomRequest(request);
            }
            cluster.cluster.runFor(TTL.multipliedBy(3));

            Map<String, Long> counted = counts(cluster.registries);
            assertThat(counted).isEqualTo(counts(List.of(cluster.wholeTable)));
            allRuns.putAll(counted);
        });

        if (!Seeds.isSingle()) {
            assertThat(allRuns)
                    .containsKeys(
                            "flom.requests [EX, granted, simple]",
                            "flom.requests [EX, enqueued, simple]",
                            "flom.wait [simple]",
                            "flom.hold [simple]",
                            "flom.holds.lost [simple]",
                            "flom.limits [max-leases]",
                            "flom.leases.ended [closed]",
                            "flom.leases.ended [vanished]");
        }
    }

    @Test
    void countsRequestOnTheNodeThatReceivedIt() {
        MeteredCluster cluster = new MeteredCluster(new Random(1));
        LeaseKey lease = key(1);
        cluster.send(0, lease, handle -> handle.open(CLIENT, TTL));
        cluster.send(1, lease, handle -> handle.acquire(1, request("a"), new LockTimes(0, 0, 0)));
        cluster.send(2, lease, LeaseHandle::end);
        // The simulated network may delay or lose a message, so leave time for a resend.
        cluster.cluster.runFor(Duration.ofSeconds(2));

        assertThat(cluster.registries)
                .map(registry -> counts(List.of(registry)))
                .containsExactly(
                        Map.of(),
                        Map.of("flom.requests [EX, granted, simple]", 1L),
                        Map.of("flom.hold [simple]", 1L, "flom.leases.ended [closed]", 1L));
    }

    private static LeaseKey key(long number) {
        return new LeaseKey(number << 5, number);
    }

    private static AcquireRequest request(String name) {
        return new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
    }

    /** Returns the number of events by meter and tag values, summed over the registries and without zeros. */
    private static Map<String, Long> counts(List<MeterRegistry> registries) {
        Map<String, Long> counts = new TreeMap<>();
        for (MeterRegistry registry : registries) {
            for (Meter meter : registry.getMeters()) {
                List<String> tags =
                        meter.getId().getTags().stream().map(Tag::getValue).toList();
                long count = meter instanceof Timer timer
                        ? timer.count()
                        : meter instanceof Counter counter ? (long) counter.count() : 0;
                if (count > 0) {
                    counts.merge(meter.getId().getName() + " " + tags, count, Long::sum);
                }
            }
        }
        return counts;
    }

    private static final class MeteredCluster {
        final ScriptedCluster cluster;
        final List<MeterRegistry> registries = new ArrayList<>();
        /** Meters that see every command but are not told about the cluster, as on a standalone server. */
        final MeterRegistry wholeTable = new SimpleMeterRegistry();

        private final Random random;

        MeteredCluster(Random random) {
            this.random = random;
            cluster = new ScriptedCluster(random, NODES, LockLimits.INITIAL.with(TableLimit.LEASES, MAX_LEASES));
            for (ClusterNode node : cluster.nodes) {
                MeterRegistry registry = new SimpleMeterRegistry();
                registries.add(registry);
                node.observer = metersIn(registry);
            }
            ClusterNode first = cluster.nodes[0];
            first.observer = EngineObservers.of(List.of(first.observer, metersIn(wholeTable)::onApplied));
            cluster.start();
            cluster.runFor(Duration.ofSeconds(5));
        }

        private static EngineObserver metersIn(MeterRegistry registry) {
            Meters meters = new Meters(registry);
            return EngineObservers.of(List.of(new LockTableMeters(meters), new LeaseEndMeters(meters)));
        }

        /** Sends a request for one of a few leases. Their keys change over time, because ended leases stay ended. */
        void sendRandomRequest(int number) {
            LeaseKey lease = key(1 + number / 10 + random.nextInt(MAX_LEASES + 2));
            LockTimes times = new LockTimes(
                    random.nextInt(3) * SECOND, random.nextInt(2) * 2 * SECOND, random.nextInt(2) * SECOND);
            AcquireRequest request = request(random.nextBoolean() ? "a" : "b");
            long earlier = 1 + random.nextInt(number);
            List<Consumer<LeaseHandle>> requests = List.of(
                    handle -> handle.open(CLIENT, TTL),
                    handle -> handle.open(CLIENT, TTL),
                    handle -> handle.acquire(number, request, times),
                    handle -> handle.acquire(number, request, times),
                    handle -> handle.acquire(number, request, times),
                    handle -> handle.release(earlier, false),
                    LeaseHandle::end);
            send(random.nextInt(NODES), lease, requests.get(random.nextInt(requests.size())));
        }

        void send(int node, LeaseKey lease, Consumer<LeaseHandle> request) {
            cluster.nodes[node].ask(lease, request, reply -> {});
            cluster.runFor(Duration.ofMillis(200));
        }
    }
}
