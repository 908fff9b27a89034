package io.flomd.cron;

import java.util.Collections;
import java.util.StringTokenizer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The methods of Spring's {@code Assert} and {@code StringUtils} that its cron classes call. In the client jar, this
 * class takes the place of those two, which would bring along 65 others and reflection.
 */
public final class SpringUtilities {
    private SpringUtilities() {}

    public static void isTrue(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    public static void notNull(@Nullable Object value, String message) {
        isTrue(value != null, message);
    }

    public static void hasLength(@Nullable String text, String message) {
        isTrue(text != null && !text.isEmpty(), message);
    }

    public static void notEmpty(Object @Nullable [] values, String message) {
        isTrue(values != null && values.length > 0, message);
    }

    public static String replace(String text, String old, String replacement) {
        return text.replace(old, replacement);
    }

    public static String[] delimitedListToStringArray(String text, String delimiter) {
        return text.isEmpty() ? new String[0] : text.split(Pattern.quote(delimiter), -1);
    }

    public static String[] tokenizeToStringArray(String text, String delimiters) {
        return Collections.list(new StringTokenizer(text, delimiters)).toArray(new String[0]);
    }
}
