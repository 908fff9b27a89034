package io.flomd.observability;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Registers the meters that {@link LockMeters} describes, and counts refusals by each configured limit. Thread-safe.
 */
public final class Meters {
    /** Histogram buckets, ranging from a loopback round trip (1 ms) to one hour. */
    private static final Duration[] BUCKETS = LongStream.of(
                    1, 10, 100, 500, 1_000, 5_000, 30_000, 120_000, 600_000, 3_600_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final Counter failures;
    private final Map<String, SafeCounter> limits = new ConcurrentHashMap<>();

    public Meters(MeterRegistry registry) {
        this.registry = registry;
        this.failures = plainCounter(LockMeters.METERS_FAILED);
    }

    /** Registers a counter with the values of its tags, in the order of {@link LockMeters}. */
    public SafeCounter counter(LockMeters meter, String... tagValues) {
        Counter counter = plainCounter(meter, tagValues);
        return new SafeCounter(counter, amount -> counter.increment((double) amount), failures);
    }

    private Counter plainCounter(LockMeters meter, String... tagValues) {
        return Counter.builder(meter.getName())
                .description(meter.description())
                .tags(meter.tagged(tagValues))
                .register(registry);
    }

    /**
     * Registers the counter of a limit, which is named by the last part of its configuration key. The counter starts at
     * 0, so that the first refusal is visible in its rate.
     */
    public void registerLimit(String limit) {
        limits.computeIfAbsent(limit, name -> counter(LockMeters.LIMITS, name));
    }

    /** Registers the counter of a limit, and a gauge with the limit's value. */
    public void registerLimit(String limit, long allowed) {
        registerLimit(limit);
        gauge(LockMeters.LIMITS_ALLOWED, () -> allowed, limit);
    }

    /** Counts a refusal by a registered limit. */
    public void limitReached(String limit) {
        Objects.requireNonNull(limits.get(limit), limit).increment();
    }

    /** Returns a timer that takes nanoseconds. */
    SafeCounter timer(LockMeters meter, String... tagValues) {
        Timer timer = Timer.builder(meter.getName())
                .description(meter.description())
                .tags(meter.tagged(tagValues))
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        return new SafeCounter(timer, nanos -> timer.record(nanos, TimeUnit.NANOSECONDS), failures);
    }

    /** Registers a gauge that calls the supplier when it is read. */
    public void gauge(LockMeters meter, Supplier<Number> value, String... tagValues) {
        Gauge.builder(meter.getName(), value)
                .description(meter.description())
                .baseUnit(meter.getBaseUnit())
                .tags(meter.tagged(tagValues))
                .register(registry);
    }

    /** Registers a gauge for a number that the caller changes. */
    public AtomicLong gauge(LockMeters meter, String... tagValues) {
        AtomicLong number = new AtomicLong();
        gauge(meter, number::get, tagValues);
        return number;
    }
}
