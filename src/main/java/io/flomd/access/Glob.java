package io.flomd.access;

import java.nio.charset.StandardCharsets;

/**
 * A pattern in which {@code *} matches any bytes, also none, and {@code ?} matches one byte.
 *
 * <p>Runs a state machine with one bit for each state. So the time is at most the length of the text times that of the
 * pattern in words of 64 bits.
 */
final class Glob {
    static final int MAX_BYTES = 255;

    private final String pattern;
    /** Final state. A state is the number of matched bytes of the pattern, without stars. */
    private final int acceptState;
    /** For each byte, the states that it advances. */
    private final long[][] transitions = new long[256][];
    /** States before a star, which every byte keeps. */
    private final long[] selfLoops;

    /**
     * @param ignoreCase whether case is ignored for ASCII letters
     * @throws IllegalArgumentException if the pattern is empty or too long
     */
    Glob(String pattern, boolean ignoreCase) {
        byte[] bytes = pattern.getBytes(StandardCharsets.UTF_8);
        if (bytes.length == 0 || bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("a pattern has 1 to " + MAX_BYTES + " bytes");
        }
        this.pattern = pattern;
        int words = bytes.length / 64 + 1;
        selfLoops = new long[words];
        for (int i = 0; i < transitions.length; i++) {
            transitions[i] = new long[words];
        }
        int state = 0;
        for (byte part : bytes) {
            if (part == '*') {
                set(selfLoops, state);
            } else {
                for (int value = 0; value < transitions.length; value++) {
                    if (part == '?' || fold(value, ignoreCase) == fold(part & 0xff, ignoreCase)) {
                        set(transitions[value], state);
                    }
                }
                state++;
            }
        }
        acceptState = state;
    }

    boolean matches(byte[] text) {
        long[] states = run(text);
        return ((states[acceptState / 64] >>> (acceptState % 64)) & 1) != 0;
    }

    /** Whether the pattern matches a text with this prefix. */
    boolean matchesAnyWithPrefix(byte[] text) {
        return hasActiveState(run(text));
    }

    private long[] run(byte[] text) {
        long[] states = new long[selfLoops.length];
        states[0] = 1;
        for (int i = 0; i < text.length && hasActiveState(states); i++) {
            long[] transitionsOfByte = transitions[text[i] & 0xff];
            long carry = 0;
            for (int word = 0; word < states.length; word++) {
                long moved = states[word] & transitionsOfByte[word];
                states[word] = (moved << 1) | carry | (states[word] & selfLoops[word]);
                carry = moved >>> 63;
            }
        }
        return states;
    }

    private static boolean hasActiveState(long[] states) {
        for (long word : states) {
            if (word != 0) {
                return true;
            }
        }
        return false;
    }

    private static void set(long[] states, int state) {
        states[state / 64] |= 1L << (state % 64);
    }

    private static int fold(int value, boolean ignoreCase) {
        return ignoreCase && value >= 'A' && value <= 'Z' ? value + ('a' - 'A') : value;
    }

    @Override
    public String toString() {
        return pattern;
    }
}
