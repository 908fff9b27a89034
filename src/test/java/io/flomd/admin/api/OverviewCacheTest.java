package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.admin.api.OverviewCache.Overview;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Tests the cache with a manual clock and fake table scans. Each step of a scan reads one row and takes a configurable
 * time.
 */
class OverviewCacheTest implements Scheduler {
    private long nowNanos;
    private long stepNanos = 1_000;
    private int size = 10;
    private int wholes;
    private int changes;
    private boolean areChangesKnown = true;
    private @Nullable Throwable failure;
    private final Queue<Runnable> soon = new ArrayDeque<>();
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final OverviewCache<Integer> overview = new OverviewCache<>(this::whole, this, () -> nowNanos);

    /** A fake scan that reads a given number of rows. */
    private final class Steps implements Overview<Integer> {
        private final List<Integer> rows = new ArrayList<>();
        private final int all;

        Steps(int all) {
            this.all = all;
        }

        @Override
        public boolean isComplete() {
            return rows.size() == all;
        }

        @Override
        public void scanNextPage() {
            if (failure instanceof Error error) {
                throw error;
            } else if (failure instanceof RuntimeException exception) {
                throw exception;
            }
            nowNanos += stepNanos;
            rows.add(rows.size());
        }

        @Override
        public long atMicros() {
            return 0;
        }

        @Override
        public List<Integer> rows() {
            return rows;
        }

        @Override
        public @Nullable Overview<Integer> changes() {
            changes++;
            return areChangesKnown ? new Steps(1) : null;
        }
    }

    private Overview<Integer> whole() {
        wholes++;
        return new Steps(size);
    }

    @Override
    public Disposable schedule(Runnable task) {
        soon.add(task);
        return Disposables.single();
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        later.add(task);
        return Disposables.single();
    }

    @Override
    public Worker createWorker() {
        throw new UnsupportedOperationException("this test needs none");
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
    }

    private void runSoon() {
        for (Runnable next = soon.poll(); next != null; next = soon.poll()) {
            next.run();
        }
    }

    @Test
    void refreshesOverviewIncrementallyAfterFirstFullScan() {
        for (int i = 0; i < 5; i++) {
            assertThat(overview.get().isComplete()).isTrue();
        }
        assertThat(wholes).isEqualTo(1);
        assertThat(changes).isEqualTo(4);
        pass(Duration.ofMinutes(1));
        overview.get();
        assertThat(wholes).isEqualTo(2);
    }

    @Test
    void rescansWholeTableWhenListOfChangesIsUnavailable() {
        areChangesKnown = false;
        overview.get();
        overview.get();
        assertThat(wholes).isEqualTo(2);
    }

    @Test
    void returnsPartialOverviewWhileItIsStillBeingBuilt() {
        size = 1_000;
        stepNanos = 1_000_000;
        Overview<Integer> first = overview.get();
        assertThat(first.isComplete()).isFalse();
        assertThat(first.rows()).hasSize((int) OverviewCache.MAX_WAIT.toMillis());
        assertThat(overview.get().rows()).hasSameSizeAs(first.rows());
        runSoon();
        assertThat(overview.get().isComplete()).isTrue();
        assertThat(nowNanos).isEqualTo(size * stepNanos);
        // Because the scan was slow, the cache keeps its result for MAX_AGE before it looks for changes.
        pass(OverviewCache.MAX_AGE.minusNanos(1));
        overview.get();
        assertThat(changes).isZero();
        pass(Duration.ofNanos(1));
        overview.get();
        assertThat(changes).isEqualTo(1);
    }

    @Test
    void rescansWholeTableAfterRefreshFails() {
        overview.get();
        for (Throwable one : List.of(new IllegalStateException("a mistake"), new OutOfMemoryError("too large"))) {
            failure = one;
            assertThatThrownBy(overview::get).isSameAs(one);
            failure = null;
            wholes = 0;
            assertThat(overview.get().isComplete()).isTrue();
            assertThat(wholes).isEqualTo(1);
        }
    }

    @Test
    void evictsOverviewThatIsNoLongerUsed() {
        overview.get();
        pass(Duration.ofSeconds(9));
        later.remove().run();
        overview.get();
        assertThat(wholes).isEqualTo(1);
        pass(Duration.ofSeconds(10));
        later.remove().run();
        assertThat(later).isEmpty();
        overview.get();
        assertThat(wholes).isEqualTo(2);
    }
}
