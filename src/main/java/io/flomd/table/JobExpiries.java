package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.JobHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Orders the jobs by the earliest time at which they can expire, so that making room needs no scan of all jobs. */
final class JobExpiries {
    private record Entry(long millis, ResourceName job) {}

    private final NavigableSet<Entry> entries =
            new TreeSet<>(Comparator.comparingLong(Entry::millis).thenComparing(Entry::job));

    void add(JobHistory job) {
        entries.add(new Entry(job.earliestExpiryMillis(), job.name()));
    }

    void remove(JobHistory job) {
        entries.remove(new Entry(job.earliestExpiryMillis(), job.name()));
    }

    /** Returns the jobs that may have expired. */
    List<ResourceName> before(long nowMillis) {
        List<ResourceName> jobs = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.millis >= nowMillis) {
                break;
            }
            jobs.add(entry.job);
        }
        return jobs;
    }
}
