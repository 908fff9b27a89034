package io.flomd.text;

import java.nio.charset.StandardCharsets;

/** Truncates text from clients to a maximum length. The result survives a round trip through UTF-8 unchanged. */
public final class BoundedText {
    public static final int MAX_LENGTH = 255;

    private BoundedText() {}

    /** Returns at most {@link #MAX_LENGTH} characters, with question marks instead of unpaired surrogates. */
    public static String of(String text) {
        return of(text, MAX_LENGTH);
    }

    public static String of(String text, int maxLength) {
        String cut = text.length() <= maxLength ? text : text.substring(0, maxLength);
        for (int i = 0; i < cut.length(); i++) {
            if (Character.isSurrogate(cut.charAt(i))) {
                return new String(cut.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
            }
        }
        return cut;
    }
}
