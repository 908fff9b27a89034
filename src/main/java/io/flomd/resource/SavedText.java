package io.flomd.resource;

import io.flomd.text.TextFileDecoder;

/**
 * Former name of an internal class, for programs that were compiled with an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated renamed to {@link TextFileDecoder}
 */
@Deprecated
public final class SavedText {
    public static final char DAMAGED = TextFileDecoder.DAMAGED;

    private SavedText() {}

    public static String of(byte[] bytes) {
        return TextFileDecoder.of(bytes);
    }

    public static boolean isQuoted(String text) {
        return TextFileDecoder.isQuoted(text);
    }
}
