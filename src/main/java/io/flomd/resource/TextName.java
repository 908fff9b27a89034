package io.flomd.resource;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * Converts any text to the name of a single lock. Simple names and paths are used as they are; any other text becomes a
 * path with one level.
 *
 * <p>Two different texts can map to the same name only if one of them begins with a slash. This mapping must never
 * change, because programs built with different releases must arrive at the same lock.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class TextName {
    /**
     * Maximum length of a converted name. Up to this length, every request of this client fits into the buffer of the
     * original FLoM server.
     */
    public static final int MAX_BYTES = 200;

    private static final String FORBIDDEN = "%/\\";
    /**
     * Separates the truncated text from its hash. This marker cannot occur elsewhere in a name, because a percent sign
     * in the text is escaped as {@code %25}.
     */
    private static final String CUT = "%~";

    private static final int HASH_CHARACTERS = 64;
    private static final int MAX_BEGINNING = MAX_BYTES - CUT.length() - HASH_CHARACTERS;
    private static final HexFormat HEX = HexFormat.of();
    private static final HexFormat UPPER_HEX = HEX.withUpperCase();

    private TextName() {}

    /**
     * Returns the name of the lock for this text.
     *
     * @throws IllegalArgumentException if the text is empty
     */
    public static ResourceName of(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("the name of a lock must not be empty");
        }
        ResourceName asItIs = ResourceName.ofBytes(text.getBytes(StandardCharsets.UTF_8));
        return asItIs != null && isOneLock(asItIs.type()) && asItIs.text().equals(text) ? asItIs : path("/", text);
    }

    /**
     * Returns the path with these levels. Each level may be any text, and may even contain slashes.
     *
     * @throws IllegalArgumentException if a level is empty, or if the levels before the last are too long
     */
    public static ResourceName path(List<String> levels) {
        StringBuilder begin = new StringBuilder("/");
        for (String level : levels.subList(0, levels.size() - 1)) {
            append(begin, notEmpty(level, levels));
            begin.append('/');
        }
        if (begin.length() > MAX_BEGINNING) {
            throw new IllegalArgumentException("the parent path '" + begin + "' has " + begin.length()
                    + " bytes, but the limit is " + MAX_BEGINNING);
        }
        return path(begin.toString(), notEmpty(levels.get(levels.size() - 1), levels));
    }

    private static String notEmpty(String level, List<String> levels) {
        if (level.isEmpty()) {
            throw new IllegalArgumentException("the path of " + levels + " must not have an empty level");
        }
        return level;
    }

    private static boolean isOneLock(ResourceType type) {
        return type == ResourceType.SIMPLE || type == ResourceType.HIERARCHICAL;
    }

    /**
     * Makes a path, one character per byte. If it is too long, its end is replaced by a hash.
     *
     * @param begin the path before the last level
     */
    private static ResourceName path(String begin, String text) {
        StringBuilder path = new StringBuilder(begin.length() + text.length() + 16).append(begin);
        int beginning = begin.length();
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            append(path, text.codePointAt(i));
            if (path.length() <= MAX_BEGINNING) {
                beginning = path.length();
            }
        }
        return ResourceName.ofPath(
                path.length() <= MAX_BYTES
                        ? path.toString()
                        : path.substring(0, beginning) + CUT + hash(path.substring(1)));
    }

    private static void append(StringBuilder path, String text) {
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            append(path, text.codePointAt(i));
        }
    }

    private static void append(StringBuilder path, int c) {
        boolean isHalfOfAPair = c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
        String bytes = isHalfOfAPair ? threeBytes(c) : ResourceName.bytesOf(Character.toString(c));
        if (!isHalfOfAPair && !Character.isISOControl(c) && FORBIDDEN.indexOf(c) < 0) {
            path.append(bytes);
            return;
        }
        for (int i = 0; i < bytes.length(); i++) {
            path.append('%').append(UPPER_HEX.toHexDigits((byte) bytes.charAt(i)));
        }
    }

    /**
     * Encodes an unpaired surrogate as three bytes, following the UTF-8 scheme. The JDK's encoder would replace it with
     * a question mark.
     */
    private static String threeBytes(int c) {
        char first = (char) (0xE0 | (c >> 12));
        char second = (char) (0x80 | ((c >> 6) & 0x3F));
        char third = (char) (0x80 | (c & 0x3F));
        return new String(new char[] {first, second, third});
    }

    /** Escapes the text as a path level, and returns the SHA-256 hash of the result in hexadecimal. */
    static String hashOf(String text) {
        StringBuilder level = new StringBuilder();
        append(level, text);
        return hash(level.toString());
    }

    private static String hash(String level) {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            return HEX.formatHex(sha256.digest(level.getBytes(StandardCharsets.ISO_8859_1)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
