package io.flomd.cron;

import io.flomd.resource.JobSchedule;
import io.flomd.text.BoundedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The fields of a cron expression in their usual spelling, so that hosts share their runs whether they write {@code 00
 * 3 * * Mon} or {@code 0 3 * * 1}.
 *
 * @param fields five, or six if the first is Spring's second
 */
record CronText(List<String> fields) {
    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final List<String> WEEKDAYS = List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");

    /** @throws IllegalArgumentException if the text is too long, or has another number of fields */
    static CronText of(String text, int count) {
        List<String> fields =
                new ArrayList<>(List.of(text.strip().toLowerCase(Locale.ROOT).split("\\s+", -1)));
        if (text.length() > JobSchedule.MAX_LENGTH) {
            throw mistake(text, "it has " + text.length() + " characters; expected at most " + JobSchedule.MAX_LENGTH);
        } else if (fields.size() != count) {
            throw mistake(
                    text,
                    "it has " + fields.size() + " fields; expected " + (count == 5 ? "" : "second, ")
                            + "minute, hour, day of the month, month and day of the week");
        }
        fields.set(count - 2, withNumbers(fields.get(count - 2), MONTHS));
        // Sunday is 7 at the end of a range, and otherwise 0.
        fields.set(count - 1, withNumbers(fields.get(count - 1), WEEKDAYS).replaceAll("(?<![^,])7(?![^,-])", "0"));
        fields.replaceAll(field -> field.replaceAll("(?<![0-9])0+(?=[0-9])", ""));
        return new CronText(List.copyOf(fields));
    }

    private static String withNumbers(String field, List<String> names) {
        String result = field;
        for (int i = 0; i < names.size() && !result.equals("*"); i++) {
            result = result.replaceAll("(?<![^,-])" + names.get(i) + "(?![^,/#l-])", Integer.toString(i + 1));
        }
        return result;
    }

    static IllegalArgumentException mistake(String text, String why) {
        return new IllegalArgumentException(
                "'" + BoundedText.of(text, JobSchedule.MAX_LENGTH) + "' is not a usable cron expression: " + why);
    }

    String minute() {
        return fields.get(fields.size() - 5);
    }

    String hour() {
        return fields.get(fields.size() - 4);
    }

    String dayOfMonth() {
        return fields.get(fields.size() - 3);
    }

    String month() {
        return fields.get(fields.size() - 2);
    }

    String dayOfWeek() {
        return fields.get(fields.size() - 1);
    }

    /** Whether the job has certain times of day, so that it must not run twice when the clocks go back. */
    boolean hasFixedTimes() {
        return !minute().startsWith("*") && !hour().startsWith("*");
    }

    /** Whether the job runs in every hour. Its runs are then named in UTC, like those of the period {@code hour}. */
    boolean hasEveryHour() {
        return hour().equals("*");
    }

    @Override
    public String toString() {
        return String.join(" ", fields);
    }
}
