package io.flomd.cli.options;

import java.util.regex.Pattern;

/** Recognizes the key in the line that {@code --take} prints. */
public final class ReservationKey {
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9_-]{22,64}");

    private ReservationKey() {}

    public static boolean isKey(String line) {
        return KEY.matcher(firstWord(line)).matches();
    }

    public static String firstWord(String line) {
        return line.strip().split(" ", 2)[0];
    }
}
