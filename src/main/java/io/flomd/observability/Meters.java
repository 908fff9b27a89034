package io.flomd.observability;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * Registers the meters that {@link LockMeters} describes, and counts how often each configured limit refuses something.
 * Thread-safe.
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

    /**
     * Registers a counter. The tag values must be in the order in which {@link LockMeters} declares the meter's tags.
     */
    public SafeCounter counter(LockMeters meter, String... tagValues) {
        Counter counter = plainCounter(meter, tagValues);
        return new SafeCounter(counter, amount -> counter.increment((double) amount), failures);
    }

    /** Registers a counter whose value the source maintains. The registry refers to the source only weakly. */
    <T> void counter(LockMeters meter, T source, ToDoubleFunction<T> count) {
        FunctionCounter.builder(meter.getName(), source, count)
                .description(meter.description())
                .register(registry);
    }

    private Counter plainCounter(LockMeters meter, String... tagValues) {
        return Counter.builder(meter.getName())
                .description(meter.description())
                .tags(meter.tagged(tagValues))
                .register(registry);
    }

    /**
     * Registers the counter for a limit. The limit's name is the last part of its configuration key. The counter is
     * registered in advance with the value 0, so that monitoring sees the first refusal as an increase.
     */
    public void registerLimit(String limit) {
        limits.computeIfAbsent(limit, name -> counter(LockMeters.LIMITS, name));
    }

    /** Registers the counter of a limit, and a gauge with the limit's value. */
    public void registerLimit(String limit, long allowed) {
        registerLimit(limit);
        gauge(LockMeters.LIMITS_ALLOWED, () -> allowed, limit);
    }

    /** Counts that the given limit was reached. The limit must have been registered. */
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

    /** Registers a gauge, and returns the number that the gauge reports. The caller updates that number. */
    public AtomicLong gauge(LockMeters meter, String... tagValues) {
        AtomicLong number = new AtomicLong();
        gauge(meter, number::get, tagValues);
        return number;
    }

    /** Returns a gauge whose series come and go. */
    MultiGauge multiGauge(LockMeters meter) {
        return MultiGauge.builder(meter.getName())
                .description(meter.description())
                .baseUnit(meter.getBaseUnit())
                .register(registry);
    }
}
