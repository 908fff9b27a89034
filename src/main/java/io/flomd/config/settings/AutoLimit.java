package io.flomd.config.settings;

import jakarta.validation.valueextraction.ExtractedValue;
import jakarta.validation.valueextraction.UnwrapByDefault;
import jakarta.validation.valueextraction.ValueExtractor;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A limit that is configured either as a number or as {@code auto}. Most automatic values are derived from the heap
 * size by {@link EffectiveLimits}.
 *
 * @param number the configured number, or null for {@code auto}
 */
public record AutoLimit(@Nullable Long number) {
    private static final String AUTO = "auto";

    /** Parses {@code auto} or a number. Spring calls the {@code valueOf} methods when it binds a setting. */
    public static AutoLimit valueOf(String text) {
        String word = text.trim();
        return new AutoLimit(word.toLowerCase(Locale.ROOT).equals(AUTO) ? null : (Long) Long.parseLong(word));
    }

    /** Converts a value that YAML has already parsed as a number. */
    public static AutoLimit valueOf(Integer number) {
        return new AutoLimit((long) number);
    }

    public static AutoLimit valueOf(Long number) {
        return new AutoLimit(number);
    }

    public boolean isAuto() {
        return number == null;
    }

    public long orElse(long automaticValue) {
        return number == null ? automaticValue : number;
    }

    @Override
    public String toString() {
        return number == null ? AUTO : number.toString();
    }

    /** Lets Bean Validation apply constraints such as {@code @Range} to the number inside the limit. */
    @UnwrapByDefault
    public static final class Extractor implements ValueExtractor<@ExtractedValue(type = Long.class) AutoLimit> {
        @Override
        public void extractValues(AutoLimit limit, ValueReceiver receiver) {
            receiver.value(null, limit.number);
        }
    }
}
