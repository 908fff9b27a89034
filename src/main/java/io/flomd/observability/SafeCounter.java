package io.flomd.observability;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counter or timer that never throws, so that a failing meter cannot harm clients. After its first failure, which is
 * logged and counted, the meter is no longer updated.
 */
public final class SafeCounter {
    private static final Logger LOG = LoggerFactory.getLogger(SafeCounter.class);

    private final Meter meter;
    private final LongConsumer update;
    private final Counter failures;
    private volatile boolean failed;

    SafeCounter(Meter meter, LongConsumer update, Counter failures) {
        this.meter = meter;
        this.update = update;
        this.failures = failures;
    }

    public void increment() {
        add(1);
    }

    /** Adds to the counter; for a timer, adds a duration in nanoseconds. */
    void add(long amount) {
        if (failed) {
            return;
        }
        try {
            update.accept(amount);
        } catch (RuntimeException e) {
            failed = true;
            LOG.error("meter {} failed and is no longer updated", meter.getId(), e);
            failures.increment();
        }
    }
}
