package io.flomd.observability;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.JobStatus;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Gauges for each scheduled job. Reading the number of jobs adds and removes their series, so a new job appears with
 * the second scrape at the latest. The values are always current. Thread-safe.
 */
public final class JobGauges {
    private static final double MILLIS = 1e3;

    private record Family(LockMeters meter, MultiGauge gauge, ToDoubleFunction<JobHistory> value) {}

    private final List<Family> families = new ArrayList<>();
    private final LockEngine engine;
    private final EngineClock clock;
    private List<ResourceName> registered = List.of();

    /**
     * @param isReady false while the table may be outdated, as during the replay of the log. No job has a series then
     */
    public JobGauges(Meters meters, LockEngine engine, EngineClock clock, BooleanSupplier isReady) {
        this.engine = engine;
        this.clock = clock;
        add(meters, LockMeters.JOB_LAST_SUCCESS, job -> job.successMillis() / MILLIS);
        add(meters, LockMeters.JOB_LAST_DURATION, this::lastDuration);
        add(meters, LockMeters.JOB_FAILED, job -> job.hasFailed(clock.wallMillis()) ? 1 : 0);
        add(meters, LockMeters.JOB_OVERDUE, job -> statusOf(job).isOverdue() ? 1 : 0);
        add(meters, LockMeters.JOB_PAUSED, job -> statusOf(job).pause() == null ? 0 : 1);
        add(meters, LockMeters.JOB_NEARLY_FULL, job -> statusOf(job).isNearlyFull() ? 1 : 0);
        add(meters, LockMeters.JOB_RUNNING, job -> job.running() == null ? 0 : 1);
        meters.gauge(
                LockMeters.JOBS_USAGE, () -> engine.query(table -> table.jobs().usage()));
        meters.gauge(LockMeters.JOBS, () -> updateSeries(isReady.getAsBoolean()));
    }

    private void add(Meters meters, LockMeters meter, ToDoubleFunction<JobHistory> value) {
        families.add(new Family(meter, meters.multiGauge(meter), value));
    }

    private JobStatus statusOf(JobHistory job) {
        return engine.query(table -> table.jobs().statusOf(job, clock.wallMillis()));
    }

    private double lastDuration(JobHistory job) {
        JobRun last = job.lastEnded();
        return last == null ? 0 : last.durationMillis(clock.wallMillis()) / MILLIS;
    }

    private synchronized int updateSeries(boolean isReady) {
        List<ResourceName> names = engine.query(table -> table.jobs().list(clock.wallMillis())).stream()
                .map(JobHistory::name)
                .toList();
        List<ResourceName> shown = isReady ? names : List.of();
        if (!shown.equals(registered)) {
            for (Family family : families) {
                family.gauge.register(
                        shown.stream().map(name -> row(family, name)).toList());
            }
            registered = shown;
        }
        return names.size();
    }

    private MultiGauge.Row<Supplier<Number>> row(Family family, ResourceName name) {
        return MultiGauge.Row.of(Tags.of(family.meter.tagged(name.text())), () -> {
            JobHistory job = engine.query(table -> table.jobs().find(name, clock.wallMillis()));
            return job == null ? Double.NaN : family.value.applyAsDouble(job);
        });
    }
}
