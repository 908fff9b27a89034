package io.flomd.table.model;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/** Values of all {@link TableLimit}s. Immutable. */
@SuppressWarnings("EnumOrdinal") // the order of the limits never changes
public final class LockLimits {
    private static final TableLimit[] ALL = TableLimit.values();

    /** Limits of a table that is not configured yet. */
    public static final LockLimits INITIAL = initial();

    private final long[] numbers;

    private LockLimits(long[] numbers) {
        this.numbers = numbers;
    }

    private static LockLimits initial() {
        long[] numbers = new long[ALL.length];
        Arrays.setAll(numbers, index -> ALL[index].initial());
        return new LockLimits(numbers);
    }

    /**
     * Creates limits from values in the order of {@link TableLimit}; missing values are initial.
     *
     * @throws IllegalArgumentException if a value is out of range, or if there are more values than this release knows
     */
    public static LockLimits of(long... numbers) {
        if (numbers.length > ALL.length) {
            throw new IllegalArgumentException(
                    "the table has " + numbers.length + " limits, but this release supports " + ALL.length);
        }
        LockLimits limits = INITIAL;
        for (int i = 0; i < numbers.length; i++) {
            limits = limits.with(ALL[i], numbers[i]);
        }
        return limits;
    }

    /**
     * Returns the values in the order of {@link TableLimit}. Trailing limits that have their initial value are omitted,
     * so that older releases that do not know them can read the result.
     */
    public long[] toNumbers() {
        int count = ALL.length;
        while (count > 0 && numbers[count - 1] == ALL[count - 1].initial()) {
            count--;
        }
        return Arrays.copyOf(numbers, count);
    }

    public long get(TableLimit limit) {
        return numbers[limit.ordinal()];
    }

    /**
     * Returns a copy with this value.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    public LockLimits with(TableLimit limit, long number) {
        if (number < limit.min() || number > limit.max()) {
            throw new IllegalArgumentException(
                    limit.key() + " " + number + " must be between " + limit.min() + " and " + limit.max());
        }
        long[] changed = numbers.clone();
        changed[limit.ordinal()] = number;
        return new LockLimits(changed);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LockLimits limits && Arrays.equals(numbers, limits.numbers);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(numbers);
    }

    @Override
    public String toString() {
        Map<TableLimit, Long> shown = new EnumMap<>(TableLimit.class);
        for (TableLimit limit : ALL) {
            shown.put(limit, get(limit));
        }
        return "LockLimits" + shown;
    }
}
