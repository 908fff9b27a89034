package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.JobRun.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link RunIdMemory} for each job whose run IDs have outgrown its history, and enforces their limits. */
final class JobRunIds {
    private final JobMemory memory;
    private final Map<ResourceName, RunIdMemory> byJob = new TreeMap<>();

    JobRunIds(JobMemory memory) {
        this.memory = memory;
    }

    /** Returns null if the job has no run IDs beyond its history. */
    @Nullable
    RunIdMemory of(ResourceName job) {
        return byJob.get(job);
    }

    /** Returns the jobs that have run IDs beyond their history. */
    List<ResourceName> jobs() {
        return List.copyOf(byJob.keySet());
    }

    /** Returns the success of a run, or else its newest attempt that counts, or null. */
    @Nullable
    JobRun outcome(JobHistory job, RunId id) {
        JobRun listed = job.outcome(id);
        if (listed != null && listed.outcome() == Outcome.SUCCEEDED) {
            return listed;
        }
        RunIdMemory ids = id.isNamed() ? byJob.get(job.name()) : null;
        JobRun kept = ids == null ? null : ids.find(id);
        return kept == null
                        || (listed != null && kept.outcome() != Outcome.SUCCEEDED && listed.attempt() >= kept.attempt())
                ? listed
                : kept;
    }

    /** Keeps the outcome of a named run whose attempt leaves the history. */
    void remember(JobHistory job, JobRun dropped) {
        if (dropped.id().isNamed() && dropped.equals(outcome(job, dropped.id()))) {
            change(job.name(), ids -> ids.put(dropped));
        }
    }

    /** The latest IDs never expire, so that they stay known however many attempts at periods follow them. */
    void expire(JobHistory job, long nowMillis) {
        RunIdMemory known = byJob.get(job.name());
        if (known != null && known.hasOld(nowMillis)) {
            Set<String> listed = new TreeSet<>();
            for (JobRun run : job.runs()) {
                if (run.id().isNamed()) {
                    listed.add(run.id().name());
                }
            }
            change(job.name(), ids -> ids.expire(nowMillis, JobHistory.MAX_RUNS - listed.size()));
        }
    }

    /** Changes the run IDs of a job, and counts their memory. */
    void change(ResourceName job, Consumer<RunIdMemory> change) {
        RunIdMemory ids = byJob.computeIfAbsent(job, absent -> new RunIdMemory());
        long before = RunIdMemory.bytesOf(ids.size());
        change.accept(ids);
        memory.add(RunIdMemory.bytesOf(ids.size()) - before);
        if (ids.size() == 0) {
            byJob.remove(job);
        }
    }

    void forget(ResourceName job) {
        memory.add(-RunIdMemory.bytesOf(count(job)));
        byJob.remove(job);
    }

    /** Whether the job has run IDs beyond its history, and is close to a limit at which new ones are refused. */
    boolean isNearlyFull(ResourceName job, long nowMillis) {
        RunIdMemory ids = byJob.get(job);
        double many = JobMemory.NEARLY_FULL * RunIdMemory.MAX_IDS;
        return ids != null && (memory.isNearlyFull() || (ids.size() >= many && ids.countRecent(nowMillis) >= many));
    }

    boolean hasRoomForAnother(JobHistory job) {
        return count(job.name()) < RunIdMemory.MAX_IDS && hasBytesForAnother(job);
    }

    /** A new ID needs memory only if its attempt pushes another one out of the history. */
    boolean hasBytesForAnother(JobHistory job) {
        long more = RunIdMemory.bytesOf(count(job.name()) + 1) - RunIdMemory.bytesOf(count(job.name()));
        return job.runs().size() < JobHistory.MAX_RUNS || more == 0 || memory.hasRoomFor(more);
    }

    private int count(ResourceName job) {
        RunIdMemory ids = byJob.get(job);
        return ids == null ? 0 : ids.size();
    }
}
