package io.flomd.leaseapi;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobPeriod;
import io.flomd.resource.ResourceKind;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.web.ApiParameter;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Declares the parameters of the routes for scheduled jobs. */
final class JobParameters {
    /** The year is limited because a run stores its minute in 32 bits. */
    private static final String TIME = "^[12][0-9]{3}-.*$";

    private static final int MAX_OFFSETS = 20;

    static final ApiParameter<ResourceName> RESOURCE = new ApiParameter<>(
            "resource",
            "Name of the job and of its lock, which is read as with kind=lock",
            ResourceKind.LOCK.allowed(),
            true,
            ApiParameter.schema("string").put("minLength", 1),
            ResourceKind.LOCK::nameOf);

    /** {@link HttpJobCall} reads the text, so that it can say what is wrong with an expression. */
    static final ApiParameter<String> PERIOD = new ApiParameter<>(
            "period",
            "How often the job runs, such as 0 3 * * 1-5, day or 15m; required without runId",
            JobPeriod.ALLOWED,
            false,
            ApiParameter.schema("string"),
            text -> text);

    static final ApiParameter<List<OffsetDateTime>> OFFSETS = new ApiParameter<>(
            "offsets",
            "For a cron expression, the caller's time zone from a year ago to a year ahead: a time with the offset at the start, and each moment of a change with the new offset. By default, the offset of began always applies",
            "1 to " + MAX_OFFSETS
                    + " ascending times with offsets, separated by commas, such as 2026-01-01T00:00:00+01:00,2026-03-29T03:00:00+02:00",
            false,
            ApiParameter.schema("string"),
            text -> parsed(text, JobParameters::offsets));

    static final ApiParameter<RunId> RUN_ID = ApiParameter.form(
            "runId",
            "Identifies the run instead of the period",
            RunId.ALLOWED,
            "^" + RunId.NAME + "$",
            text -> parsed(text, RunId::named));

    static final ApiParameter<OffsetDateTime> BEGAN = ApiParameter.<OffsetDateTime>form(
                    "began",
                    "When the call began by the caller's clock, in ISO 8601, with the offset that its time zone has five seconds later",
                    "a local time with its offset, such as 2026-12-29T03:00:00+01:00; in a form, write + as %2B",
                    TIME,
                    text -> text.matches(TIME) ? parsed(text, OffsetDateTime::parse) : null)
            .asRequired();

    static final ApiParameter<Duration> ELAPSED = ApiParameter.time(
            "elapsed",
            "Time since the call began, 0 by default; the server compares the sum with its own clock",
            Duration.ZERO,
            Duration.ofMillis(JobMessage.MAX_OVERDUE_MILLIS));

    static final ApiParameter<Long> CALL = ApiParameter.number(
                    "call",
                    "A number that is the same in all requests of one call, and that no other call of the lease has",
                    0,
                    Long.MAX_VALUE)
            .asRequired();

    static final ApiParameter<Long> RETRIES = ApiParameter.number(
            "retries",
            "How many failed or lost attempts may precede this one, 0 by default",
            0,
            JobMessage.MAX_RETRIES);

    static final ApiParameter<Duration> OVERDUE_AFTER = ApiParameter.time(
            "overdueAfter",
            "How long after its last success the job is overdue; by default, the expression or one and a half periods decide",
            Duration.ofMillis(1),
            Duration.ofMillis(JobMessage.MAX_OVERDUE_MILLIS));

    static final ApiParameter<Long> STATUS = ApiParameter.number(
                    "status", "Exit status of the work; only 0 is a success", 0, 255)
            .asRequired();

    private JobParameters() {}

    private static List<OffsetDateTime> offsets(String text) {
        List<OffsetDateTime> changes = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            OffsetDateTime change = OffsetDateTime.parse(part);
            if (changes.size() == MAX_OFFSETS || changes.stream().anyMatch(earlier -> !change.isAfter(earlier))) {
                throw new IllegalArgumentException("the offsets are too many or do not ascend");
            }
            changes.add(change);
        }
        return changes;
    }

    private static <T> @Nullable T parsed(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException | DateTimeException invalid) {
            return null;
        }
    }
}
