package io.flomd.network.matrix;

import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * What a job wrote and how its client exited.
 *
 * @param steps the times at which the job worked, in epoch milliseconds
 * @param done whether the job completed its work
 * @param status the exit status, or empty if the client is still running
 * @param earlierAttempts how often the client had exited without running the job, and was started again
 * @param lostBeforeWork when the first of those attempts exited, if it had got its lock and reported its loss
 */
record Trace(List<Long> steps, boolean done, OptionalInt status, int earlierAttempts, OptionalLong lostBeforeWork) {
    Trace(List<Long> steps, boolean done, OptionalInt status, int earlierAttempts) {
        this(steps, done, status, earlierAttempts, OptionalLong.empty());
    }

    /** Whether the client has ever exited without running its job. */
    boolean gaveUp() {
        return earlierAttempts > 0 || (!ran() && status.isPresent());
    }

    boolean ran() {
        return !steps.isEmpty();
    }

    long first() {
        return steps.get(0);
    }

    long last() {
        return steps.get(steps.size() - 1);
    }

    boolean reportedSuccess() {
        return status.equals(OptionalInt.of(0));
    }

    /** Describes the job with times that are relative to the fault. */
    String describe(long faultMillis) {
        String work = ran()
                ? String.format(
                        Locale.ROOT, "%.1f to %.1f s", (first() - faultMillis) / 1e3, (last() - faultMillis) / 1e3)
                : "no work";
        return work
                + (status.isPresent() ? ", status " + status.getAsInt() : ", no exit")
                + (earlierAttempts > 0 ? ", attempt " + (earlierAttempts + 1) : "");
    }
}
