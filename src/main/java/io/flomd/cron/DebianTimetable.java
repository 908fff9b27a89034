package io.flomd.cron;

import io.flomd.resource.JobSchedule.Time;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.scheduling.support.CronExpression;

/**
 * The times of Debian's cron. Spring's {@link CronExpression} finds the local times that match, and this class adds the
 * rules in which Debian differs:
 *
 * <ul>
 *   <li>If neither day field begins with an asterisk, one matching field is enough.
 *   <li>A week begins on Sunday, which matters for a step.
 *   <li>A job with {@linkplain CronText#hasFixedTimes fixed times} makes up for a time that the clocks skip, and runs
 *       once at a time that they repeat. Any other job follows the clocks.
 * </ul>
 */
final class DebianTimetable extends Timetable {
    /** Cron follows changes of the clock of up to three hours. */
    private static final long LONGEST_CHANGE_SECONDS = 3 * 3_600;

    private static final Pattern ITEM =
            Pattern.compile("([0-9]{1,2})|(?:[*]|([0-9]{1,2})-([0-9]{1,2}))(?:/[1-9][0-9]?)?");

    /** A local time is due if any of these matches it. */
    private final List<CronExpression> alternatives;

    DebianTimetable(String expression) {
        super(CronText.of(expression, 5));
        check(expression, "minute", text.minute(), 0, 59);
        check(expression, "hour", text.hour(), 0, 23);
        check(expression, "day of the month", text.dayOfMonth(), 1, 31);
        check(expression, "month", text.month(), 1, 12);
        check(expression, "day of the week", text.dayOfWeek(), 0, 7);
        String weekdays = text.dayOfWeek().replace("*", "0-7");
        alternatives = text.dayOfMonth().startsWith("*") || text.dayOfWeek().startsWith("*")
                ? List.of(withDays(text.dayOfMonth(), weekdays))
                : List.of(withDays(text.dayOfMonth(), "*"), withDays("*", weekdays));
        if (matchAfter(0) == Long.MAX_VALUE) {
            throw neverDue();
        }
    }

    /** Refuses what only other schedulers read, such as {@code L} or {@code 5/10}. */
    private static void check(String expression, String name, String field, int min, int max) {
        for (String item : field.split(",", -1)) {
            Matcher parts = ITEM.matcher(item);
            boolean isValid = parts.matches();
            int floor = min;
            for (int group = 1; isValid && group <= parts.groupCount(); group++) {
                int value = parts.group(group) == null ? floor : Integer.parseInt(parts.group(group));
                isValid = value >= floor && value <= max;
                floor = value;
            }
            if (!isValid) {
                throw CronText.mistake(
                        expression,
                        "the " + name + " is '" + field + "'; expected " + min + " to " + max
                                + " or a list of these, an ascending range such as 1-5, or *; a step such as /2 may follow a range or *");
            }
        }
    }

    private CronExpression withDays(String ofMonth, String ofWeek) {
        return CronExpression.parse(String.join(" ", "0", text.minute(), text.hour(), ofMonth, text.month(), ofWeek));
    }

    /** Returns the first local time after this one that matches, or {@link Long#MAX_VALUE}. */
    private long matchAfter(long localTime) {
        long first = Long.MAX_VALUE;
        for (CronExpression alternative : alternatives) {
            LocalDateTime next = alternative.next(LocalDateTime.ofEpochSecond(localTime, 0, ZoneOffset.UTC));
            first = next == null ? first : Math.min(first, next.toEpochSecond(ZoneOffset.UTC));
        }
        return first;
    }

    @Override
    Time after(long instant, LocalClock clock) {
        // If the clocks are about to go back, local times that have passed may come again.
        long local = instant + Math.min(clock.offsetAt(instant), clock.offsetAt(instant + LONGEST_CHANGE_SECONDS));
        Time best = null;
        for (local = matchAfter(local); local - instant < LONGEST_GAP_SECONDS; local = matchAfter(local)) {
            long first = clock.first(local);
            if (best != null && first > best.second()) {
                break;
            }
            long last = clock.last(local);
            if (first > instant && (text.hasFixedTimes() || clock.shows(local, first))) {
                // Times that the clocks skip are all due at the same instant. The latest one names their run.
                best = timeOf(first, local, false);
            } else if (best == null && last > Math.max(first, instant) && !text.hasFixedTimes()) {
                best = timeOf(last, local, true);
            }
            if (best != null && best.second() == first && clock.shows(local, first)) {
                break;
            }
        }
        if (best == null) {
            throw neverDue();
        }
        return best;
    }
}
