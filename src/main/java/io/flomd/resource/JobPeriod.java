package io.flomd.resource;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A division of the calendar, such as {@code day}, {@code 15m} or {@code week@sun,23:00}. All times are minutes since
 * 1970 as a calendar shows them, so this class knows no time zones.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param minutes the length of a period; a month counts as 31 days
 * @param shift how many minutes after its calendar boundary a period begins
 */
public record JobPeriod(int minutes, int shift) {
    public static final String ALLOWED =
            "a cron expression with five fields, or minute, hour, day, week, month, or a time that divides an hour or a day, such as 15m or 6h;"
                    + " a beginning may follow, as in hour@:30, day@23:00, week@sun,23:00 or month@15 (up to 28)";

    private static final long EARLY_MILLIS = 5_000;
    private static final int HOUR = 60;
    public static final int DAY = 24 * HOUR;
    private static final int WEEK = 7 * DAY;
    private static final int MONTH = 31 * DAY;
    private static final int SHORTEST_MONTH = 28 * DAY;
    private static final int FIRST_MONDAY = 4 * DAY;
    private static final List<String> WORDS = List.of("minute", "hour", "day", "week", "month");
    private static final List<Integer> LENGTHS = List.of(1, HOUR, DAY, WEEK, MONTH);
    private static final List<String> WEEKDAYS = List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");
    private static final List<String> ADVERBS = List.of("minutely", "hourly", "daily", "weekly", "monthly");

    /** A capital M is not accepted, because systemd and ISO 8601 use it for months. */
    private static final String NUMBER_WITH_UNIT = "[0-9]{1,4} ?(m|(?i:mins?|minutes?|h|hrs?|hours?|d|days?))";

    /** @throws IllegalArgumentException if the calendar cannot be divided in this way */
    public JobPeriod {
        if (!isValid(minutes, shift)) {
            throw new IllegalArgumentException("no period has " + minutes + " minutes and begins after " + shift);
        }
    }

    private static boolean isValid(int minutes, int shift) {
        return shift >= 0
                && shift < Math.min(minutes, SHORTEST_MONTH)
                && (LENGTHS.contains(minutes) || (minutes < HOUR ? HOUR : DAY) % minutes == 0);
    }

    /**
     * Reads a period as users write it.
     *
     * @throws IllegalArgumentException if the text is not {@linkplain #ALLOWED allowed}
     */
    public static JobPeriod parse(String text) {
        String[] parts = expandCronNickname(text).split("@", 2);
        int minutes = lengthOf(parts[0]);
        int shift = parts.length == 1 ? 0 : shiftOf(minutes, parts[1]);
        if (!isValid(minutes, shift)) {
            throw new IllegalArgumentException("'" + text + "' is not a period; expected " + ALLOWED);
        }
        return new JobPeriod(minutes, shift);
    }

    /** Whether the text is meant as a cron expression, which {@link #parse} does not read. */
    public static boolean isExpression(String text) {
        return text.indexOf('*') >= 0 || text.replace('\t', ' ').strip().split(" ", -1).length > 2;
    }

