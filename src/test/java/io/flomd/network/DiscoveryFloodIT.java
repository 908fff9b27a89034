package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a flood of discovery queries and garbage does not slow down locks, and that the server does not amplify
 * it. {@code -Dflood.period=2 -Dflood.rounds=3} measures for longer.
 */
@Tag("system")
@Tag("release")
class DiscoveryFloodIT {
    private static final int PORT = 28_015;
    /**
     * A port from which no program reads. Flooding this port shows how much a flood slows down the host when the server
     * is not involved.
     */
    private static final int UNREAD_PORT = 28_016;

    private static final int SENT_PER_SECOND = 50_000;
    private static final int PERIOD_SECONDS = Integer.getInteger("flood.period", 1);

    /**
     * The number of measurement periods in each phase of a round. The phases are no flood, a flood to the unread port,
     * and a flood to the server. The test uses the median of a phase's periods, because their results can differ by a
     * factor of five.
     */
    private static final int PERIODS = 4;

    /** The duration of a flood. It outlasts the measurement periods even if a busy machine delays them. */
    private static final int FLOOD_SECONDS = PERIODS * PERIOD_SECONDS + 3;

    private static final int ROUNDS = Integer.getInteger("flood.rounds", 1);

    /** The maximum number of rounds. The test adds rounds if other load on the machine distorts the measurement. */
    private static final int MAX_ROUNDS = 8;

    private static final int READ_PER_SECOND = 5000;
    private static final int REPLIES_PER_SECOND = 1000;
    private static final int REPLIES_PER_SECOND_PER_SOURCE = 100;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /**
     * The limit for the server's memory growth. It applies to the round with the least growth, because a leak shows in
     * every round, whereas the JIT compiler's temporary memory does not.
     */
    private static final long GROWTH_LIMIT_KILOBYTES = 2 * 1024;

    private final NetworkNamespaces networks = new NetworkNamespaces();

    @BeforeEach
    void requireSystem() {
        SystemRequirements.requireNamespaces("ip", "ss", "sysctl");
    }

    @AfterEach
    void remove() {
        networks.close();
        assertThat(NetworkNamespaces.leftOver()).isEmpty();
    }

    /**
     * Returns how many source addresses each test case floods from. With more than one round, a flood from a single
     * address is tested too.
     */
    static IntStream sources() {
        return ROUNDS > 1 ? IntStream.of(1, 250) : IntStream.of(250);
    }

    @ParameterizedTest(name = "{0} source(s)")
    @MethodSource("sources")
    void staysResponsiveAndLimitsReplyRateAndMemoryDuringQueryFlood(int sources) throws IOException {
        Switch lan = networks.network("lan");
        Host server = networks.host("server");
        server.plug(lan, "eth0", "10.77.0.1/24");
        Host flooder = networks.host("flooder");
        flooder.plug(lan, "eth0", "10.77.0.2/24");
        // Let the flooding host send from every address of a whole subnet.
        flooder.run("ip", "route", "add", "local", "10.78.0.0/24", "dev", "lo");
        server.run("ip", "route", "add", "10.78.0.0/24", "via", "10.77.0.2");
        FlomdServer flomd = FlomdServer.start(
                server,
                PORT,
                "flom.daemon.unicast-address=0.0.0.0",
                "flom.discovery.max-datagrams-per-second=" + READ_PER_SECOND,
                "flom.discovery.max-replies-per-second=" + REPLIES_PER_SECOND,
                "flom.discovery.max-replies-per-source-per-second=" + REPLIES_PER_SECOND_PER_SOURCE);
        RunningProcess flooding = floodProbe(flooder, PORT, sources);
        Jvm.start(server, UnreadSocket.class, "10.77.0.1", "" + UNREAD_PORT)
                .await("that it is open", LIMIT, line -> line.equals("ready"));
        RunningProcess floodingNobody = floodProbe(flooder, UNREAD_PORT, sources);
        RunningProcess locking = Jvm.start(server, LatencyProbe.class, "127.0.0.1", "" + PORT, "500");

        // Warm up, so that class loading and JIT compilation are not measured.
        flood("warm-up-1", flomd, flooding, locking);
        flood("warm-up-2", flomd, flooding, locking);
        Latencies latencies = new Latencies(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        long growthKilobytes = Long.MAX_VALUE;
        boolean isQuiet = false;
        for (int round = 1; round <= ROUNDS || (!isQuiet && round <= MAX_ROUNDS); round++) {
            latencies.quiet.addAll(p99Micros("quiet-" + round, locking));
            latencies.unread.addAll(floodedP99Micros("unread-" + round, floodingNobody, locking));
            endOfFlood("unread-" + round, floodingNobody);
            Flood flood = flood("round-" + round, flomd, flooding, locking);
            System.out.printf("%d source(s): %s%n", sources, flood);
            flood.requireRates(sources);
            growthKilobytes = Math.min(growthKilobytes, flood.growthKilobytes());
            latencies.flooded.addAll(flood.p99Micros());
            isQuiet = latencies.atMostDouble() && growthKilobytes < GROWTH_LIMIT_KILOBYTES;
        }
        assertThat(growthKilobytes).as("least growth in kB").isLessThan(GROWTH_LIMIT_KILOBYTES);
        System.out.printf("%d source(s): %s%n", sources, latencies);
        assertThat(latencies).matches(Latencies::atMostDouble, "at most doubled");
    }

    /** The 99th percentile of the lock latency in each measurement period, in microseconds. */
    private record Latencies(List<Long> quiet, List<Long> unread, List<Long> flooded) {
        /**
         * Whether the flood to the server at most doubles the baseline latency. The baseline is the higher of two
         * latencies: without a flood, and with a flood to the unread port. The latter counts because the flood
         * generator and the kernel compete with the server for the CPU.
         */
        boolean atMostDouble() {
            return median(flooded) <= 2 * Math.max(median(quiet), median(unread));
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "median p99 of %d periods %d us quiet, %d us flooded, ratio %.2f;"
                            + " %d us with the flood at a socket that nobody reads, ratio %.2f",
                    quiet.size(),
                    median(quiet),
                    median(flooded),
                    (double) median(flooded) / median(quiet),
                    median(unread),
                    (double) median(unread) / median(quiet));
        }

        private static long median(List<Long> values) {
            return values.stream().sorted().toList().get(values.size() / 2);
        }
    }

