package io.flomd.network.matrix;

/**
 * One host's call of a scheduled job.
 *
 * @param job what the job did
 * @param message what flom printed
 * @param exited when flom exited in epoch milliseconds, or {@link Long#MAX_VALUE} if it is still running
 */
record Call(Trace job, String message, long exited) {
    boolean reportedFailure() {
        return !job.reportedSuccess() && !message.isBlank();
    }

    boolean exitedWith(int status) {
        return job.status().orElse(-1) == status;
    }
}
