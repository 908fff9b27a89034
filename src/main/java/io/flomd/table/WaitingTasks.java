package io.flomd.table;

import io.flomd.resource.TaskName;
import io.flomd.table.collection.ShrinkingMap;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Waiting requests by task, and by each task around it. Not thread-safe. */
final class WaitingTasks {
    /** By arrival number, so that the order is equal on all nodes and in a restored table. */
    private final ShrinkingMap<String, NavigableMap<Long, Claim>> byTask = new ShrinkingMap<>();

    void add(Claim waiter) {
        for (String task = waiter.task; task != null; task = TaskName.outerOf(task)) {
            NavigableMap<Long, Claim> waiters = byTask.get(task);
            if (waiters == null) {
                waiters = new TreeMap<>();
                byTask.put(task, waiters);
            }
            waiters.put(waiter.arrival, waiter);
        }
    }

    void remove(Claim waiter) {
        for (String task = waiter.task; task != null; task = TaskName.outerOf(task)) {
            NavigableMap<Long, Claim> waiters = byTask.get(task);
            if (waiters != null) {
                waiters.remove(waiter.arrival);
                if (waiters.isEmpty()) {
                    byTask.remove(task);
                }
            }
        }
        waiter.outermostWaiting = null;
    }

    /** Returns the requests of the task and of the tasks within it, in order of arrival. */
    Collection<Claim> of(@Nullable String task) {
        NavigableMap<Long, Claim> waiters = task == null ? null : byTask.get(task);
        return waiters == null ? List.of() : waiters.values();
    }

    /**
     * Records that the task makes another request. So it has abandoned its earlier one, even if the table does not know
     * this yet. The tasks around it no longer wait for earlier requests of other tasks within them.
     */
    void onNewRequest(@Nullable String task, MemoryAccount memory) {
        for (Claim earlier : List.copyOf(of(task))) {
            if (earlier.task != null && earlier.task.equals(task)) {
                Resource resource = earlier.attachment.resource;
                remove(earlier);
                resource.countTask(earlier, -1);
                earlier.task = null;
                memory.recount(resource);
                updateCompound(earlier);
            }
        }
        for (String around = task; around != null; around = TaskName.outerOf(around)) {
            NavigableMap<Long, Claim> waiters = byTask.get(around);
            // The task has continued after all requests before this one.
            Claim last = waiters == null ? null : waiters.lastEntry().getValue();
            if (last != null && last.task != null && waits(around, last)) {
                int end = last.task.indexOf(TaskName.SEPARATOR, around.length() + 1);
                last.outermostWaiting = end < 0 ? last.task : last.task.substring(0, end);
                updateCompound(last);
            }
        }
    }

    /** The next parts of a compound request have the same relation to the task as this one. */
    private static void updateCompound(Claim waiter) {
        CompoundRequest compound = waiter.compound();
        if (compound != null) {
            compound.task = waiter.task;
            compound.outermostWaiting = waiter.outermostWaiting;
        }
    }

    /** Whether the task certainly waits for this request, which is its own or of a task within it. */
    static boolean waits(String task, Claim request) {
        return request.outermostWaiting == null || task.length() >= request.outermostWaiting.length();
    }
}
