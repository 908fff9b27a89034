package io.flomd.cron;

import io.flomd.resource.JobPeriod;
import io.flomd.resource.JobSchedule;
import io.flomd.resource.JobSchedule.Time;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongToIntFunction;
import java.util.function.LongUnaryOperator;
import org.springframework.scheduling.support.CronExpression;

/** The times at which a cron expression is due. Instants are seconds since the epoch. Immutable. */
public abstract sealed class Timetable permits DebianTimetable, SpringTimetable {
    /** Beyond the necessary times, a schedule lists only those that come this soon. They name the missed runs. */
    private static final long HORIZON_SECONDS = Duration.ofDays(32).toSeconds();

    /** The rarest date, 29 February on a certain day of the week, comes again within 40 years. */
    static final long LONGEST_GAP_SECONDS = Duration.ofDays(41 * 365).toSeconds();

    final CronText text;

    Timetable(CronText text) {
        this.text = text;
    }

    /**
     * Reads five fields as Debian's cron does.
     *
     * @throws IllegalArgumentException if the expression is invalid or never due
     */
    public static Timetable ofDebian(String expression) {
        return new DebianTimetable(expression);
    }

    /**
     * Uses the times of Spring's scheduler.
     *
     * @param next returns the first instant after a given one at which the six fields fire, or {@link Long#MAX_VALUE}
     * @throws IllegalArgumentException if the expression can fire twice in a minute
     */
    public static Timetable ofSpring(String expression, LongUnaryOperator next) {
        return new SpringTimetable(expression, next);
    }

    /** Whether the minute field names two minutes that are closer together than this. It depends on no time zone. */
    public boolean hasGapBelow(int minutes) {
        CronExpression hourly = CronExpression.parse("0 " + text.minute() + " * * * *");
        LocalDateTime start = LocalDate.EPOCH.atStartOfDay();
        LocalDateTime previous = start.minusMinutes(minutes);
        for (LocalDateTime time = hourly.next(start.minusSeconds(1));
                Objects.requireNonNull(time).getHour() == 0;
                time = hourly.next(time)) {
            if (time.isBefore(previous.plusMinutes(minutes))) {
                return true;
            }
            previous = time;
        }
        return false;
    }

    /** Returns the first time that is due after this instant. */
    abstract Time after(long instant, LocalClock clock);

    /**
     * Returns the time to which a call belongs, and the coming ones.
     *
     * @param zone returns by how many seconds the caller's local time is ahead of UTC at an instant
     * @throws IllegalArgumentException if the expression is never due in this zone
     */
    public JobSchedule scheduleAt(long epochMillis, LongToIntFunction zone) {
        LocalClock clock = new LocalClock(zone);
        long now = JobPeriod.secondOfCall(epochMillis);
        List<Time> times = new ArrayList<>(List.of(latest(now, clock)));
        Time last = times.get(0);
        while (times.size() < JobSchedule.MIN_TIMES
                || (times.size() < JobSchedule.MAX_TIMES && last.second() < now + HORIZON_SECONDS)) {
            last = after(last.second(), clock);
            times.add(last);
        }
        return new JobSchedule(toString(), times);
    }

    /** Returns the last time that is due by this instant. The libraries search only forwards, so this bisects. */
    private Time latest(long now, LocalClock clock) {
        long span = 60;
        Time found = after(now - span, clock);
        while (found.second() > now) {
            if (span > LONGEST_GAP_SECONDS) {
                throw neverDue();
            }
            span *= 2;
            found = after(now - span, clock);
        }
        long limit = now;
        for (Time next = after(found.second(), clock); next.second() <= now; next = after(found.second(), clock)) {
            long middle = (next.second() + limit) / 2;
            Time later = after(middle, clock);
            limit = later.second() <= now ? limit : middle;
            found = later.second() <= now ? later : next;
        }
        return found;
    }

    /**
     * Names a time. A repeated local time is named in UTC, because its first occurrence has taken the local name.
     *
     * @param localTime the time that the expression states, which the clocks may have skipped
     */
    Time timeOf(long instant, long localTime, boolean isRepeated) {
        boolean isUtc = isRepeated || text.hasEveryHour();
        return new Time(instant, (isUtc ? instant : localTime) / 60, isUtc);
    }

    IllegalArgumentException neverDue() {
        return CronText.mistake(text.toString(), "it is never due");
    }

    /** Returns the expression in its usual spelling. */
    @Override
    public String toString() {
        return text.toString();
    }
}
