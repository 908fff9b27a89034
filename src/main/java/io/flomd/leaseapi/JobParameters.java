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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Declares the parameters of the routes for scheduled jobs. */
final class JobParameters {
    /** The year is limited because a run stores its minute in 32 bits. */
    private static final String TIME = "^[12][0-9]{3}-.*$";

    static final ApiParameter<ResourceName> RESOURCE = new ApiParameter<>(
            "resource",
            "Name of the job and of its lock, which is read as with kind=lock",
            ResourceKind.LOCK.allowed(),
            true,
            ApiParameter.schema("string").put("minLength", 1),
            ResourceKind.LOCK::nameOf);

    static final ApiParameter<JobPeriod> PERIOD = new ApiParameter<>(
            "period",
            "How often the job runs, such as day, 15m or day@23:00; required without runId",
            JobPeriod.ALLOWED,
            false,
            ApiParameter.schema("string"),
            text -> parsed(text, JobPeriod::parse));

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
            "How long after its last success the job is overdue, one and a half periods by default",
            Duration.ofMillis(1),
            Duration.ofMillis(JobMessage.MAX_OVERDUE_MILLIS));

    static final ApiParameter<Long> STATUS = ApiParameter.number(
                    "status", "Exit status of the work; only 0 is a success", 0, 255)
            .asRequired();

    private JobParameters() {}

    private static <T> @Nullable T parsed(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException | DateTimeException invalid) {
            return null;
        }
    }
}
