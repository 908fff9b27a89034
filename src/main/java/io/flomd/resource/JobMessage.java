package io.flomd.resource;

import org.jspecify.annotations.Nullable;

/**
 * What a caller of a scheduled job asks or tells the lock table. Every message may be repeated.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param period how often the job runs, or null if it has a schedule or its callers only name their runs
 * @param caller a random number that is the same in all messages of one call
 * @param clockMillis the caller's time, in milliseconds since the epoch
 * @param retries how many failed or lost attempts may precede this caller's
 * @param overdueMillis how long after a success the job is overdue; 0 if the caller does not say
 * @param status the exit status, with {@link Step#END}
 * @param details {@link Details#NONE} in a plain message, such as a report or an entry of a log below table level 7
 * @param schedule the cron expression that takes the place of the period; null in a report. From table level 8 on
 */
public record JobMessage(
        Step step,
        ResourceName job,
        @Nullable JobPeriod period,
        RunId run,
        long caller,
        long clockMillis,
        int retries,
        long overdueMillis,
        int status,
        Details details,
        @Nullable JobSchedule schedule) {
    /** The first character of an encoded message. No resource name begins with it. */
    public static final String PREFIX = "!";

    public static final int MAX_RETRIES = 100;
    public static final long MAX_OVERDUE_MILLIS = 1_000 * 86_400_000L;

    public static final long MAX_RETRY_AFTER_MILLIS = 31 * 86_400_000L;

    private static final int FIELDS = 11;

    /**
     * What a caller adds to its questions from table level 7 on.
     *
     * @param program a checksum of the base name of the program that {@code flom} runs; 0 for other callers
     * @param periodStartMillis when the caller's period began; 0 for a named run
     * @param retryAfterMillis how long after the end of an attempt this caller may begin the next one
     * @param statesOverdue whether the user has chosen the overdue time, which may equal the default
     */
    public record Details(long program, long periodStartMillis, long retryAfterMillis, boolean statesOverdue) {
        public static final Details NONE = new Details(0, 0, 0, false);

        /** @throws IllegalArgumentException if the time between attempts is out of range */
        public Details {
            requireRange("time between attempts", retryAfterMillis, MAX_RETRY_AFTER_MILLIS);
        }

        private String encode() {
            return program + "," + periodStartMillis + "," + retryAfterMillis + "," + (statesOverdue ? 1 : 0);
        }

        private static Details decode(String text) {
            String[] numbers = text.split(",", -1);
            if (numbers.length != 4) {
                throw new IllegalArgumentException("a job message needs 4 details or none, not " + numbers.length);
            }
            return new Details(
                    Long.parseLong(numbers[0]),
                    Long.parseLong(numbers[1]),
                    Long.parseLong(numbers[2]),
                    Long.parseLong(numbers[3]) != 0);
        }
    }

    public enum Step {
        /** Asks whether the run is due. */
        CHECK,
        /** Asks the same, and claims the one place that the caller's host has in the queue. */
        WAIT,
        /** Begins an attempt if the run is due and the caller's lease holds the lock. */
        BEGIN,
        END,
        /** Gives the attempt back, because the work could not be started. */
        CANCEL;

        /** Whether the step reports on an attempt that has already begun. */
        public boolean isReport() {
            return this == END || this == CANCEL;
        }
    }

    /**
     * @throws IllegalArgumentException if a number is out of range, the resource has no exclusive locks, or the run
     *     does not fit the schedule
     */
    public JobMessage {
        if (!job.type().hasModes()) {
            throw new IllegalArgumentException("a job needs a plain lock, such as /nightly, not '" + job + "'");
        }
        requireRange("retries", retries, MAX_RETRIES);
        requireRange("overdue time", overdueMillis, MAX_OVERDUE_MILLIS);
        if (schedule == null
                ? run.isScheduled() && !step.isReport()
                : period != null || !(run.isNamed() || run.equals(schedule.run(0)))) {
            throw new IllegalArgumentException("the run " + run + " is not the first time of the message's schedule");
        }
    }

    /** Creates a message without a schedule. */
    public JobMessage(
            Step step,
            ResourceName job,
            @Nullable JobPeriod period,
            RunId run,
            long caller,
            long clockMillis,
            int retries,
            long overdueMillis,
            int status,
            Details details) {
        this(step, job, period, run, caller, clockMillis, retries, overdueMillis, status, details, null);
    }

    /** Creates a plain message. */
    public JobMessage(
            Step step,
            ResourceName job,
            @Nullable JobPeriod period,
            RunId run,
            long caller,
            long clockMillis,
            int retries,
            long overdueMillis,
            int status) {
        this(step, job, period, run, caller, clockMillis, retries, overdueMillis, status, Details.NONE);
    }

    private static void requireRange(String what, long value, long max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(what + " " + value + " is not between 0 and " + max);
        }
    }

    /** Returns a later message of the same call. A report is always plain, because it needs no details. */
    public JobMessage next(Step nextStep, long elapsedMillis, int exitStatus) {
        return new JobMessage(
                nextStep,
                job,
                period,
                run,
                caller,
                clockMillis + elapsedMillis,
                retries,
                overdueMillis,
                exitStatus,
                nextStep.isReport() ? Details.NONE : details,
                nextStep.isReport() ? null : schedule);
    }

    public JobMessage with(Details other) {
        return new JobMessage(
                step, job, period, run, caller, clockMillis, retries, overdueMillis, status, other, schedule);
    }

    /** Whether the message concerns a cron expression, so that a server below table level 8 cannot read it. */
    public boolean isScheduled() {
        return schedule != null || run.isScheduled();
    }

    private boolean isPlain() {
        // The first call of a record's equals method would slow down the start of the flom command.
        return details.encode().equals(Details.NONE.encode());
    }

    /**
     * Returns the form in which the protocol and the replicated log carry the message, with one character for each
     * byte.
     */
    public String encode() {
        return String.join(
                " ",
                PREFIX + step.name() + (isPlain() ? "" : "+" + details.encode()),
                schedule != null ? schedule.encode() : period == null ? "" : period.toString(),
                Integer.toString(run.minutes()),
                Long.toString(run.boundary()),
                run.name(),
                Long.toString(caller),
                Long.toString(clockMillis),
                Integer.toString(retries),
                Long.toString(overdueMillis),
                Integer.toString(status),
                job.bytesAsText());
    }

    /**
     * Reads an encoded message.
     *
     * @throws IllegalArgumentException if the text is not a valid result of {@link #encode}
     */
    public static JobMessage decode(String text) {
        String[] fields = text.split(" ", FIELDS);
        ResourceName job = fields.length < FIELDS ? null : ResourceName.ofBytesAsText(fields[FIELDS - 1]);
        if (job == null || !text.startsWith(PREFIX)) {
            throw new IllegalArgumentException(
                    "a job message needs " + FIELDS + " fields, of which the last is a resource name");
        }
        String[] head = fields[0].substring(PREFIX.length()).split("[+]", 2);
        boolean hasSchedule = fields[1].startsWith(JobSchedule.PREFIX);
        return new JobMessage(
                Step.valueOf(head[0]),
                job,
                fields[1].isEmpty() || hasSchedule ? null : JobPeriod.parse(fields[1]),
                new RunId(Integer.parseInt(fields[2]), Long.parseLong(fields[3]), fields[4]),
                Long.parseLong(fields[5]),
                Long.parseLong(fields[6]),
                Integer.parseInt(fields[7]),
                Long.parseLong(fields[8]),
                Integer.parseInt(fields[9]),
                head.length == 1 ? Details.NONE : Details.decode(head[1]),
                hasSchedule ? JobSchedule.decode(fields[1]) : null);
    }
}
