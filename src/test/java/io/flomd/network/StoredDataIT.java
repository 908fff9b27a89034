package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.ChangedSource.Change;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the current release opens data directories of earlier releases. Sequences must continue, fencing tokens
 * must increase, leases and promises must keep their locks, jobs must keep their runs, and resources must exist until
 * their lifespan ends. The nodes' clocks are shifted, so the data has a fixed age whenever the test runs.
 */
@Tag("system")
@Tag("together")
class StoredDataIT {
    /** Whether to test every sample at every age. By default, the test opens one snapshot of each release. */
    private static final boolean ALL = Boolean.getBoolean("formats.all");

    private static final List<String> BEFORE_TABLE_LEVEL_5 = List.of("b0aaaf1", "3db6ca8", "a51e15c", "14b7b1b");
    private static final String SEVERAL_LOCKS = "several-locks";

    private static final Duration SOON = Duration.ofDays(1);
    /** An age that exceeds the resources' lifespan of 24 days. */
    private static final Duration LATE = Duration.ofDays(730);

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String AHEAD = "clock.ahead.millis";

    private static List<String> build;

    @TempDir
    private Path root;

    private final Properties was = new Properties();
    private List<Path> nodes;
    private KnownResources resources;

    @BeforeAll
    static void changeTheClock() {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl", "tar");
        build = OtherBuilds.changed(
                "other-clock",
                "with another clock",
                List.of(new Change(
                        "src/main/java/io/flomd/engine/EngineClock.java",
                        "WALL",
                        "now",
                        "$.plusMillis(Long.getLong(\"" + AHEAD + "\"))")));
    }

    static Stream<Arguments> data() throws IOException {
        if (ALL) {
            return StoredSample.all().stream()
                    .filter(sample -> !sample.name().startsWith(SEVERAL_LOCKS))
                    .flatMap(sample -> Stream.of(Arguments.of(sample, SOON), Arguments.of(sample, LATE)));
        }
        return Stream.of(
                Arguments.of(new StoredSample("b0aaaf1", "one-crashed"), SOON),
                Arguments.of(new StoredSample("3db6ca8", "one-crashed-snapshot"), LATE),
                Arguments.of(new StoredSample("a51e15c", "one-crashed-snapshot"), SOON),
                Arguments.of(new StoredSample("14b7b1b", "three-stopped-snapshot"), LATE),
                Arguments.of(new StoredSample("72a7151", "single-stopped-snapshot"), LATE),
                Arguments.of(new StoredSample("b342fa7", "single-stopped-snapshot"), SOON),
                Arguments.of(new StoredSample("7d5adb1", "three-crashed"), SOON));
    }

    static Stream<Arguments> severalLocks() {
        StoredSample log = new StoredSample("a51e15c", SEVERAL_LOCKS + "-log");
        StoredSample snapshot = new StoredSample("a51e15c", SEVERAL_LOCKS + "-snapshot");
        return Stream.of(
                        Arguments.of(log, true),
                        Arguments.of(snapshot, false),
                        Arguments.of(log, false),
                        Arguments.of(snapshot, true))
                .limit(ALL ? 4 : 2);
    }

    @Test
    void everyReleaseHasSamplesWithAndWithoutSnapshot() throws IOException {
        Map<String, Set<Boolean>> kinds = new TreeMap<>();
        for (StoredSample sample : StoredSample.all()) {
            sample.extractTo(Files.createTempDirectory(root, "sample"));
            kinds.computeIfAbsent(sample.release(), release -> new HashSet<>()).add(sample.hasSnapshot());
        }
        assertThat(kinds)
                .isNotEmpty()
                .allSatisfy((release, found) -> assertThat(found).as(release).containsOnly(true, false));
    }

    @ParameterizedTest(name = "{0}, released one by one: {1}")
    @MethodSource("severalLocks")
    void keepsSeveralLocksOfTableLevel3UntilTheyAreReleasedOrTheirLeaseEnds(StoredSample sample, boolean releases)
            throws IOException {
        try (StoredNodes started = open(sample, SOON)) {
            StoredSeveralLocks locks = new StoredSeveralLocks(started, was);
            locks.requireStoredState();
            if (releases) {
                locks.requireCleanRelease();
            } else {
                locks.requireCleanEndOfLease();
            }
        }
    }

    private StoredNodes open(StoredSample sample, Duration age) throws IOException {
        sample.extractTo(root);
        was.putAll(sample.expected());
        Duration ahead = Duration.between(
                Instant.now(), Instant.ofEpochMilli(Long.parseLong(was("made"))).plus(age));
        List<String> jvm = new ArrayList<>(List.of("-D" + AHEAD + "=" + ahead.toMillis()));
        jvm.addAll(build);
        return new StoredNodes(root, jvm);
    }

