package io.flomd.resource;

import io.flomd.text.EscapedText;

/**
 * Former name of an internal class, for programs that were compiled with an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated renamed to {@link EscapedText}
 */
@Deprecated
public final class VisibleText {
    private VisibleText() {}

    public static String of(String text) {
        return EscapedText.of(text);
    }

    public static String plain(String text) {
        return EscapedText.plain(text);
    }

    public static boolean isPlain(String text) {
        return EscapedText.isPlain(text);
    }

    public static boolean needsEscape(int c) {
        return EscapedText.needsEscape(c);
    }

    public static boolean isShapeless(int c) {
        return EscapedText.isUnprintable(c);
    }
}
