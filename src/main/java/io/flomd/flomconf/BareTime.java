package io.flomd.flomconf;

import org.jspecify.annotations.Nullable;

/** Recognizes a time without a unit that is too short to be meant as milliseconds. */
public final class BareTime {
    private static final int MIN_MILLIS = 1000;

    private BareTime() {}

    /** Returns what to write instead of this number, or null if it may be read as milliseconds. */
    public static @Nullable String remedy(long number) {
        return number < 1 || number >= MIN_MILLIS
                ? null
                : "a time with a unit, such as " + number + "s or " + number
                        + "ms, because a bare number means milliseconds";
    }
}