    @ParameterizedTest(name = "{0} after {1}")
    @MethodSource("data")
    void restoresResourcesAndLeasesStoredByEarlierRelease(StoredSample sample, Duration age) throws Exception {
        long startNanos = System.nanoTime();
        try (StoredNodes started = open(sample, age)) {
            nodes = started.sockets();
            if (was.containsKey("jobs")) {
                StoredJobs jobs = new StoredJobs(started);
                jobs.requireRuns(was("jobs"), age);
                if (sample.wasStopped()) {
                    jobs.requirePromises(startNanos);
                } else {
                    jobs.requireLeaseWithoutPromise();
                }
            }
            if (was.containsKey("lease.1")) {
                requireLease(started);
                // From table level 5 on, a keep time also runs while no node is running.
                assertThat(KnownResources.isBusy(nodes.get(0), "/kept"))
                        .isEqualTo(age.equals(SOON) || BEFORE_TABLE_LEVEL_5.contains(sample.release()));
            }
            resources = new KnownResources(Long.parseLong(was("token")));
            requireElement("nosuch", null);
            // The lifespan of an unused resource counts from its last use. If the resource was locked when the nodes
            // crashed, its lifespan counts from the restart of the nodes.
            requireUnused(age.equals(SOON));
            requireHeld(age.equals(SOON) || !sample.wasStopped());
        }
    }

    /**
     * Checks the stored lease and its locks. They must exist however old the data is, because a lease does not age
     * while no node is running.
     */
    private void requireLease(StoredNodes started) {
        for (String content : started.get("/api/v1/lease", "Flom-Lease: sample-of-a-lease-0123456789abcdef")) {
            assertThat(content)
                    .contains("\"ttlMillis\":86400000")
                    .containsSubsequence("\"/leased\"", "\"held\"", '"' + was("lease.1") + '"')
                    .containsSubsequence("\"pool[5]\",", "\"quantity\":2", "\"held\"", '"' + was("lease.3") + '"');
            // Some data sets contain more requests: one with a priority and a reason, one for several locks, one for
            // several elements, one under a reservation, and one whose lock was downgraded.
            for (String request : List.of("lease.5", "lease.6", "lease.7", "lease.8", "lease.9")) {
                if (was.containsKey(request)) {
                    assertThat(content).as(request).contains('"' + was(request) + '"');
                }
            }
            if (was.containsKey("lease.9")) {
                assertThat(content).containsPattern("\"/downgraded\"[^}]*\"mode\":\"PR\"");
            }
        }
        assertThat(KnownResources.isBusy(nodes.get(0), "/leased")).isTrue();
    }

    private void requireUnused(boolean areThere) throws InterruptedException {
        for (String resource : List.of("simple", "units[5]", "/data/customers/7", "/grüße/ä b")) {
            requireElement(resource, areThere ? "" : null);
        }
        requireElement("red.green.blue", areThere ? "green" : null);
        // The sequence's last value was rolled back, so it must be issued again.
        requireElement("_S_tx[1]", areThere ? was("rolledback") : null);
        requireNextNumbers("_s_plain[1]", areThere);
        requireLaterTime("_t_%Y%m%d%H%M%S[1]", areThere);
    }

    private void requireHeld(boolean areThere) throws InterruptedException {
        for (String resource : List.of("heldsimple", "heldunits[5]", "/held/path")) {
            requireElement(resource, areThere ? "" : null);
        }
        requireElement("helda.heldb", areThere ? "heldb" : null);
        requireNextNumbers("_s_held[1]", areThere);
        requireLaterTime("_t_%Y:%m:%d:%H:%M:%S[1]", areThere);
    }

    private String was(String what) {
        return Objects.requireNonNull(was.getProperty(what), what);
    }

    /** @param element the element that the first node must grant, or null if the resource must not exist */
    private void requireElement(String resource, @Nullable String element) throws InterruptedException {
        assertThat(resources.take(nodes.get(0), resource)).as(resource).isEqualTo(element);
    }

    /** Checks that the nodes continue the stored sequence with consecutive values. */
    private void requireNextNumbers(String sequence, boolean isThere) throws InterruptedException {
        int last = Integer.parseInt(was(sequence));
        for (Path node : nodes) {
            last++;
            assertThat(resources.take(node, sequence)).as(sequence).isEqualTo(isThere ? Integer.toString(last) : null);
        }
    }

    private void requireLaterTime(String timestamp, boolean isThere) throws InterruptedException {
        String now = resources.take(nodes.get(0), timestamp);
        if (isThere) {
            assertThat(now).as(timestamp).isGreaterThan(was(timestamp));
        } else {
            assertThat(now).as(timestamp).isNull();
        }
    }
}
