package io.flomd.cli.terminal;

import java.util.Collection;

/** Names and numbers of Linux signals, as {@code --signal-list} prints them. */
public final class SignalTable {
    private static final String[] NAMES = {
        "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE", "ALRM",
        "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ", "VTALRM", "PROF",
        "WINCH", "IO", "PWR", "SYS"
    };
    private static final int PER_LINE = 4;

    private SignalTable() {}

    /** Returns the number of a signal that is given as {@code SIGTERM} or {@code 15}, or 0 if it is unknown. */
    public static int number(String word) {
        for (int i = 0; i < NAMES.length; i++) {
            if (word.equals("SIG" + NAMES[i]) || word.equals(Integer.toString(i + 1))) {
                return i + 1;
            }
        }
        return 0;
    }

    public static String shortName(int number) {
        return NAMES[number - 1];
    }

    public static String join(Collection<Integer> numbers) {
        StringBuilder text = new StringBuilder();
        for (int number : numbers) {
            if (text.length() > 0) {
                text.append(';');
            }
            text.append("SIG").append(shortName(number));
        }
        return text.toString();
    }

    public static String listing() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < NAMES.length; i++) {
            if (i > 0 && i % PER_LINE == 0) {
                text.append('\n');
            }
            text.append(i + 1).append(") SIG").append(NAMES[i]).append('\t');
        }
        return text.toString();
    }
}
