package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.JobCall;
import io.flomd.client.LockRequest;
import io.flomd.client.OncePer;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of a method with {@link Locked#oncePer}. It decides which outcome the server records. Not thread-safe. */
final class ScheduledCall {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledCall.class);

    /** How long another instance may take from its grant to the start of its attempt. */
    private static final Duration ATTEMPT_START = Duration.ofSeconds(1);

    private final JobCall call;

    /** Whether the method has ended, and the log does not say yet that its outcome waits for a server. */
    private boolean owesNotice;

    ScheduledCall(FlomClient client, LockRequest request, OncePer once) {
        this.call = new JobCall(client, request, once, outage -> onOutage(request, outage));
    }

    /** Explains why a finished method does not return. {@link ServerLog} reports all other waits. */
    private void onOutage(LockRequest request, FlomException why) {
        if (owesNotice) {
            owesNotice = false;
            LOG.warn(
                    "The job '{}' has ended, and waits for a server to store its outcome. A shutdown waits too,"
                            + " because the run would otherwise count as lost: {}",
                    request.resource(),
                    why.getMessage());
        }
    }

    boolean isDue() throws InterruptedException {
        return logUnless(call.isDue());
    }

    /** Begins an attempt under the lock. Returns false if the method must be skipped. */
    boolean begin() throws InterruptedException {
        boolean hasBegun = logUnless(call.begin());
        if (hasBegun) {
            call.warnings().forEach(LOG::warn);
        }
        return hasBegun;
    }

    /** Logs that the method is skipped because its lock is busy. */
    void onBusy(LockRequest request) {
        try {
            if (call.isRunElsewhere(ATTEMPT_START)) {
                LOG.debug("Skipped: {}", call.describe());
            } else {
                LOG.warn(
                        "Skipped because one of the locks {} was busy, and no attempt is under way: {}."
                                + " Set waitFor to wait longer.",
                        request.parts().stream().map(LockRequest::resource).toList(),
                        call.describe());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean logUnless(boolean runs) {
        if (!runs) {
            LOG.debug("Skipped: {}", call.describe());
            call.warnings().forEach(LOG::warn);
        }
        return runs;
    }

    /**
     * Records the outcome of a method that has returned. In its caller's transaction, only the commit makes it a
     * success.
     *
     * @param isInterrupted whether the method was told to stop, so that it may have returned early
     */
    void onReturn(ThreadLocks.Call running, @Nullable Object result, boolean isInterrupted) {
        if (isFailure(result)) {
            onFailure(running);
        } else if (isInterrupted) {
            LOG.warn("{}", call.describeInterruption());
            onFailure(running);
        } else if (running.runsInCallerTransaction()) {
            TransactionWatch.beforeRelease(isCommitted -> end(isCommitted ? 0 : JobCall.THROWN));
        } else if (running.hasCommittedWholly() || running.isHeld()) {
            end(0);
        }
    }

    /** Records a failure, unless the lock is lost. The server records that itself. */
    void onFailure(ThreadLocks.Call running) {
        if (running.isHeld()) {
            end(JobCall.THROWN);
        }
    }

    /** Whether a method has returned its failure, in a finished future or in Kotlin's {@code Result}. */
    private static boolean isFailure(@Nullable Object result) {
        if (!(result instanceof Future<?> finished)) {
            // A Result reaches Java boxed or unboxed, and both forms have the documented text.
            return result != null
                    && result.getClass().getName().startsWith("kotlin.Result")
                    && result.toString().startsWith("Failure(");
        }
        try {
            return isFailure(finished.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        } catch (ExecutionException | CancellationException e) {
            return true;
        }
    }

    /** An exception from here would hide the method's own result, and could cause a retry of finished work. */
    private void end(int status) {
        owesNotice = true;
        try {
            call.end(status);
        } catch (FlomException e) {
            LOG.error("{}", e.getMessage());
        }
    }
}
