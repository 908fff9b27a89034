package io.flomd.peers;

import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** A measurement, which forms one row of the result table. */
enum Measure {
    ALONE_MEDIAN(Shape.ALONE, "`lock()`, median", Unit.MICROSECONDS, Figures::median),
    ALONE_P99(Shape.ALONE, "`lock()`, p99", Unit.MICROSECONDS, Figures::p99),
    ALONE_RATE(Shape.ALONE, "locks/s", Unit.PER_SECOND, Figures::perSecond),
    OWN_NAMES_P99(Shape.OWN_NAMES, "`lock()` and `unlock()`, p99", Unit.MICROSECONDS, Figures::p99),
    OWN_NAMES_RATE(Shape.OWN_NAMES, "locks/s", Unit.PER_SECOND, Figures::perSecond),
    ONE_NAME_P99(Shape.ONE_NAME, "`lock()`, p99", Unit.MICROSECONDS, Figures::p99),
    ONE_NAME_RATE(Shape.ONE_NAME, "locks/s", Unit.PER_SECOND, Figures::perSecond),
    ONE_NAME_SHARE(Shape.ONE_NAME, "fewest locks of a thread / most", Unit.RATIO, Figures::share),
    TWO_PROCESSES_P99(Shape.TWO_PROCESSES, "`lock()`, p99", Unit.MICROSECONDS, Figures::p99),
    TWO_PROCESSES_RATE(Shape.TWO_PROCESSES, "locks/s", Unit.PER_SECOND, Figures::perSecond),
    KILLED_HOLDER("killed holder: until the next client has the lock");

    private enum Unit {
        MICROSECONDS,
        PER_SECOND,
        RATIO
    }

    final String title;
    private final Unit unit;
    private final Shape shape;
    private final ToDoubleFunction<Figures> figure;

    Measure(Shape shape, String what, Unit unit, ToDoubleFunction<Figures> figure) {
        this.title = shape.title + ": " + what;
        this.unit = unit;
        this.shape = shape;
        this.figure = figure;
    }

    /** Creates a row for a duration that is not measured by a workload. */
    Measure(String title) {
        this.title = title;
        this.unit = Unit.MICROSECONDS;
        this.shape = null;
        this.figure = null;
    }

    /** Returns whether this row is measured by the given workload. */
    boolean isOf(Shape measured) {
        return shape == measured;
    }

    double in(Figures figures) {
        return figure.applyAsDouble(figures);
    }

    /**
     * Returns whether the first value is better than the second. Values that are formatted identically count as equal.
     */
    boolean isBetter(double one, double other) {
        return !text(one).equals(text(other)) && (unit == Unit.MICROSECONDS ? one < other : one > other);
    }

    String text(double value) {
        return switch (unit) {
            case MICROSECONDS -> duration(value);
            case PER_SECOND -> String.format(Locale.ROOT, "%,.0f", value);
            case RATIO -> String.format(Locale.ROOT, "%.2f", value);
        };
    }

    private static String duration(double micros) {
        if (micros < 1e3) {
            return String.format(Locale.ROOT, "%.0f µs", micros);
        }
        return micros < 1e6
                ? String.format(Locale.ROOT, "%.1f ms", micros / 1e3)
                : String.format(Locale.ROOT, "%.1f s", micros / 1e6);
    }
}
