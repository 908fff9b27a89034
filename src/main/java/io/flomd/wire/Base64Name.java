package io.flomd.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * Decodes resource names from base64 as leniently as the original FLoM does. It skips characters that are not base64,
 * and accepts missing padding and several padded strings in a row.
 */
final class Base64Name {
    private static final int SKIPPED = -1;
    private static final byte[] VALUES = values();

    private Base64Name() {}

    /** Returns the bytes of the name, each as one character. */
    static String decode(byte[] text, int from, int to) {
        byte[] name = new byte[maxBytes(text, from, to)];
        int length = 0;
        int group = 0;
        int characters = 0;
        int padding = 0;
        for (int i = from; i < to; i++) {
            byte c = text[i];
            int value = c < 0 ? SKIPPED : VALUES[c];
            if (value == SKIPPED) {
                continue;
            }
            // Padding shortens a group of four characters only if it is in the last two positions.
            padding = c == '=' ? padding + 1 : 0;
            group = (group << 6) | value;
            if (++characters == 4) {
                length = append(name, length, group, 3 - Math.min(padding, 2));
                characters = 0;
                group = 0;
                padding = 0;
            }
        }
        int unpadded = Math.max(0, characters - padding);
        if (unpadded > 1) {
            length = append(name, length, group << (6 * (4 - characters)), unpadded - 1);
        }
        return new String(name, 0, length, StandardCharsets.ISO_8859_1);
    }

    /**
     * Returns an upper bound for the number of decoded bytes. The bound is exact if padding occurs only at the end of
     * the text.
     */
    private static int maxBytes(byte[] text, int from, int to) {
        int end = to;
        while (end > from && to - end < 2 && text[end - 1] == '=') {
            end--;
        }
        return (end - from) * 3 / 4;
    }

    private static int append(byte[] name, int length, int group, int count) {
        int end = length;
        name[end++] = (byte) (group >> 16);
        if (count > 1) {
            name[end++] = (byte) (group >> 8);
        }
        if (count > 2) {
            name[end++] = (byte) group;
        }
        return end;
    }

    static String decode(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return decode(bytes, 0, bytes.length);
    }

    /** @param name one character for each byte */
    static String encode(String name) {
        return Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static byte[] values() {
        byte[] values = new byte[128];
        Arrays.fill(values, (byte) SKIPPED);
        String alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
        for (int i = 0; i < alphabet.length(); i++) {
            values[alphabet.charAt(i)] = (byte) i;
        }
        values['='] = 0;
        return values;
    }
}
