package io.flomd.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/**
 * Times with units: {@code 250ms}, {@code 1.5s}, {@code 10m}, {@code 2h}, {@code 1d}.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class TimeWithUnit {
    private enum Unit {
        DAY("d", 86_400_000),
        HOUR("h", 3_600_000),
        MINUTE("m", 60_000),
        SECOND("s", 1_000),
        MILLISECOND("ms", 1);

        private final String word;
        private final long millis;

        Unit(String word, long millis) {
            this.word = word;
            this.millis = millis;
        }
    }

    private TimeWithUnit() {}

    /**
     * Returns the time in milliseconds, or null if the text is not a time. The result is rounded up, so that a very
     * short time does not become 0, which often has a special meaning.
     */
    public static @Nullable BigDecimal millis(String word) {
        int end = 0;
        int dots = 0;
        while (end < word.length() && (isDigit(word.charAt(end)) || word.charAt(end) == '.')) {
            dots += word.charAt(end++) == '.' ? 1 : 0;
        }
        boolean isNumber = end > 0 && dots <= 1 && isDigit(word.charAt(0)) && isDigit(word.charAt(end - 1));
        for (Unit unit : Unit.values()) {
            if (isNumber && word.substring(end).equals(unit.word)) {
                return new BigDecimal(word.substring(0, end))
                        .multiply(BigDecimal.valueOf(unit.millis))
                        .setScale(0, RoundingMode.CEILING);
            }
        }
        return null;
    }

    /** Returns the time in the largest unit that needs no fraction: {@code 90s}, {@code 1d}. */
    public static String of(long millis) {
        for (Unit unit : Unit.values()) {
            if (millis != 0 && millis % unit.millis == 0) {
                return millis / unit.millis + unit.word;
            }
        }
        return "0";
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
