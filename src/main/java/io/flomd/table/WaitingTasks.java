package io.flomd.table;

import io.flomd.resource.TaskName;
import io.flomd.table.collection.ShrinkingMap;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Indexes each waiting request by its task and by all tasks that enclose that task. Not thread-safe. */
final class WaitingTasks {
    /**
     * The requests of each task are sorted by arrival, so that their order is the same on all nodes and after a
     * restore.
     */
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
     * Records that the task has made a new request. A task waits for only one request at a time, so it must have
     * abandoned its earlier one, even if that is still queued. Likewise, the enclosing tasks are no longer waiting for
     * earlier requests of their other nested tasks.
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
            // Only the newest waiting request of this task needs an update. Each earlier one was updated when the
            // request after it arrived.
            Claim last = waiters == null ? null : waiters.lastEntry().getValue();
            if (last != null && last.task != null && waits(around, last)) {
                int end = last.task.indexOf(TaskName.SEPARATOR, around.length() + 1);
                last.outermostWaiting = end < 0 ? last.task : last.task.substring(0, end);
                updateCompound(last);
            }
        }
    }

    /** Copies the task information to the compound request, if there is one, so that its later parts inherit it. */
    private static void updateCompound(Claim waiter) {
        CompoundRequest compound = waiter.compound();
        if (compound != null) {
            compound.task = waiter.task;
            compound.outermostWaiting = waiter.outermostWaiting;
        }
    }

    /**
     * Whether the task is known to wait for the request. The request must belong to the task or to one of its nested
     * tasks.
     */
    static boolean waits(String task, Claim request) {
        return request.outermostWaiting == null || task.length() >= request.outermostWaiting.length();
    }
}
