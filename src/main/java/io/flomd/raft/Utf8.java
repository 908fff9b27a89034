package io.flomd.raft;

import java.nio.charset.StandardCharsets;

/** Converts text to and from UTF-8. */
public final class Utf8 {
    private Utf8() {}

    public static byte[] encode(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String decode(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
