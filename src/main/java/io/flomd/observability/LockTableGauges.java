package io.flomd.observability;

import io.flomd.engine.EngineClock;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.TableCounts;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gauges for the contents of the lock table. Gauges that are read together, as in a scrape, show the same snapshot. */
public final class LockTableGauges {
    /** Gauges that are read within this time share a snapshot. */
    private static final long SNAPSHOT_TTL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Supplier<TableCounts> table;
    private final LongSupplier nanoTime;
    private @Nullable TableCounts counts;
    private long countedNanos;

    public LockTableGauges(Meters meters, Supplier<TableCounts> table, EngineClock clock, LongSupplier nanoTime) {
        this.table = table;
        this.nanoTime = nanoTime;
        for (ResourceType type : ResourceType.values()) {
            meters.gauge(LockMeters.RESOURCES, () -> counts().resources(type), type.word());
            for (LockMode mode : LockMode.values()) {
                if (type.hasModes() || mode == LockMode.EX) {
                    meters.gauge(LockMeters.HOLDERS, () -> counts().holders(type, mode), type.word(), mode.name());
                    meters.gauge(LockMeters.WAITERS, () -> counts().waiters(type, mode), type.word(), mode.name());
                }
            }
        }
        meters.gauge(LockMeters.LEASES, () -> counts().leases());
        meters.gauge(LockMeters.TABLE_BYTES, () -> counts().bytes());
        meters.gauge(LockMeters.OLDEST_WAITER, () -> secondsSince(counts().oldestWaitMicros(), clock));
    }

    /**
     * Returns the age of a timestamp in seconds. Returns 0 if the timestamp is {@link Long#MAX_VALUE}, which stands for
     * "no timestamp".
     */
    static double secondsSince(long micros, EngineClock clock) {
        return micros == Long.MAX_VALUE ? 0 : Math.max(0, clock.nowMicros() - micros) / 1e6;
    }

    private synchronized TableCounts counts() {
        long nowNanos = nanoTime.getAsLong();
        TableCounts known = counts;
        if (known == null || nowNanos - countedNanos > SNAPSHOT_TTL_NANOS) {
            known = table.get();
            counts = known;
            countedNanos = nowNanos;
        }
        return known;
    }
}
