package io.flomd.access;

import java.nio.charset.StandardCharsets;

/**
 * A wildcard pattern over bytes: {@code *} matches any sequence of bytes, including an empty one, and {@code ?} matches
 * exactly one byte.
 *
 * <p>Clients choose the names that are matched, so matching must not backtrack. The pattern is compiled to a
 * nondeterministic finite automaton, which is simulated with the bit-parallel Shift-And algorithm. State {@code n}
 * means that the first {@code n} bytes of the pattern, not counting stars, have matched. A bit set holds all active
 * states. For each input byte, the states that accept the byte move up by one bit, and the states at a star stay
 * active.
 *
 * <p>Matching takes time linear in the length of the text, with at most four 64-bit words per byte. Immutable.
 */
final class Glob {
    static final int MAX_BYTES = 255;

    private final String pattern;
    /** The state in which the whole pattern has matched. It equals the length of the pattern without stars. */
    private final int acceptState;
    /** For each byte value, the bit set of the states from which that byte leads to the next state. */
    private final long[][] transitions = new long[256][];
    /** Bit set of the states in which the pattern has a {@code *}. These states stay active on every input byte. */
    private final long[] selfLoops;

    /**
     * @param ignoreCase whether case is ignored for ASCII letters
     * @throws IllegalArgumentException if the pattern is empty or too long
     */
    Glob(String pattern, boolean ignoreCase) {
        byte[] bytes = pattern.getBytes(StandardCharsets.UTF_8);
        if (bytes.length == 0 || bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("a pattern must have 1 to " + MAX_BYTES + " bytes");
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

    /** Whether some text that starts with these bytes would match the pattern. */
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
