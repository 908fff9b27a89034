package io.flomd.client;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The calls that schedulers and people make during a {@link ScheduledYear}, and the work that each of them means. */
final class YearPlan {
    static final long MINUTE = 60_000;
    static final long HOUR = 60 * MINUTE;
    static final int DAYS = 365;
    static final long YEAR = DAYS * 24 * HOUR;
    static final LocalDate FIRST_DAY = LocalDate.of(2027, 1, 1);
    static final long START = FIRST_DAY.atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();

    /** The host whose clock is a year ahead. */
    static final int WRONG_HOST = 5;

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final String BACKUP = "backup";

    /** What one program has to do once. The simulation fills in the counts without looking at the server's records. */
    static final class Work {
        final String program;
        long firstCall = Long.MAX_VALUE;

        /** When somebody looks at the alerts, and must see a failed attempt; 0 for never. */
        long review;

        int starts;
        int finishes;
        long finishedAt;

        /** How many callers a pause has turned away. */
        int pausedCalls;

        /** How many callers have exited with a warning or a status other than 0. */
        int reports;

        Work(String program) {
            this.program = program;
        }
    }

    /**
     * @param clock the host's time at the beginning of the call
     * @param isRepeat whether the call is made only if the work is unfinished
     */
    record Call(int host, OncePer once, long begin, long clock, Work work, boolean isRepeat) {}

    final Map<String, Work> works = new TreeMap<>();
    final List<Call> calls = new ArrayList<>();

    /** The times at which an operator pauses the job for half a day. */
    final NavigableSet<Long> pauses = new TreeSet<>();

    /** The work of each time at which an expression is due, whether or not anybody calls it. */
    final NavigableMap<Long, Work> due = new TreeMap<>();

    /**
     * Five hosts in two zones have skewed clocks, and a sixth is a year ahead.
     *
     * @param at the local time of a daily call, or null for a call every hour
     */
    static YearPlan inTwoZones(Random random, String period, int retries, @Nullable LocalTime at, int delayMinutes) {
        YearPlan plan = new YearPlan();
        for (int host = 0; host <= WRONG_HOST; host++) {
            ZoneId zone = host % 2 == 0 ? BERLIN : ZoneId.of("America/New_York");
            OncePer once = OncePer.period(period).withRetries(retries).inZone(zone);
            long skew = random.nextLong(-2 * MINUTE, 2 * MINUTE);
            for (int i = 0; i < (at == null ? DAYS * 24 : DAYS); i++) {
                ZonedDateTime meant = at == null
                        ? Instant.ofEpochMilli(START + i * HOUR).atZone(zone)
                        : FIRST_DAY.plusDays(i).atTime(at).atZone(zone);
                long clock = meant.toInstant().toEpochMilli() + random.nextLong(-2_000, 1 + delayMinutes * MINUTE);
                Work work = plan.work(BACKUP, period.equals("hour") ? meant.toInstant() : meant.toLocalDate());
                work.firstCall = Math.min(work.firstCall, clock - skew);
                plan.calls.add(
                        new Call(host, once, clock - skew, host == WRONG_HOST ? clock + YEAR : clock, work, false));
            }
        }
        return plan;
    }

    /**
     * Three hosts call a job at this time from Monday to Friday, often up to 40 minutes late. About one day in 20 is a
     * holiday with a pause, and on as many days no host calls.
     */
    static YearPlan weekdays(Random random, LocalTime at) {
        YearPlan plan = new YearPlan();
        OncePer once = OncePer.period(at.getMinute() + " " + at.getHour() + " * * 1-5");
        for (int day = 0; day < DAYS + 4; day++) {
            LocalDate date = FIRST_DAY.plusDays(day);
            if (date.getDayOfWeek().compareTo(DayOfWeek.FRIDAY) > 0) {
                continue;
            }
            long time = date.atTime(at).atZone(BERLIN).toInstant().toEpochMilli();
            Work work = plan.work(BACKUP, date);
            plan.due.put(time, work);
            // The server learns of the job from its first call, so the first days are ordinary.
            int fate = day < 7 ? 2 : random.nextInt(20);
            if (fate == 0) {
                plan.pauses.add(time - HOUR);
            }
            for (int host = 0; fate != 1 && day < DAYS && host < 3; host++) {
                plan.add(
                        host,
                        once,
                        time + random.nextLong(-2_000, random.nextBoolean() ? 2_000 : 40 * MINUTE),
                        work,
                        false);
            }
        }
        return plan;
    }

    /** Three hosts call a backup at 22:00, and somebody looks at the alerts at 07:00. */
    static YearPlan evenings(String period) {
        YearPlan plan = new YearPlan();
        for (int day = 0; day < DAYS; day++) {
            plan.work(BACKUP, day).review = time(day + 1, 7);
            for (int host = 0; host < 3; host++) {
                plan.add(host, OncePer.period(period), time(day, 22), plan.work(BACKUP, day), false);
            }
        }
        return plan;
    }

    /** Once a week, a fourth host boots at 08:00, and its timer makes up for the evening's call. */
    YearPlan withLateBoots(String period) {
        for (int day = 0; day < DAYS; day += 7) {
            add(3, OncePer.period(period), time(day + 1, 8), work(BACKUP, day), false);
        }
        return this;
    }

    /** At 09:00, somebody repeats an unfinished backup with these options for its day. */
    YearPlan withRepeats(IntFunction<OncePer> options) {
        for (int day = 0; day < DAYS; day++) {
            add(0, options.apply(day), time(day + 1, 9), work(BACKUP, day), true);
        }
        return this;
    }

    /** Another daily program uses the same name at 23:00. */
    YearPlan withSecondProgram() {
        for (int day = 0; day < DAYS; day++) {
            add(0, OncePer.period("day"), time(day, 23), work("vacuum", day), false);
        }
        return this;
    }

    /** Another program uses the same name every 15 minutes. */
    YearPlan withSecondSchedule() {
        for (long time = START + 5 * MINUTE; time < START + YEAR; time += 15 * MINUTE) {
            add(0, OncePer.period("15m"), time, work("update", time), false);
        }
        return this;
    }

    private void add(int host, OncePer once, long time, Work work, boolean isRepeat) {
        calls.add(new Call(host, once.inZone(BERLIN), time, time, work, isRepeat));
    }

    private Work work(String program, Object period) {
        return works.computeIfAbsent(program + " " + period, name -> new Work(program));
    }

    private static long time(int day, int hour) {
        return FIRST_DAY
                .plusDays(day)
                .atTime(hour, 0)
                .atZone(BERLIN)
                .toInstant()
                .toEpochMilli();
    }
}
