package io.flomd.resource;

import io.flomd.text.EscapedText;
import io.flomd.text.TextFileDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts user input to a resource name. Input that matches FLoM's grammar is used as it is. Other text names a
 * semaphore if it ends with a number in brackets, and otherwise a single lock. Input that looks like a mistyped FLoM
 * name is rejected.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class UserInputName {
    private UserInputName() {}

    /** Returns the resource for text that {@link #mistake} accepts. */
    public static ResourceName of(String text) {
        ResourceName name = ResourceName.ofBytes(text.getBytes(StandardCharsets.UTF_8));
        if (name != null) {
            return name;
        }
        ResourceName semaphore = semaphore(text);
        return semaphore == null ? TextName.of(text) : semaphore;
    }

    /**
     * Suggests what to type instead of a path such as {@code /teams/red[2]}, which looks like a semaphore but is a
     * single lock. Returns null for any other text.
     */
    public static @Nullable String semaphoreInsteadOf(String text) {
        if (!text.startsWith("/") || !text.endsWith("]")) {
            return null;
        }
        String input = text.substring(1);
        return mistake(input) == null && of(input).type() == ResourceType.NUMERIC ? input : null;
    }

    /**
     * If the text is a name without brackets that is directly followed by a number in brackets, returns that semaphore.
     * Otherwise returns null.
     */
    private static @Nullable ResourceName semaphore(String text) {
        int open = text.indexOf('[');
        boolean isWellFormed = open > 0
                && open == text.lastIndexOf('[')
                && text.indexOf(']') == text.length() - 1
                && !Character.isWhitespace(text.charAt(open - 1));
        return isWellFormed ? SemaphoreName.parse(text) : null;
    }

    /** Returns what is wrong with the text, and what to write instead; null if it is valid. */
    public static @Nullable String mistake(String text) {
        if (ResourceName.ofBytes(text.getBytes(StandardCharsets.UTF_8)) != null) {
            return null;
        }
        if (text.isBlank()) {
            return "the name is empty: write what is to run alone, as in -r /backup";
        }
        String shown = "'" + EscapedText.of(text) + "'";
        if (text.startsWith("/")) {
            return shown + " is not a path: " + mistakeInPath(text);
        }
        if (TextFileDecoder.isQuoted(text)) {
            return shown + " has quotes around it, which would be a part of the name: leave them out";
        }
        if (!text.strip().equals(text)) {
            return shown + " begins or ends with a blank: write '" + EscapedText.of(text.strip()) + "'";
        }
        String form = intendedForm(text);
        return form == null ? null : shown + " is not " + form + "; " + oneLock(text);
    }

    private static String mistakeInPath(String text) {
        if (text.indexOf('\\') >= 0 || text.indexOf('\n') >= 0 || text.indexOf('\0') >= 0) {
            return "it must not have a backslash, a line break or a zero byte";
        }
        String path = text.replaceAll("//+", "/");
        String shorter = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        return "each slash needs a name behind it: write '" + (shorter.isEmpty() ? "/backup" : EscapedText.of(shorter))
                + "'";
    }

    /**
     * Describes the kind of name that the user probably meant to write. Returns null if the text does not resemble any
     * kind.
     */
    private static @Nullable String intendedForm(String text) {
        if (text.startsWith("_t_") || text.startsWith("_T_")) {
            return "a timestamp, which has a format of letters, digits, %, #, . and :, and how many may hold it at once: _t_%H:%M[1]";
        }
        if (text.startsWith("_s_") || text.startsWith("_S_")) {
            return "a sequence, which has letters and digits, a letter first, and how many may hold it at once: _s_invoice[1]";
        }
        if ((text.indexOf('[') >= 0 || text.indexOf(']') >= 0) && semaphore(text) == null) {
            return "a resource with units, which has a name and their number in brackets: licences[5]";
        }
        return null;
    }

    private static String oneLock(String text) {
        return "one lock of this name is '" + EscapedText.of(TextName.of(text).text()) + "'";
    }
}
