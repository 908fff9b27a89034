package io.flomd.resource;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * Former location of an internal class, kept for programs that were compiled against an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated moved to {@link io.flomd.text.TimeWithUnit}
 */
@Deprecated
public final class TimeWithUnit {
    private TimeWithUnit() {}

    public static @Nullable BigDecimal millis(String word) {
        return io.flomd.text.TimeWithUnit.millis(word);
    }

    public static String of(long millis) {
        return io.flomd.text.TimeWithUnit.of(millis);
    }
}
