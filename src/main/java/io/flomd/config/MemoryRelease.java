package io.flomd.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.flomd.engine.LockEngine;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Returns memory to the operating system when the service becomes idle after its start or after a burst of load.
 *
 * <p>The JVM shrinks its heap only in a full garbage collection, and an idle service never has one. This class requests
 * one after each busy period. The collection pauses the process, so it waits until the lock table is small.
 * {@code -XX:+DisableExplicitGC} turns it off.
 */
final class MemoryRelease implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(10);

    /** An interval is busy if the process used more processor time than this. */
    static final Duration BUSY = INTERVAL.dividedBy(5);

    /** Number of consecutive idle intervals before a collection. */
    static final int IDLE_INTERVALS = 2;

    /** A table of this size, about 5,000 locks, lengthens the pause by only a few milliseconds. */
    static final long MAX_TABLE_BYTES = 4 << 20;

    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-memory", true));
    private final LongSupplier processorNanos;
    private final LongSupplier tableBytes;
    private final Runnable collection;
    private long lastProcessorNanos;
    private int idleIntervals;
    private boolean isDue = true;

    MemoryRelease(LongSupplier processorNanos, LongSupplier tableBytes, Runnable collection) {
        this.processorNanos = processorNanos;
        this.tableBytes = tableBytes;
        this.collection = collection;
        this.lastProcessorNanos = processorNanos.getAsLong();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // without the checks, the process only keeps its memory
    static MemoryRelease start(LockEngine engine) {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        MemoryRelease release = new MemoryRelease(
                system::getProcessCpuTime, () -> engine.counts().bytes(), MemoryRelease::collectAndShrink);
        release.timer.scheduleWithFixedDelay(
                release::check, INTERVAL.toSeconds(), INTERVAL.toSeconds(), TimeUnit.SECONDS);
        return release;
    }

    /** The usual reserve of free heap makes collections rare under load. This collection keeps almost none. */
    private static void collectAndShrink() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String min = jvm.getVMOption(MIN_FREE).getValue();
        String max = jvm.getVMOption(MAX_FREE).getValue();
        // The JVM requires that the minimum never exceeds the maximum.
        jvm.setVMOption(MIN_FREE, "0");
        jvm.setVMOption(MAX_FREE, "10");
        try {
            System.gc();
        } finally {
            jvm.setVMOption(MAX_FREE, max);
            jvm.setVMOption(MIN_FREE, min);
        }
    }

    /** Called once per interval. */
    void check() {
        if (processorNanos.getAsLong() - lastProcessorNanos > BUSY.toNanos()
                || tableBytes.getAsLong() > MAX_TABLE_BYTES) {
            isDue = true;
            idleIntervals = 0;
        } else if (isDue && ++idleIntervals >= IDLE_INTERVALS) {
            isDue = false;
            collection.run();
        }
        // Read again, so that the collection does not make the next interval busy.
        lastProcessorNanos = processorNanos.getAsLong();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
