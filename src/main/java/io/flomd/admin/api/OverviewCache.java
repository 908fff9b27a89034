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
 * Caches a summary of all resources or all sessions, which all API callers share. Scanning a large lock table takes too
 * long to do it for each request, so the first call scans the whole table, and later calls usually read only what has
 * changed.
 *
 * <p>A caller waits for at most {@link #MAX_WAIT}. If the scan is not finished by then, the caller gets the previous
 * overview or a partial one, and the scan continues in short slices between other requests. After a slow scan, the
 * result is reused for nine times the scan's duration, but for at most {@link #MAX_AGE}. Callers must therefore expect
 * data that is a few seconds old.
 *
 * <p>Not thread-safe: use it on the worker's thread only.
 */
final class OverviewCache<T> {
    static final Duration MAX_WAIT = Duration.ofMillis(40);
    /**
     * Duration of one slice of a background scan. If a whole scan takes less time than this, its result is not cached,
     * and every call scans again.
     */
    private static final Duration SLICE = Duration.ofMillis(5);
    /** A cached overview is reused for the duration of its scan multiplied by this factor. */
    private static final int PAUSE_FACTOR = 9;
    /** Maximum time for which an overview is reused, so that users do not see locks that are long gone. */
    static final Duration MAX_AGE = Duration.ofSeconds(5);
    /**
     * Minimum time between two scans of the whole table. Full scans are repeated in order to pick up changes that the
     * journal did not report.
     */
    private static final Duration FULL_SCAN_PERIOD = Duration.ofMinutes(1);
    /**
     * The time between two scans of the whole table is at least the duration of the last such scan multiplied by this
     * factor.
     */
    private static final int FULL_SCAN_PAUSE_FACTOR = 99;
    /** Time after which an unused overview is dropped from the cache, because an overview may use a lot of memory. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<Overview<T>> source;
    private final Scheduler worker;
    private final LongSupplier nanoTime;
    private @Nullable Overview<T> latest;
    /** Whether the last full scan was so fast that a caller can wait for the next full scan to finish. */
    private boolean isSmall = true;

    private long freshUntilNanos;
    private long nextFullScanNanos;
    private long lastUseNanos;

    /** The overview that is currently being scanned, or null. */
    private @Nullable Overview<T> next;
    /** Whether the current scan covers the whole table. */
    private boolean isFullScan;

    private long scanNanos;

    private @Nullable Disposable eviction;

    /** Creates a cache. {@code source} starts a full scan, and {@code worker} must have exactly one thread. */
    OverviewCache(Supplier<Overview<T>> source, Scheduler worker, LongSupplier nanoTime) {
        this.source = source;
        this.worker = worker;
        this.nanoTime = nanoTime;
    }

    /** Returns the latest complete overview. If there is none yet, returns the partial result of the running scan. */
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

    /**
     * Continues the scan for at most {@code max}. If the scan is still unfinished then, the rest runs in the
     * background.
     */
    private void proceed(Overview<T> current, Duration max) {
        long begin = nanoTime.getAsLong();
        long spent = 0;
        try {
            while (!current.isComplete() && spent < max.toNanos()) {
                current.scanNextPage();
                spent = nanoTime.getAsLong() - begin;
            }
        } catch (RuntimeException | Error e) {
            // The overview may be only partly updated, so discard it. The next call starts a full scan.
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
     * All resources or all sessions of the table, collected by an incremental scan. Lock clients are served between the
     * steps of the scan. Not thread-safe.
     */
    interface Overview<T> {
        /** Maximum number of items that one step reads. It is small because lock requests wait while a page is read. */
        int PAGE = 25;

        /** Returns the start of the scan, in microseconds since the epoch. */
        long atMicros();

        /** Returns the rows found so far, sorted by name or id. The collection changes as the scan continues. */
        Collection<T> rows();

        boolean isComplete();

        /** Reads the next page. The scan must not be complete. */
        void scanNextPage();

        /**
         * Starts a scan of the rows that have changed since this scan started. The new scan updates the rows of this
         * overview. Call it at most once, after this scan is complete.
         *
         * @return the new scan, or null if the changes are unknown
         */
        default @Nullable Overview<T> changes() {
            return null;
        }
    }
}
