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
            return "the name is empty: specify a lock name, as in -r /backup";
        }
        String shown = "'" + EscapedText.of(text) + "'";
        if (text.startsWith("/")) {
            return shown + " is not a path: " + mistakeInPath(text);
        }
        if (TextFileDecoder.isQuoted(text)) {
            return shown + " is enclosed in quotes, which would become part of the name: remove them";
        }
        if (!text.strip().equals(text)) {
            return shown + " begins or ends with whitespace: write '" + EscapedText.of(text.strip()) + "'";
        }
        String form = intendedForm(text);
        return form == null ? null : shown + " is not " + form + "; " + oneLock(text);
    }

    private static String mistakeInPath(String text) {
        if (text.indexOf('\\') >= 0 || text.indexOf('\n') >= 0 || text.indexOf('\0') >= 0) {
            return "it must not contain a backslash, a line break or a NUL byte";
        }
        String path = text.replaceAll("//+", "/");
        String shorter = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        return "each slash must be followed by a name: write '"
                + (shorter.isEmpty() ? "/backup" : EscapedText.of(shorter)) + "'";
    }

    /**
     * Describes the kind of name that the user probably meant to write. Returns null if the text does not resemble any
     * kind.
     */
    private static @Nullable String intendedForm(String text) {
        if (text.startsWith("_t_") || text.startsWith("_T_")) {
            return "a timestamp, which needs a format (letters, digits, %, #, . and :) and a maximum number of holders, as in _t_%H:%M[1]";
        }
        if (text.startsWith("_s_") || text.startsWith("_S_")) {
            return "a sequence, which needs a name (a letter, then letters or digits) and a maximum number of holders, as in _s_invoice[1]";
        }
        if ((text.indexOf('[') >= 0 || text.indexOf(']') >= 0) && semaphore(text) == null) {
            return "a semaphore, which needs a name and a number of units in brackets, as in licences[5]";
        }
        return null;
    }

    private static String oneLock(String text) {
        return "for a lock with this name, use '"
                + EscapedText.of(TextName.of(text).text()) + "'";
    }
}
