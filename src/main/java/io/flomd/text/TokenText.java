package io.flomd.text;

import org.jspecify.annotations.Nullable;

/**
 * Explains why a text is not a bearer token, without quoting any part of it.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class TokenText {
    private TokenText() {}

    /** Removes byte order marks and the whitespace around a token. */
    public static String stripped(String text) {
        return text.replace("\uFEFF", "").strip();
    }

    /**
     * Returns what is wrong with a {@linkplain #stripped stripped} token and what is allowed, or null if it is valid.
     */
    public static @Nullable String problem(String token) {
        return token.matches("[!-~]+") ? null : fault(token) + "; expected only the token, in visible ASCII characters";
    }

    private static String fault(String token) {
        if (token.isEmpty()) {
            return "it is empty";
        } else if (token.contains("\0")) {
            return "it contains NUL characters (if its file is UTF-16, save it as UTF-8)";
        } else if (token.contains("\n") || token.contains("\r")) {
            return "it has several lines";
        } else if (token.contains(" ") || token.contains("\t")) {
            return "it has several words (a name belongs only in the server's clients file)";
        }
        // A shell drops the NUL characters of a UTF-16 file, but keeps its byte order mark.
        return "it contains a control character or a non-ASCII character (if its file is UTF-16, save it as UTF-8)";
    }
}
