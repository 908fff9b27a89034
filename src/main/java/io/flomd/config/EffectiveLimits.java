package io.flomd.config;

import com.sun.management.UnixOperatingSystemMXBean;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockLimits;
import io.flomd.table.MemoryEstimate;
import io.flomd.table.TableLimit;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits in force: as configured, or for {@code auto} computed from the heap, so that floods within the limits cannot
 * exhaust it. Pure calculation.
 *
 * <p>The lock table gets half of the heap that the program leaves free, connections get 15 percent, and unread answers
 * 5 percent. The rest is for short-lived objects and the garbage collector.
 *
 * @param wantedConnections connections as configured or computed; more than {@code maxConnections} if there are too few
 *     descriptors
 * @param maxPendingAnswerBytesTotal maximum bytes of unread answers to all clients
 * @param neededBytes heap that the program needs when every limit is reached
 * @param all human-readable limits by their keys
 */
record EffectiveLimits(
        Heap heap,
        int wantedConnections,
        LockLimits lockLimits,
        int maxConnections,
        long maxPendingAnswerBytesTotal,
        long neededBytes,
        Map<String, String> all) {
    /** Heap of the program with an empty table and without clients: measured (16 MB), plus half. */
    static final long PROGRAM_BYTES = 24L << 20;
    /**
     * Heap of a connection with socket, pipeline, session and timers, without its unfinished message: measured (2.7
     * KB), plus half.
     */
    static final long CONNECTION_BYTES = 4 << 10;

    private static final int TABLE_PERCENT = 50;
    private static final int CONNECTIONS_PERCENT = 15;
    private static final int ANSWERS_PERCENT = 5;
    private static final long MIN_TABLE_BYTES = 1 << 20;

    private static final int MIN_CONNECTIONS = 64;
    private static final long MIN_ANSWER_BYTES = 256 << 10;

    // Greater values would take too much time: the end of one session or queue would block all other clients.
    private static final int MAX_WAITERS = 200_000;
    private static final int MAX_LOCKS = 10_000;
    private static final int MAX_TIMESTAMP_ELEMENTS = 100_000;
    private static final int MAX_LEASES = 100_000;
    private static final int MAX_CONNECTIONS = 10_000;

    /** From this heap size on, object references take eight bytes, and objects up to twice as much. */
    private static final long WIDE_REFERENCES_FROM = 32L << 30;

    private static final ResourceName SHORT_NAME = ResourceName.of("r");
    private static final int SHORT_ELEMENT = 8;

    /**
     * Allows only as many connections as there are file descriptors; more would block HTTP as well.
     *
     * @param tables number of tables; a cluster node has a second one for snapshots
     */
    static EffectiveLimits of(
            Heap heap, long descriptors, LockingProperties locking, ServerProperties server, int tables) {
        long free = freeBytes(heap.lastingBytes());
        Map<String, String> all = new LinkedHashMap<>();
        long tableBytes =
                locking.maxTableBytes().orElse(Math.max(MIN_TABLE_BYTES, free / 100 * TABLE_PERCENT / tables));
        LockLimits lockLimits = LockLimits.INITIAL;
        for (TableLimit limit : TableLimit.values()) {
            lockLimits = lockLimits.with(
                    limit, choose(all, "flom.locking." + limit.key(), locking.of(limit), fitting(limit, tableBytes)));
        }
        long connectionBytes = CONNECTION_BYTES + server.maxMessageBytes();
        int wanted = (int) choose(
                all,
                "flom.server.max-connections",
                server.maxConnections(),
                Math.min(
                        MAX_CONNECTIONS,
                        Math.max(MIN_CONNECTIONS, free / 100 * CONNECTIONS_PERCENT / connectionBytes)));
        int connections = (int) Math.max(1, Math.min(wanted, descriptors));
        long answerBytes = choose(
                all,
                "flom.server.max-pending-answer-bytes-total",
                server.maxPendingAnswerBytesTotal(),
                Math.max(MIN_ANSWER_BYTES, free / 100 * ANSWERS_PERCENT));
        // Use floating point, because the sum may not fit in 63 bits.
        double needed = (double) PROGRAM_BYTES
                + (double) tableBytes * tables
                + (double) connectionBytes * connections
                + answerBytes;
        return new EffectiveLimits(heap, wanted, lockLimits, connections, answerBytes, (long) needed, all);
    }

    private static long choose(Map<String, String> all, String key, AutoLimit configured, long fitting) {
        long value = configured.orElse(fitting);
        all.put(key, value + (configured.isAuto() ? "" : " (as configured)"));
        return value;
    }

    private static long fitting(TableLimit limit, long tableBytes) {
        long fitting = switch (limit) {
            case TABLE_BYTES -> tableBytes;
            case RESOURCES -> Math.min(limit.max(), tableBytes / MemoryEstimate.ofLockedResource(SHORT_NAME));
            case WAITERS_PER_RESOURCE -> Math.min(MAX_WAITERS, tableBytes / 2 / MemoryEstimate.ofWaiter(SHORT_NAME));
            case LOCKS_PER_SESSION ->
                Math.min(MAX_LOCKS, tableBytes / 10 / MemoryEstimate.ofLockedResource(SHORT_NAME));
            case TIMESTAMP_ELEMENTS ->
                Math.min(MAX_TIMESTAMP_ELEMENTS, tableBytes / 10 / MemoryEstimate.ofRemembered(SHORT_ELEMENT));
            case LEASES -> Math.min(MAX_LEASES, tableBytes / 2 / MemoryEstimate.ofLease());
            case LEASES_PER_SOURCE -> Math.min(MAX_LEASES / 10, tableBytes / 4 / MemoryEstimate.ofLease());
            // These do not follow the heap.
            case OVERTAKES, PATH_LEVELS, RESOURCES_PER_SOURCE -> limit.initial();
        };
        return Math.max(1, fitting);
    }

    /** Whether the heap is large enough for the limits. */
    boolean fit() {
        return neededBytes <= heap.lastingBytes();
    }

    boolean haveDescriptors() {
        return wantedConnections == maxConnections;
    }

    private static long freeBytes(long lastingBytes) {
        long free = Math.max(lastingBytes - PROGRAM_BYTES, lastingBytes / 4);
        return lastingBytes < WIDE_REFERENCES_FROM
                ? free
                : Math.max(WIDE_REFERENCES_FROM - PROGRAM_BYTES, lastingBytes / 2);
    }

    /**
     * Size of the heap that limits must fit.
     *
     * @param lastingBytes part for long-lived objects, without a separate young generation
     * @param lastingPool name of that part in the Java runtime
     */
    record Heap(long maxBytes, long lastingBytes, String lastingPool) {
        static Heap ofThisProcess() {
            long maxBytes = Runtime.getRuntime().maxMemory();
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .map(pool -> new Heap(maxBytes, Math.min(pool.getUsage().getMax(), maxBytes), pool.getName()))
                    // Collectors without such a limit return -1 for every pool.
                    .filter(heap -> heap.lastingBytes > 0)
                    .max(Comparator.comparingLong(Heap::lastingBytes))
                    .orElse(new Heap(maxBytes, maxBytes, "heap"));
        }
    }

    /**
     * Shares of the file descriptors of this process, of which each connection takes one.
     *
     * @param forLocks connections to the lock listener; {@link Long#MAX_VALUE} without a limit
     * @param forHttp HTTP connections, except those of {@code forPolls}
     * @param forPolls HTTP connections of clients that wait for an answer about a lease
     */
    record FileDescriptorBudget(long forLocks, int forHttp, int forPolls) {
        /** Descriptors that the program opens after its start, for libraries, event loops and reloaded files. */
        private static final int LATER = 60;

        private static final int HTTP_PERCENT = 20;
        private static final int POLLS_PERCENT = 10;
        /** Enough for probes, a scrape and an operator. */
        private static final int MIN_FOR_HTTP = 8;

        static FileDescriptorBudget ofThisProcess(FlomProperties.Http http, FlomProperties.Lease leases) {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                            && system.getMaxFileDescriptorCount() > 0
                    ? share(system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount(), http, leases)
                    : new FileDescriptorBudget(Long.MAX_VALUE, http.maxHttpConnections(), leases.maxPolls());
        }

        /** @param left number of descriptors that can still be opened */
        static FileDescriptorBudget share(long left, FlomProperties.Http http, FlomProperties.Lease leases) {
            long forClients = left - LATER;
            int forHttp = part(forClients, HTTP_PERCENT, http.maxHttpConnections());
            int forPolls = part(forClients, POLLS_PERCENT, leases.maxPolls());
            return new FileDescriptorBudget(forClients - forHttp - forPolls, forHttp, forPolls);
        }

        private static int part(long forClients, int percent, int max) {
            return (int) Math.min(max, Math.max(MIN_FOR_HTTP, forClients / 100.0 * percent));
        }
    }
}
