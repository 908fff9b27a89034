package io.flomd.resource;

import java.util.ArrayList;
import java.util.List;

/**
 * The conversion codes of a timestamp format whose output changes at least once an hour. As in FLoM, they are found by
 * a plain substring search.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class ClockCodes {
    public static final List<String> OF_SECONDS = List.of("%S", "%T", "%X", "%c", "%r", "%s");
    public static final List<String> OF_MINUTES = List.of("%M", "%R");
    public static final List<String> OF_HOURS = List.of("%H", "%I");
    /** Prefix for fractions of a second. */
    public static final String OF_FRACTIONS = "#f";

    private ClockCodes() {}

    public static List<String> all() {
        List<String> all = new ArrayList<>(OF_HOURS);
        all.addAll(OF_MINUTES);
        all.addAll(OF_SECONDS);
        all.add(OF_FRACTIONS);
        return all;
    }

    public static boolean isIn(String format, List<String> codes) {
        for (String code : codes) {
            if (format.contains(code)) {
                return true;
            }
        }
        return false;
    }
}
