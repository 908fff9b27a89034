package io.flomd.observability;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.TablePages;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.ViewQuery;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gauges for values that the table does not count: the oldest lock, the longest queue, and resources that the
 * configuration names. These values require a scan of the table. The scan reads one page at a time, so that it does not
 * delay lock clients. Reading a gauge returns the last result and starts the next scan.
 */
public final class TableScanGauges {
    /** Number of items that one page of the scan reads; see {@link ViewQuery#limit()}. */
    private static final int PAGE = 25;

    /** Gauges that are read within this time share a scan. */
    private static final Duration MIN_SCAN_INTERVAL = Duration.ofSeconds(1);
    /** Minimum pause between two scans, as a multiple of the duration of the last scan. */
    private static final int PAUSE_FACTOR = 9;

    private static final Logger LOG = LoggerFactory.getLogger(TableScanGauges.class);

    private final LockEngine engine;
    private final Executor worker;
    private final LongSupplier nanoTime;
    private final Map<ResourceName, Counts> named = new HashMap<>();
    private final AtomicBoolean scanning = new AtomicBoolean();
    private volatile long validUntilNanos;
    private volatile TableScan last = new TableScan();

    private record Counts(AtomicLong holders, AtomicLong waiters) {}

    /**
     * Registers the gauges. Each of the given resource names also gets a gauge for its holders and one for its waiters.
     * The {@code worker} executor must not run scans on the calling thread.
     */
    public TableScanGauges(
            Meters meters,
            LockEngine engine,
            EngineClock clock,
            Collection<ResourceName> names,
            Executor worker,
            LongSupplier nanoTime) {
        this.engine = engine;
        this.worker = worker;
        this.nanoTime = nanoTime;
        this.validUntilNanos = nanoTime.getAsLong();
        gauge(meters, LockMeters.LONGEST_QUEUE, () -> last.longestQueue);
        gauge(meters, LockMeters.LONGEST_BLOCKED_QUEUE, () -> last.longestBlockedQueue);
        gauge(meters, LockMeters.OLDEST_HOLDER, () -> LockTableGauges.secondsSince(last.oldestHoldMicros, clock));
        gauge(meters, LockMeters.OLDEST_WORK, () -> LockTableGauges.secondsSince(last.oldestWorkMicros, clock));
        gauge(meters, LockMeters.OLDEST_BLOCKED, () -> LockTableGauges.secondsSince(last.oldestBlockedMicros, clock));
        for (ResourceName name : names) {
            Counts counts = new Counts(new AtomicLong(), new AtomicLong());
            named.put(name, counts);
            gauge(meters, LockMeters.RESOURCE_HOLDERS, counts.holders::get, name.text());
            gauge(meters, LockMeters.RESOURCE_WAITERS, counts.waiters::get, name.text());
        }
    }

    private void gauge(Meters meters, LockMeters meter, Supplier<Number> value, String... tagValues) {
        meters.gauge(
                meter,
                () -> {
                    Number known = value.get();
                    scanIfDue();
                    return known;
                },
                tagValues);
    }

    /** Starts a scan, unless a scan is already running or the last result is still recent enough. */
    private void scanIfDue() {
        if (nanoTime.getAsLong() - validUntilNanos >= 0 && scanning.compareAndSet(false, true)) {
            try {
                worker.execute(this::runScan);
            } catch (RuntimeException | OutOfMemoryError e) {
                // The system may be out of threads right now. The next read of a gauge tries again.
                scanning.set(false);
                LOG.warn("the lock table scan could not start: {}", e.toString());
            }
        }
    }

    private void runScan() {
        long begin = nanoTime.getAsLong();
        try {
            scan();
        } catch (RuntimeException e) {
            LOG.error("the lock table scan failed; clients are still served", e);
        } finally {
            long end = nanoTime.getAsLong();
            validUntilNanos = end + Math.max(MIN_SCAN_INTERVAL.toNanos(), (end - begin) * PAUSE_FACTOR);
            scanning.set(false);
        }
    }

    private void scan() {
        TableScan scan = new TableScan();
        ViewQuery next = ViewQuery.all(PAGE);
        while (next != null) {
            ViewQuery query = next;
            next = query.next(engine.query(table -> {
                LockPage page = table.view(query);
                scan.add(page, table.jobs());
                return page;
            }));
        }
        last = scan;
        named.forEach(this::count);
    }

    /**
     * Counts the holders and waiters of one resource. If the resource is a path, the holders and waiters of all paths
     * below it are included.
     */
    private void count(ResourceName name, Counts counts) {
        long holders = 0;
        long waiters = 0;
        TablePages pages = new TablePages(engine, ViewQuery.ofName(name, PAGE));
        while (pages.hasNext()) {
            LockView view = pages.next().view();
            for (LockView.Resource resource : view.resources()) {
                holders += resource.holders().stream()
                        .filter(holder -> holder.name().isSameOrBelow(name))
                        .count();
                waiters += resource.waiters().stream()
                        .filter(waiter -> waiter.name().isSameOrBelow(name))
                        .count();
            }
            waiters += view.awaitingCreation().size();
        }
        counts.holders.set(holders);
        counts.waiters.set(waiters);
    }
}
