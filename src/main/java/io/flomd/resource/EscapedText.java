package io.flomd.resource;

/**
 * Former location of an internal class, kept for programs that were compiled against an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated moved to {@link io.flomd.text.EscapedText}
 */
@Deprecated
public final class EscapedText {
    /** Precedes the message in a JSON problem document. */
    private static final String DETAIL = "\"detail\":\"";

    private EscapedText() {}

    public static String of(String text) {
        return io.flomd.text.EscapedText.of(text);
    }

    public static String plain(String text) {
        return io.flomd.text.EscapedText.plain(text);
    }

    public static boolean isPlain(String text) {
        return io.flomd.text.EscapedText.isPlain(text);
    }

    public static boolean needsEscape(int c) {
        return io.flomd.text.EscapedText.needsEscape(c);
    }

    public static boolean isShapeless(int c) {
        return io.flomd.text.EscapedText.isUnprintable(c);
    }

    /** Returns the message in the body of an HTTP error response, or an empty string if the body is an HTML page. */
    public static String ofProblem(String body) {
        int begin = body.indexOf(DETAIL) + DETAIL.length();
        if (begin < DETAIL.length()) {
            return body.strip().startsWith("<") ? "" : of(body.strip());
        }
        StringBuilder detail = new StringBuilder();
        for (int i = begin; i < body.length() && body.charAt(i) != '"'; i++) {
            i += body.charAt(i) == '\\' && i + 1 < body.length() ? 1 : 0;
            detail.append(body.charAt(i));
        }
        return of(detail.toString());
    }
}
