package io.flomd.config.settings;

import java.util.Collection;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Keeps configured secrets out of the log. */
final class Secrets {
    private static final Pattern SECRET = Pattern.compile("(?i)token|password|secret");
    private static final String NOT_SHOWN = "(not shown)";

    private Secrets() {}

    static String shown(String key, @Nullable Object value) {
        return isSecret(key) ? NOT_SHOWN : String.valueOf(value);
    }

    /**
     * Returns the value of an unknown key as it should appear in an error message. The value is hidden if the key looks
     * like a secret, or if the key may be a misspelling of a secret setting.
     */
    static String shownOfUnknown(String key, Collection<String> allowed, @Nullable Object value) {
        boolean mayBeSecret = SECRET.matcher(key).find() || allowed.stream().anyMatch(Secrets::isSecret);
        return mayBeSecret ? NOT_SHOWN : String.valueOf(value);
    }

    static boolean isSecret(String key) {
        return SECRET.matcher(key).find() && !key.matches("(?i).*(file|tokens)");
    }
}
