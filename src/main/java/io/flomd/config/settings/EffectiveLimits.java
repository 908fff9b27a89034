package io.flomd.config.settings;

import com.sun.management.UnixOperatingSystemMXBean;
import io.flomd.resource.ResourceName;
import io.flomd.table.MemoryEstimate;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The limits that the server enforces. Each is either the configured number or, for {@code auto}, a value derived from
 * the heap size, so that clients cannot exhaust the heap while they stay within the limits.
 *
 * <p>After a fixed reserve for the program itself, the lock table gets 50% of the heap, connections get 15%, and unread
 * responses get 5%. The rest is left for short-lived objects and the garbage collector.
 *
 * @param wantedConnections the configured or derived connection limit, which exceeds {@code maxConnections} if the
 *     process has too few file descriptors
 * @param maxPendingAnswerBytesTotal the maximum size of all responses that clients have not yet read
 * @param neededBytes the heap that the server needs if every limit is reached at the same time
 * @param all the value of each limit by setting name, formatted for the log
 */
public record EffectiveLimits(
        Heap heap,
        int wantedConnections,
        LockLimits lockLimits,
        int maxConnections,
        long maxPendingAnswerBytesTotal,
        long neededBytes,
        Map<String, String> all) {
    /** The heap used by an idle server: the measured 16 MB plus a margin of 50%. */
    static final long PROGRAM_BYTES = 24L << 20;
    /**
     * The heap used by one connection's socket, pipeline, session and timers: the measured 2.7 KB plus a margin of 50%.
     * The buffer for a partly received message is counted separately.
     */
    static final long CONNECTION_BYTES = 4 << 10;

    private static final int TABLE_PERCENT = 50;
    private static final int CONNECTIONS_PERCENT = 15;
    private static final int ANSWERS_PERCENT = 5;
    private static final long MIN_TABLE_BYTES = 1 << 20;

    private static final int MIN_CONNECTIONS = 64;
    private static final long MIN_ANSWER_BYTES = 256 << 10;

    // Upper bounds for the automatic limits. They exist to limit latency, not memory: closing a session with more
    // locks, or a queue with more waiters, would block all other clients for too long.
    private static final int MAX_WAITERS = 200_000;
    private static final int MAX_LOCKS = 20_000;
    private static final int MAX_TIMESTAMP_ELEMENTS = 100_000;
    private static final int MAX_LEASES = 100_000;
    private static final int MAX_CONNECTIONS = 10_000;

    /** In heaps of this size or more, the JVM cannot compress references, so objects can be twice as large. */
    private static final long WIDE_REFERENCES_FROM = 32L << 30;

    private static final ResourceName SHORT_NAME = ResourceName.of("r");
    private static final int SHORT_ELEMENT = 8;

    /**
     * Computes the limits. Connections are also limited by the available file descriptors, because running out of
     * descriptors would block HTTP too.
     *
     * @param tables the number of lock tables in memory; a cluster node keeps a second one for snapshots
     */
    public static EffectiveLimits of(
            Heap heap, long descriptors, LockingProperties locking, ServerProperties server, int tables) {
        long free = freeBytes(heap.lastingBytes());
        Map<String, String> all = new LinkedHashMap<>();
        long tableBytes =
                locking.maxTableBytes().orElse(Math.max(MIN_TABLE_BYTES, free / 100 * TABLE_PERCENT / tables));
        LockLimits lockLimits = LockLimits.INITIAL;
        for (TableLimit limit : TableLimit.values()) {
            lockLimits = lockLimits.with(
                    limit,
                    choose(all, "flom.locking." + limit.key(), locking.of(limit), automaticValue(limit, tableBytes)));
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

    private static long choose(Map<String, String> all, String key, AutoLimit configured, long automaticValue) {
        long value = configured.orElse(automaticValue);
        all.put(key, value + (configured.isAuto() ? "" : " (as configured)"));
        return value;
    }

    private static long automaticValue(TableLimit limit, long tableBytes) {
        long automaticValue = switch (limit) {
            case TABLE_BYTES -> tableBytes;
            case RESOURCES -> Math.min(limit.max(), tableBytes / MemoryEstimate.ofLockedResource(SHORT_NAME));
            case WAITERS_PER_RESOURCE -> Math.min(MAX_WAITERS, tableBytes / 2 / MemoryEstimate.ofWaiter(SHORT_NAME));
            case LOCKS_PER_SESSION -> Math.min(MAX_LOCKS, tableBytes / 4 / MemoryEstimate.ofLockedResource(SHORT_NAME));
            case TIMESTAMP_ELEMENTS ->
                Math.min(MAX_TIMESTAMP_ELEMENTS, tableBytes / 10 / MemoryEstimate.ofRemembered(SHORT_ELEMENT));
            case LEASES -> Math.min(MAX_LEASES, tableBytes / 2 / MemoryEstimate.ofLease());
            case LEASES_PER_SOURCE -> Math.min(MAX_LEASES / 10, tableBytes / 4 / MemoryEstimate.ofLease());
            // These limits do not depend on the heap size.
            case OVERTAKES, PATH_LEVELS, RESOURCES_PER_SOURCE -> limit.initial();
        };
        return Math.max(1, automaticValue);
    }

    /** Whether the heap is large enough for the limits. */
    public boolean fit() {
        return neededBytes <= heap.lastingBytes();
    }

    public boolean haveDescriptors() {
        return wantedConnections == maxConnections;
    }

    private static long freeBytes(long lastingBytes) {
        long free = Math.max(lastingBytes - PROGRAM_BYTES, lastingBytes / 4);
        return lastingBytes < WIDE_REFERENCES_FROM
                ? free
                : Math.max(WIDE_REFERENCES_FROM - PROGRAM_BYTES, lastingBytes / 2);
    }

    /**
     * The heap that the limits must fit into.
     *
     * @param lastingBytes the space for long-lived objects, which excludes a separate young generation
     * @param lastingPool the JVM's name for that memory pool
     */
    public record Heap(long maxBytes, long lastingBytes, String lastingPool) {
        public static Heap ofThisProcess() {
            long maxBytes = Runtime.getRuntime().maxMemory();
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .map(pool -> new Heap(maxBytes, Math.min(pool.getUsage().getMax(), maxBytes), pool.getName()))
                    // A pool reports -1 if the garbage collector defines no maximum for it.
                    .filter(heap -> heap.lastingBytes > 0)
                    .max(Comparator.comparingLong(Heap::lastingBytes))
                    .orElse(new Heap(maxBytes, maxBytes, "heap"));
        }
    }

    /**
     * Divides the process's file descriptors between lock clients and HTTP clients. Each connection uses one.
     *
     * @param forLocks the number of descriptors for lock clients, or {@link Long#MAX_VALUE} if the system reports no
     *     limit
     * @param forHttp the number for ordinary HTTP connections
     * @param forPolls the number for HTTP connections that long-poll a lease
     * @param forStreams the number for event streams of leases
     */
    public record FileDescriptorBudget(long forLocks, int forHttp, int forPolls, int forStreams) {
        /** Descriptors reserved for libraries, event loops and files that are opened after startup. */
        private static final int RESERVED = 60;

        private static final int HTTP_PERCENT = 20;
        private static final int POLLS_PERCENT = 5;
        private static final int STREAMS_PERCENT = 5;
        /** Enough connections for the health probes, a Prometheus scrape and an operator. */
        private static final int MIN_FOR_HTTP = 8;

        public static FileDescriptorBudget ofThisProcess(FlomProperties.Http http, FlomProperties.Lease leases) {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                            && system.getMaxFileDescriptorCount() > 0
                    ? share(system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount(), http, leases)
                    : new FileDescriptorBudget(
                            Long.MAX_VALUE, http.maxHttpConnections(), leases.maxPolls(), leases.maxStreams());
        }

        /**
         * Divides the remaining file descriptors among the kinds of clients. {@code left} is the number of descriptors
         * that the process can still open.
         */
        static FileDescriptorBudget share(long left, FlomProperties.Http http, FlomProperties.Lease leases) {
            long forClients = left - RESERVED;
            int forHttp = part(forClients, HTTP_PERCENT, http.maxHttpConnections());
            int forPolls = part(forClients, POLLS_PERCENT, leases.maxPolls());
            int forStreams = part(forClients, STREAMS_PERCENT, leases.maxStreams());
            return new FileDescriptorBudget(
                    forClients - forHttp - forPolls - forStreams, forHttp, forPolls, forStreams);
        }

        private static int part(long forClients, int percent, int max) {
            return (int) Math.min(max, Math.max(MIN_FOR_HTTP, forClients / 100.0 * percent));
        }
    }
}
