package io.flomd.resource;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/**
 * A cron expression with the times at which it is due for one caller. The lock table reads only these times, so its
 * results depend on no calendar library and no time zone database.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param expression five fields, or the six of Spring, in lower case and separated by single spaces
 * @param times the time to which the call belongs, followed by the coming ones
 */
public record JobSchedule(String expression, List<Time> times) {
    /** The beginning of an encoded schedule. No calendar period begins with it. */
    public static final String PREFIX = "cron:";

    public static final int MAX_LENGTH = 200;

    /** The next time is the deadline of the current one, and needs a deadline of its own. */
    public static final int MIN_TIMES = 3;

    public static final int MAX_TIMES = 13;

    /**
     * One time at which a job is due.
     *
     * @param second when it is due, in seconds since the epoch
     * @param minute the name of its run, in minutes since 1970 as a calendar shows them
     * @param isUtc whether that calendar is UTC instead of the caller's
     */
    public record Time(long second, long minute, boolean isUtc) {
        /** @throws IllegalArgumentException if the name is not that of this moment in any time zone */
        public Time {
            if (second < 0 || minute != (int) minute || Math.abs(minute - second / 60) > JobPeriod.DAY) {
                throw new IllegalArgumentException("second " + second + " is not minute " + minute + " anywhere");
            }
        }

        private String encode() {
            return second + "/" + (isUtc ? "Z" : Long.toString(minute - second / 60));
        }

        private static Time decode(String text) {
            int slash = text.indexOf('/');
            long second = Long.parseLong(text.substring(0, Math.max(0, slash)));
            String ahead = text.substring(slash + 1);
            boolean isUtc = ahead.equals("Z");
            return new Time(second, second / 60 + (isUtc ? 0 : Integer.parseInt(ahead)), isUtc);
        }
    }

    /**
     * @throws IllegalArgumentException if the expression is malformed, or the times are too few, too many or unsorted
     */
    public JobSchedule {
        times = List.copyOf(times);
        if (expression.length() > MAX_LENGTH || !expression.matches("[0-9a-z*,/#-]+( [0-9a-z*,/#-]+){4,5}")) {
            throw new IllegalArgumentException(
                    "a schedule needs five or six fields with at most " + MAX_LENGTH + " characters");
        } else if (times.size() < MIN_TIMES || times.size() > MAX_TIMES) {
            throw new IllegalArgumentException(
                    "a schedule needs " + MIN_TIMES + " to " + MAX_TIMES + " times, not " + times.size());
        }
        for (int i = 1; i < times.size(); i++) {
            if (times.get(i).second <= times.get(i - 1).second) {
                throw new IllegalArgumentException("the times of a schedule must ascend");
            }
        }
    }

    /** Returns the checksum that the runs of this expression have as their {@link RunId#name}. */
    public String key() {
        CRC32 checksum = new CRC32();
        checksum.update(expression.getBytes(StandardCharsets.US_ASCII));
        return Long.toHexString(checksum.getValue());
    }

    /** Returns the run of the time with this index. */
    public RunId run(int index) {
        Time time = times.get(index);
        boolean isDaily = expression.matches("(\\S+ )?[0-9]+ [0-9]+( \\S+){3}");
        int kind = time.isUtc ? RunId.UTC_TIME : isDaily ? RunId.DAILY_TIME : RunId.LOCAL_TIME;
        return new RunId(kind, time.minute, key());
    }

    /** Returns the time with this index in milliseconds since the epoch. */
    public long millis(int index) {
        return times.get(index).second * 1_000;
    }

    /** Whether the run with this index precedes the current run of another caller, who may be in another zone. */
    public boolean isBefore(int index, JobSchedule other) {
        Time own = times.get(index);
        Time current = other.times.get(0);
        return own.isUtc == current.isUtc ? own.minute < current.minute : own.second < current.second;
    }

    /** Returns the form that messages and snapshots contain. It has no spaces. */
    public String encode() {
        StringBuilder text = new StringBuilder(PREFIX).append(expression.replace(' ', '_'));
        for (Time time : times) {
            text.append(':').append(time.encode());
        }
        return text.toString();
    }

    /**
     * Reads an encoded schedule.
     *
     * @throws IllegalArgumentException if the text is not a valid result of {@link #encode}
     */
    public static JobSchedule decode(String text) {
        String[] parts = text.split(":", -1);
        if (!text.startsWith(PREFIX)) {
            throw new IllegalArgumentException("a schedule must begin with " + PREFIX);
        }
        List<Time> times = new ArrayList<>();
        for (int i = 2; i < parts.length; i++) {
            times.add(Time.decode(parts[i]));
        }
        return new JobSchedule(parts[1].replace('_', ' '), times);
    }
}