    /** The measurements of one flood. */
    private record Flood(long sent, long millis, long read, long replies, long growthKilobytes, List<Long> p99Micros) {
        void requireRates(int sources) {
            // On a busy machine the generator does not reach its target rate. Half of that rate is still a valid test.
            assertThat(sent * 1000 / millis).as("the flood's rate").isGreaterThan(SENT_PER_SECOND / 2L);
            // Allow two extra seconds, because the rate limiter permits a burst of one second, and the server still
            // reads buffered datagrams after the flood has ended.
            long seconds = Math.round(millis / 1000.0) + 2;
            assertThat(read)
                    .as("datagrams read")
                    .isBetween(READ_PER_SECOND * (seconds - 2) / 2, READ_PER_SECOND * seconds);
            long perSecond = Math.min(REPLIES_PER_SECOND, (long) sources * REPLIES_PER_SECOND_PER_SOURCE);
            assertThat(replies).isBetween(1L, perSecond * seconds);
        }
    }

    private static Flood flood(String id, FlomdServer flomd, RunningProcess flooding, RunningProcess locking)
            throws IOException {
        long readBefore = flomd.counter("flom_discovery_requests_total");
        long residentBefore = flomd.residentKilobytes();
        List<Long> flooded = floodedP99Micros(id, flooding, locking);
        String[] result = endOfFlood(id, flooding);
        long growth = flomd.residentKilobytes() - residentBefore;
        long read = flomd.counter("flom_discovery_requests_total") - readBefore;
        return new Flood(
                Long.parseLong(result[2]), Long.parseLong(result[3]), read, Long.parseLong(result[4]), growth, flooded);
    }

    private static List<Long> floodedP99Micros(String id, RunningProcess flooding, RunningProcess locking) {
        flooding.tell("flood " + id + " " + FLOOD_SECONDS);
        flooding.await("that it begins", LIMIT, line -> line.equals("flooding " + id));
        List<Long> flooded = p99Micros(id, locking);
        assertThat(flooding.text())
                .as("the flood lasts longer than the measurement")
                .doesNotContain("sent " + id);
        return flooded;
    }

    private static String[] endOfFlood(String id, RunningProcess flooding) {
        return flooding.await("that it is done", LIMIT, line -> line.startsWith("sent " + id))
                .text()
                .split(" ");
    }

    private static RunningProcess floodProbe(Host flooder, int port, int sources) {
        List<String> arguments = new ArrayList<>(List.of("10.77.0.1", "" + port, "" + SENT_PER_SECOND));
        IntStream.rangeClosed(1, sources).forEach(i -> arguments.add("10.78.0." + i));
        return Jvm.start(flooder, FloodProbe.class, arguments.toArray(new String[0]));
    }

    /** Measures the p99 lock latency of a client on the server's own host, once for each period. */
    private static List<Long> p99Micros(String id, RunningProcess locking) {
        List<Long> periods = new ArrayList<>();
        for (int period = 1; period <= PERIODS; period++) {
            String periodId = id + "-" + period;
            locking.tell("measure " + periodId + " " + PERIOD_SECONDS);
            String line = locking.await("its latency", LIMIT, text -> text.startsWith("latency " + periodId + " "))
                    .text();
            periods.add(Long.parseLong(line.split(" ")[3]));
        }
        return periods;
    }
}