    private static String expandCronNickname(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "@hourly" -> "hour";
            case "@daily", "@midnight" -> "day";
            case "@weekly" -> "week@sun";
            case "@monthly" -> "month";
            default -> text;
        };
    }

    private static int lengthOf(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        int index = Math.max(WORDS.indexOf(word), ADVERBS.indexOf(word));
        if (index >= 0) {
            return LENGTHS.get(index);
        } else if (!text.matches(NUMBER_WITH_UNIT)) {
            return 0;
        }
        int unit = word.contains("m") ? 1 : word.contains("h") ? HOUR : DAY;
        int minutes = unit * Integer.parseInt(word.replaceAll("[^0-9]", ""));
        return minutes <= DAY ? minutes : 0;
    }

    /** Returns a negative number if the text is invalid. */
    private static int shiftOf(int minutes, String text) {
        if (minutes <= DAY) {
            return timeOf(text);
        }
        String[] parts = text.split(",", 2);
        int time = parts.length == 1 ? 0 : timeOf(parts[1]);
        int dayOfMonth = parts[0].matches("[0-9]{1,2}") ? Integer.parseInt(parts[0]) : 0;
        int days = minutes == WEEK ? weekdayOf(parts[0]) : dayOfMonth - 1;
        return time < 0 ? time : days * DAY + time;
    }

    /** Returns 0 for Monday, and -1 unless the text has at least the first three letters of a day's name. */
    private static int weekdayOf(String text) {
        for (DayOfWeek day : DayOfWeek.values()) {
            if (text.length() >= 3 && day.name().startsWith(text.toUpperCase(Locale.ROOT))) {
                return day.getValue() - 1;
            }
        }
        return -1;
    }

    private static int timeOf(String text) {
        if (!text.matches("([01]?[0-9]|2[0-3])?:[0-5][0-9]")) {
            return -1;
        }
        String[] parts = text.split(":", 2);
        return HOUR * Integer.parseInt("0" + parts[0]) + Integer.parseInt(parts[1]);
    }

    /** Returns the overdue time of a job that states none: one and a half periods. */
    public long overdueMillis() {
        return minutes * 90_000L;
    }

    /** Whether periods are counted in UTC, so that the repeated hour in autumn has its own. */
    public boolean isUtc() {
        return minutes <= HOUR;
    }

    /**
     * Returns the calendar boundary that identifies the period around this time. The period begins {@link #shift}
     * later.
     */
    public long boundaryOf(long time) {
        long shifted = time - shift;
        return minutes == MONTH
                ? dateOf(shifted).withDayOfMonth(1).toEpochDay() * DAY
                : shifted - Math.floorMod(shifted - FIRST_MONDAY, minutes);
    }

    /** Returns the second since 1970 for which a call counts. It is a little later, because schedulers fire early. */
    public static long secondOfCall(long epochMillis) {
        return Math.floorDiv(epochMillis + EARLY_MILLIS, 1_000);
    }

    /** Returns the run of the period around this time. */
    public RunId runAt(long time) {
        return new RunId(minutes, boundaryOf(time), "");
    }

    /** Returns when the period around this time ends. */
    public long endOf(long time) {
        long boundary = boundaryOf(time);
        return boundary + shift + (minutes == MONTH ? (long) dateOf(boundary).lengthOfMonth() * DAY : minutes);
    }

    /** Returns the boundary that is this many periods after another one. */
    public long boundaryAfter(long boundary, long periods) {
        return minutes == MONTH
                ? dateOf(boundary).plusMonths(periods).toEpochDay() * DAY
                : boundary + periods * minutes;
    }

    /** Returns how many whole periods lie between a boundary and a time. */
    public long countBetween(long boundary, long time) {
        return minutes == MONTH
                ? ChronoUnit.MONTHS.between(dateOf(boundary), dateOf(time))
                : (time - boundary) / minutes;
    }

    /**
     * Returns periods that begin a little earlier if this time is close to the end of its period, and otherwise null.
     */
    public @Nullable JobPeriod saferFor(long time) {
        int margin = Math.min(HOUR, minutes / 12);
        return endOf(time) - time > margin
                ? null
                : new JobPeriod(minutes, Math.floorMod(shift - margin, Math.min(minutes, SHORTEST_MONTH)));
    }

    /** Returns advice if a delay would move a call at this time into the next period, and otherwise null. */
    public @Nullable String adviceFor(long time) {
        JobPeriod safer = saferFor(time);
        return safer == null
                ? null
                : "this run starts near the end of its period, so a delayed call would use up the next one; if that can happen, let the period begin before the job's earliest call, as in "
                        + safer;
    }

    /** Returns the name of the period with this boundary, in the notation of ISO 8601. */
    public String label(long boundary) {
        LocalDate date = dateOf(boundary);
        return switch (minutes) {
            case MONTH -> date.getYear() + "-" + twoDigits(date.getMonthValue());
            case WEEK ->
                date.get(IsoFields.WEEK_BASED_YEAR) + "-W" + twoDigits(date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
            case DAY -> date.toString();
            default -> timeLabel(boundary, isUtc());
        };
    }

    static String timeLabel(long time, boolean isUtc) {
        return dateOf(time) + "T" + LocalTime.MIDNIGHT.plusMinutes(time) + (isUtc ? "Z" : "");
    }

    /** Says when the period with this boundary begins and ends. */
    public String span(long boundary) {
        long start = boundary + shift;
        return "from " + clockOf(start) + " to " + clockOf(endOf(start)) + (isUtc() ? " UTC" : "");
    }

    private static String clockOf(long time) {
        return dateOf(time) + " " + LocalTime.MIDNIGHT.plusMinutes(time);
    }

    private static LocalDate dateOf(long time) {
        return LocalDate.ofEpochDay(Math.floorDiv(time, DAY));
    }

    private static String twoDigits(int number) {
        return (number < 10 ? "0" : "") + number;
    }

    /** Returns the text that {@link #parse} reads. */
    @Override
    public String toString() {
        String part = minutes % HOUR == 0 ? minutes / HOUR + "h" : minutes + "m";
        String length = LENGTHS.contains(minutes) ? WORDS.get(LENGTHS.indexOf(minutes)) : part;
        String time = isUtc()
                ? ":" + twoDigits(shift)
                : LocalTime.MIDNIGHT.plusMinutes(shift).toString();
        String day = switch (minutes) {
            case MONTH -> (shift / DAY + 1) + ",";
            case WEEK -> WEEKDAYS.get(shift / DAY) + ",";
            default -> "";
        };
        return shift == 0 ? length : length + "@" + day + time;
    }
}
