package io.flomd.embedded;

import io.flomd.table.model.JobHistory;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Controls the records of scheduled jobs in a test's embedded server. Inject it into the test. Each test method starts
 * without records.
 */
public final class FlomTestJobs {
    /** Supplies null until the application has needed the server. */
    private final Supplier<@Nullable EmbeddedServer> server;

    FlomTestJobs(Supplier<@Nullable EmbeddedServer> server) {
        this.server = server;
    }

    /**
     * Makes each job with a period due again, whether its run has succeeded or failed. Jobs that have only run IDs keep
     * their outcomes. No clock is changed.
     *
     * @throws IllegalStateException if such a job is running
     */
    public void beginNextPeriod() {
        EmbeddedServer started = server.get();
        if (started == null) {
            return;
        }
        List<JobHistory> periodic = started.jobs().stream()
                .filter(job -> job.runs().stream().anyMatch(run -> !run.id().isNamed()))
                .toList();
        for (JobHistory job : periodic) {
            if (job.running() != null) {
                throw new IllegalStateException(
                        "the next period cannot begin, because the job '" + job.name() + "' is still running");
            }
        }
        started.forget(periodic);
    }

    /** Forgets all jobs that are not running. */
    void forgetAll() {
        EmbeddedServer started = server.get();
        if (started != null) {
            started.forget(started.jobs());
        }
    }
}
