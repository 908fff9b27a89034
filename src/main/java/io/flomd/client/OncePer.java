package io.flomd.client;

import io.flomd.client.transport.Times;
import io.flomd.cron.Timetable;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobPeriod;
import io.flomd.resource.JobSchedule;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.text.TimeWithUnit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Says how often a scheduled job runs, however many clients call it; see {@link FlomClient#runOnce}. Immutable.
 *
 * <p>A call belongs to the period in which it begins, by the caller's clock. A call in the last five seconds of a
 * period counts for the next one, because schedulers can fire early.
 */
public final class OncePer {
    private static final long MINUTE_MILLIS = 60_000;

    /** How long before the end of its period a call in an application stops waiting. */
    private static final long TRIGGER_MARGIN_MILLIS = 2_000;

    private static final int SHORTEST_INFREQUENT_MINUTES = 5;

    private final @Nullable JobPeriod period;
    private final @Nullable Timetable timetable;
    private final @Nullable RunId named;
    private final int retries;
    private final long retryAfterMillis;

    /** The overdue time that the user has stated, or 0. */
    private final long overdueMillis;

    private final @Nullable UtcOffsets zone;

    private OncePer(
            @Nullable JobPeriod period,
            @Nullable Timetable timetable,
            @Nullable RunId named,
            int retries,
            long retryAfterMillis,
            long overdueMillis,
            @Nullable UtcOffsets zone) {
        this.period = period;
        this.timetable = timetable;
        this.named = named;
        this.retries = retries;
        this.retryAfterMillis = retryAfterMillis;
        this.overdueMillis = overdueMillis;
        this.zone = zone;
    }

    /**
     * Runs a job once in each period.
     *
     * @param period the five fields of a cron expression, such as {@code 0 3 * * 1-5}, whose periods run from one
     *     scheduled time to the next. It is read as by Debian's cron. Otherwise {@code minute}, {@code hour},
     *     {@code day}, {@code week}, {@code month}, or a time that divides an hour or a day, such as {@code 15m}. Its
     *     beginning may follow, as in {@code day@23:00}. Spellings such as {@code daily} and {@code 15min} are accepted
     *     too
     * @throws IllegalArgumentException if the period is invalid
     */
    public static OncePer period(String period) {
        return JobPeriod.isExpression(period)
                ? of(Timetable.ofDebian(period))
                : new OncePer(JobPeriod.parse(period), null, null, 0, 0, 0, null);
    }

    static OncePer of(Timetable timetable) {
        return new OncePer(null, timetable, null, 0, 0, 0, null);
    }

    /**
     * Runs a job once for this ID, for as long as the server remembers the run.
     *
     * @param id 1 to 100 ASCII letters, digits and the characters {@code ._:/+=@-}
     */
    public static OncePer runId(String id) {
        return new OncePer(null, null, RunId.named(id), 0, 0, 0, null);
    }

    /**
     * Returns a copy in which this {@linkplain #runId ID} identifies the run. The period still limits the wait, and
     * says when the job is overdue.
     */
    public OncePer withRunId(String id) {
        return new OncePer(period, timetable, RunId.named(id), retries, retryAfterMillis, overdueMillis, zone);
    }

    /**
     * Returns a copy that tries again unless more than this many attempts, 0 to 100, have failed or were lost. The
     * default is 0.
     */
    public OncePer withRetries(int count) {
        if (count < 0 || count > JobMessage.MAX_RETRIES) {
            throw new IllegalArgumentException(
                    "the number of retries is " + count + "; expected 0 to " + JobMessage.MAX_RETRIES);
        }
        return new OncePer(period, timetable, named, count, retryAfterMillis, overdueMillis, zone);
    }

    /**
     * Like {@link #withRetries(int)}, but an attempt begins no sooner than this time, at most 31 days, after the
     * previous one has ended. A caller waits for that without the lock, if its request and its period leave it enough
     * time. Otherwise it gets a {@link JobFailedException}.
     */
    public OncePer withRetries(int count, Duration after) {
        long millis = Times.millis(after);
        if (after.isNegative() || millis > JobMessage.MAX_RETRY_AFTER_MILLIS) {
            throw new IllegalArgumentException("the time between attempts is " + TimeWithUnit.of(millis)
                    + "; expected 0 to " + TimeWithUnit.of(JobMessage.MAX_RETRY_AFTER_MILLIS));
        }
        return new OncePer(period, timetable, named, retries, millis, overdueMillis, zone).withRetries(count);
    }

    /**
     * Returns a copy whose job is overdue this long after its last success. By default, a cron expression says when a
     * run is missing, and a calendar period allows one and a half periods. The server keeps a stated time until a
     * caller states another one, or has another length of period.
     */
    public OncePer overdueAfter(Duration time) {
        long millis = Times.millis(time);
        if (time.isNegative() || millis < 1 || millis > JobMessage.MAX_OVERDUE_MILLIS) {
            throw new IllegalArgumentException("the overdue time is " + TimeWithUnit.of(millis) + "; expected 1ms to "
                    + TimeWithUnit.of(JobMessage.MAX_OVERDUE_MILLIS));
        }
        return new OncePer(period, timetable, named, retries, retryAfterMillis, millis, zone);
    }

    /**
     * Returns a copy that uses the calendar of this zone instead of the JVM's. Calendar periods of up to an hour always
     * use UTC.
     */
    public OncePer inZone(ZoneId other) {
        return withOffsets(UtcOffsets.of(Objects.requireNonNull(other)));
    }

    OncePer withOffsets(UtcOffsets other) {
        return new OncePer(period, timetable, named, retries, retryAfterMillis, overdueMillis, other);
    }

    /**
     * Whether work can be left undone if a call skips a run that is under way and then fails. No later period makes up
     * for a run ID, and an expression has no later call that could use the retries.
     */
    boolean needsOutcome() {
        return named != null || (timetable != null && retries > 0);
    }

    /** Whether the runs follow each other so closely that the long lease of a dead holder would block the next ones. */
    boolean isFrequent() {
        return timetable == null
                ? period != null && period.minutes() < SHORTEST_INFREQUENT_MINUTES
                : timetable.hasGapBelow(SHORTEST_INFREQUENT_MINUTES);
    }

    /** Returns the first message of a call that begins at this time. */
    JobMessage firstMessage(ResourceName job, long caller, long nowMillis) {
        if (timetable != null) {
            JobSchedule schedule = scheduleAt(timetable, nowMillis);
            return new JobMessage(
                    JobMessage.Step.CHECK,
                    job,
                    null,
                    named == null ? schedule.run(0) : named,
                    caller,
                    nowMillis,
                    retries,
                    overdueMillis,
                    0,
                    JobMessage.Details.NONE,
                    schedule);
        }
        RunId run = named == null && period != null
                ? period.runAt(minuteOf(period, nowMillis))
                : Objects.requireNonNull(named);
        long overdue = overdueMillis == 0 && period != null ? period.overdueMillis() : overdueMillis;
        return new JobMessage(JobMessage.Step.CHECK, job, period, run, caller, nowMillis, retries, overdue, 0);
    }

    /**
     * Returns the details of a call that begins at this time.
     *
     * @param program the base name of the program that {@code flom} runs; empty for other callers
     */
    JobMessage.Details details(String program, long nowMillis) {
        CRC32 checksum = new CRC32();
        checksum.update(program.getBytes(StandardCharsets.UTF_8));
        long start = period == null || named != null
                ? 0
                : millisOf(period, period.boundaryOf(minuteOf(period, nowMillis)) + period.shift());
        return new JobMessage.Details(checksum.getValue(), start, retryAfterMillis, overdueMillis != 0);
    }

    /** Returns how long a call that begins at this time may wait; {@link Long#MAX_VALUE} for no limit. */
    long waitMillis(long nowMillis) {
        if (timetable != null) {
            JobSchedule schedule = scheduleAt(timetable, nowMillis);
            return schedule.millis(1) - (named == null ? nowMillis : schedule.millis(0));
        } else if (period == null) {
            return Long.MAX_VALUE;
        } else if (named != null) {
            return period.minutes() * MINUTE_MILLIS;
        }
        return millisOf(period, period.endOf(minuteOf(period, nowMillis))) - nowMillis;
    }

    /**
     * Like {@link #waitMillis}, but ends a little earlier. An application's scheduler drops the next period's trigger
     * if the previous call has not returned by then.
     */
    long libraryWaitMillis(long nowMillis) {
        return period == null && timetable == null ? Long.MAX_VALUE : waitMillis(nowMillis) - TRIGGER_MARGIN_MILLIS;
    }

    /**
     * Returns advice if a call at this time is so late that a delay would move it into the next period; otherwise null.
     */
    @Nullable
    String advice(long nowMillis) {
        return period == null || named != null ? null : period.adviceFor(minuteOf(period, nowMillis));
    }

    private JobSchedule scheduleAt(Timetable times, long nowMillis) {
        return times.scheduleAt(nowMillis, localZone()::at);
    }

    private long minuteOf(JobPeriod of, long nowMillis) {
        long instant = JobPeriod.secondOfCall(nowMillis);
        return Math.floorDiv(instant + zoneOf(of).at(instant), 60);
    }

    private long millisOf(JobPeriod of, long minute) {
        return zoneOf(of).instantOf(minute * 60) * 1_000;
    }

    private UtcOffsets zoneOf(JobPeriod of) {
        return of.isUtc() ? UtcOffsets.of(ZoneOffset.UTC) : localZone();
    }

    private UtcOffsets localZone() {
        return zone == null ? UtcOffsets.of(ZoneId.systemDefault()) : zone;
    }

    @Override
    public String toString() {
        return named == null ? "once per " + (timetable == null ? period : timetable) : "once for " + named;
    }
}
