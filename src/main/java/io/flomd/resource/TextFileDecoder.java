package io.flomd.resource;

/**
 * Former location of an internal class, kept for programs that were compiled against an earlier release.
 *
 * <p><b>Internal:</b> applications should not use it.
 *
 * @deprecated moved to {@link io.flomd.text.TextFileDecoder}
 */
@Deprecated
public final class TextFileDecoder {
    public static final char DAMAGED = io.flomd.text.TextFileDecoder.DAMAGED;

    private TextFileDecoder() {}

    public static String of(byte[] bytes) {
        return io.flomd.text.TextFileDecoder.of(bytes);
    }

    public static boolean isQuoted(String text) {
        return io.flomd.text.TextFileDecoder.isQuoted(text);
    }
}
