package io.flomd.config;

import com.sun.management.OperatingSystemMXBean;
import io.flomd.cluster.LogStatus;
import io.flomd.engine.LockEngine;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns memory to the operating system when the service becomes idle after its start or after a burst of load.
 *
 * <p>The JVM shrinks its heap only in a full garbage collection, and an idle service never triggers such a collection.
 * This class requests one after each busy period. A full collection pauses the process, so this class postpones it
 * until the lock table is small and the cluster can do without this node. {@code -XX:+DisableExplicitGC} disables these
 * collections.
 */
final class MemoryRelease implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(10);

    /** An interval is busy if the process used more processor time than this. */
    static final Duration BUSY = INTERVAL.dividedBy(5);

    /** Number of consecutive idle intervals before a collection. */
    static final int IDLE_INTERVALS = 2;

    /**
     * A garbage collection is requested only if the lock table is at most this large. Such a table has about 5,000
     * locks and lengthens the collection's pause by only a few milliseconds.
     */
    static final long MAX_TABLE_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(MemoryRelease.class);
    private static final long TRIM_SECONDS = 30;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-memory", true));
    private final LongSupplier processorNanos;
    private final LongSupplier tableBytes;
    private final BooleanSupplier mayPause;
    private final Runnable collection;
    private long lastProcessorNanos;
    private int idleIntervals;
    private boolean isDue = true;

    MemoryRelease(LongSupplier processorNanos, LongSupplier tableBytes, BooleanSupplier mayPause, Runnable collection) {
        this.processorNanos = processorNanos;
        this.tableBytes = tableBytes;
        this.mayPause = mayPause;
        this.collection = collection;
        this.lastProcessorNanos = processorNanos.getAsLong();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed check only leaves memory unreleased
    static MemoryRelease start(LockEngine engine, BooleanSupplier mayPause) {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        MemoryRelease release = new MemoryRelease(
                system::getProcessCpuTime, () -> engine.counts().bytes(), mayPause, System::gc);
        release.timer.scheduleWithFixedDelay(
                release::check, INTERVAL.toSeconds(), INTERVAL.toSeconds(), TimeUnit.SECONDS);
        // The compilers keep working under light use, and trimming does not pause the process.
        release.timer.scheduleWithFixedDelay(
                MemoryRelease::trimNativeHeap, TRIM_SECONDS, TRIM_SECONDS, TimeUnit.SECONDS);
        return release;
    }

    /**
     * Whether the cluster can do without this node now. Nodes that started together also become idle together, and the
     * leader would lose its majority if they paused at once. The members therefore take turns of one interval. A free
     * interval follows each turn, to allow for the pause itself and for clocks that differ.
     */
    static boolean mayPause(LogStatus log, String node, Instant now) {
        List<String> names = log.members().stream().map(LogStatus.Member::name).toList();
        long interval = now.getEpochSecond() / INTERVAL.toSeconds();
        return log.mayPause()
                && (names.size() <= 1 || Math.floorMod(interval, 2 * names.size()) == 2 * names.indexOf(node));
    }

    /** Asks the C library to return the memory that the JVM's compilers have freed. */
    private static void trimNativeHeap() {
        try {
            ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
            ManagementFactory.getPlatformMBeanServer().invoke(commands, "systemTrimNativeHeap", null, null);
        } catch (JMException unsupported) {
            LOG.debug("this JVM cannot trim its native heap", unsupported);
        }
    }

    /** Called once per interval. */
    void check() {
        if (processorNanos.getAsLong() - lastProcessorNanos > BUSY.toNanos()
                || tableBytes.getAsLong() > MAX_TABLE_BYTES) {
            isDue = true;
            idleIntervals = 0;
        } else if (isDue && ++idleIntervals >= IDLE_INTERVALS && mayPause.getAsBoolean()) {
            isDue = false;
            collection.run();
        }
        // Read the processor time again, so that the time spent in the garbage collection does not make the next
        // interval count as busy.
        lastProcessorNanos = processorNanos.getAsLong();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
