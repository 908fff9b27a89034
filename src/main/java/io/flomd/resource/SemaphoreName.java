package io.flomd.resource;

import org.jspecify.annotations.Nullable;

/**
 * Converts any text to the name of a semaphore, which FLoM calls a numeric resource. FLoM allows only letters and
 * digits in such a name, so other characters are dropped and a hash of the text is appended. Every server accepts such
 * a name.
 *
 * <p>This mapping must never change, because programs built with different releases must arrive at the same semaphore.
 */
final class SemaphoreName {
    private static final int MAX_READABLE_CHARACTERS = 64;
    private static final int HASH_CHARACTERS = 16;

    private SemaphoreName() {}

    /** Implements {@link ResourceName#ofSemaphore}. */
    static ResourceName of(String text, int permits) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("the name of a semaphore must not be empty");
        } else if (permits < 1) {
            throw new IllegalArgumentException("a semaphore must have at least 1 permit, not " + permits);
        }
        String body = text.length() > 1 && text.startsWith("/") ? text.substring(1) : text;
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < body.length(); i++) {
            char c = body.charAt(i);
            if (name.isEmpty() ? ResourceGrammar.isLetter(c) : ResourceGrammar.isLetterOrDigit(c)) {
                name.append(c);
            }
        }
        if (name.length() < body.length()) {
            name.setLength(Math.min(name.length(), MAX_READABLE_CHARACTERS));
            name.append(name.isEmpty() ? "s0x" : "0x").append(TextName.hashOf(body), 0, HASH_CHARACTERS);
        }
        return ResourceName.of(name + "[" + permits + "]");
    }

    /** Returns the semaphore that {@code TEXT[PERMITS]} names; null if the input has another form. */
    static @Nullable ResourceName parse(String input) {
        int open = input.lastIndexOf('[');
        int permits = open > 0 && input.endsWith("]") ? ResourceGrammar.number(input, open + 1, input.length() - 1) : 0;
        return permits > 0 ? of(input.substring(0, open), permits) : null;
    }
}
