package io.flomd.admin.api;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/**
 * Caches one overview of the table for all callers. The first call scans the whole table; later ones usually scan only
 * what has changed.
 *
 * <p>A caller waits for at most {@link #MAX_WAIT} and gets what is known by then. The scan continues in the background,
 * in slices between other responses. Slow scans take at most a tenth of the worker's time, unless an overview would get
 * older than {@link #MAX_AGE}. To be used on the worker's thread only.
 */
final class OverviewCache<T> {
    static final Duration MAX_WAIT = Duration.ofMillis(40);
    /** Maximum time for which a scan delays other callers. Faster scans are repeated for each call. */
    private static final Duration SLICE = Duration.ofMillis(5);
    /** An overview stays valid for this multiple of the time that its scan took. */
    private static final int PAUSE_FACTOR = 9;
    /** Maximum age of an overview, so that users do not search for locks that are gone. */
    static final Duration MAX_AGE = Duration.ofSeconds(5);
    /** Minimum time between two scans of the whole table, which find changes that were not reported. */
    private static final Duration FULL_SCAN_PERIOD = Duration.ofMinutes(1);
    /** Minimum time between two scans of the whole table, as a multiple of the duration of the last one. */
    private static final int FULL_SCAN_PAUSE_FACTOR = 99;
    /** Time after which an unused overview is released, because it may be large. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<Overview<T>> source;
    private final Scheduler worker;
    private final LongSupplier nanoTime;
    private @Nullable Overview<T> latest;
    /** Whether callers can wait for a scan of the whole table, judging by the last one. */
    private boolean isSmall = true;

    private long freshUntilNanos;
    private long nextFullScanNanos;
    private long lastUseNanos;

    /** Overview whose scan is not complete. */
    private @Nullable Overview<T> next;
    /** Whether the current scan covers the whole table. */
    private boolean isFullScan;

    private long scanNanos;

    private @Nullable Disposable eviction;

    /** Uses a source that begins a scan of the whole table, and a worker with one thread. */
    OverviewCache(Supplier<Overview<T>> source, Scheduler worker, LongSupplier nanoTime) {
        this.source = source;
        this.worker = worker;
        this.nanoTime = nanoTime;
    }

    /** Returns the latest overview, which is incomplete only if there is no complete one yet. */
    Overview<T> get() {
        long now = nanoTime.getAsLong();
        lastUseNanos = now;
        Overview<T> known = latest;
        if (known != null && now - freshUntilNanos < 0) {
            return known;
        }
        Overview<T> current = next;
        if (current == null) {
            Overview<T> changes = known == null || now - nextFullScanNanos >= 0 ? null : known.changes();
            isFullScan = changes == null;
            current = changes == null ? source.get() : changes;
            next = current;
            scanNanos = 0;
            proceed(current, isFullScan && !isSmall ? SLICE : MAX_WAIT);
        }
        Overview<T> found = latest;
        return found == null ? current : found;
    }

    /** Scans for at most this time, then continues in the background. */
    private void proceed(Overview<T> current, Duration max) {
        long begin = nanoTime.getAsLong();
        long spent = 0;
        try {
            while (!current.isComplete() && spent < max.toNanos()) {
                current.scanNextPage();
                spent = nanoTime.getAsLong() - begin;
            }
        } catch (RuntimeException | Error e) {
            // Half of a change may have been applied, so the next call scans the whole table.
            next = null;
            latest = null;
            throw e;
        }
        scanNanos += spent;
        if (!current.isComplete()) {
            worker.schedule(() -> proceed(current, SLICE));
            return;
        }
        latest = current;
        next = null;
        long end = nanoTime.getAsLong();
        freshUntilNanos =
                end + (scanNanos > SLICE.toNanos() ? Math.min(scanNanos * PAUSE_FACTOR, MAX_AGE.toNanos()) : 0);
        if (isFullScan) {
            isSmall = scanNanos < MAX_WAIT.toNanos();
            nextFullScanNanos = end + Math.max(FULL_SCAN_PERIOD.toNanos(), scanNanos * FULL_SCAN_PAUSE_FACTOR);
        }
        if (eviction == null) {
            scheduleEviction();
        }
    }

    private void scheduleEviction() {
        eviction = worker.schedule(this::evictIfUnused, IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void evictIfUnused() {
        if (nanoTime.getAsLong() - lastUseNanos >= IDLE_TIMEOUT.toNanos()) {
            latest = null;
            isSmall = true;
            eviction = null;
        } else {
            scheduleEviction();
        }
    }

    /**
     * All resources or all sessions of the table, collected by an incremental scan. Other clients are served between
     * its steps. Not thread-safe.
     */
    interface Overview<T> {
        /** {@link io.flomd.table.ViewQuery#limit() Limit} of a page; lock requests may wait while a page is read. */
        int PAGE = 25;

        /** Returns the start of the scan, in microseconds since the epoch. */
        long atMicros();

        /** Returns the rows found so far, by name or id. Later steps change the collection. */
        Collection<T> rows();

        boolean isComplete();

        /** Reads the next page. The scan must not be complete. */
        void scanNextPage();

        /**
         * Begins a scan of the rows that changed since this scan began. The new scan updates the rows of this overview.
         * To be called at most once, when this scan is complete.
         *
         * @return the new scan, or null if the changes are unknown
         */
        default @Nullable Overview<T> changes() {
            return null;
        }
    }
}
