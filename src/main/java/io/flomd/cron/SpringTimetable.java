package io.flomd.cron;

import io.flomd.resource.JobSchedule.Time;
import java.util.function.LongUnaryOperator;

/** The times at which an application's own Spring scheduler calls a method. */
final class SpringTimetable extends Timetable {
    private final LongUnaryOperator next;

    SpringTimetable(String expression, LongUnaryOperator next) {
        super(CronText.of(expression.replace('?', '*'), 6));
        if (!text.fields().get(0).matches("[0-9]+")) {
            throw CronText.mistake(expression, "a job runs at most once a minute, so the second must be one number");
        }
        if (next.applyAsLong(0) == Long.MAX_VALUE) {
            throw neverDue();
        }
        this.next = next;
    }

    @Override
    Time after(long instant, LocalClock clock) {
        for (long due = next.applyAsLong(instant); due != Long.MAX_VALUE; due = next.applyAsLong(due)) {
            long local = due + clock.offsetAt(due);
            boolean isRepeated = clock.first(local) < due;
            // Spring fires again when the clocks go back. For a job with fixed times, that is the same run.
            if (!isRepeated || !text.hasFixedTimes()) {
                return timeOf(due, local, isRepeated);
            }
        }
        throw neverDue();
    }

    /** Returns five fields if cron reads them alike, so that the method shares its runs with other clients. */
    @Override
    public String toString() {
        String five = String.join(" ", text.fields().subList(1, 6));
        boolean isReadAlike = text.fields().get(0).equals("0")
                && five.matches("[0-9*,/ -]+")
                && (text.dayOfWeek().equals("*")
                        || (text.dayOfMonth().equals("*") && !text.dayOfWeek().contains("/")));
        return isReadAlike ? five : text.toString();
    }
}
