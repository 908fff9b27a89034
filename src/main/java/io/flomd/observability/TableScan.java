package io.flomd.observability;

import io.flomd.resource.LockReasons;
import io.flomd.resource.ResourceName;
import io.flomd.table.Jobs;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.RequestView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of one pass over the lock table. Times are microseconds since the epoch, or {@link Long#MAX_VALUE} for
 * none.
 */
final class TableScan {
    long oldestHoldMicros = Long.MAX_VALUE;
    /** The oldest hold that is expected to end, which excludes those of leaders. */
    long oldestWorkMicros = Long.MAX_VALUE;
    /** The oldest wait that delays some work. */
    long oldestBlockedMicros = Long.MAX_VALUE;

    long longestQueue;
    long longestBlockedQueue;

    // A resource may span several pages, with its holders first. These fields describe the one that is being read.
    private @Nullable ResourceName current;
    private final Set<ResourceName> led = new HashSet<>();
    private long queue;
    private long blockedQueue;

    void add(LockPage page, Jobs jobs) {
        for (LockView.Resource resource : page.view().resources()) {
            if (!resource.name().equals(current)) {
                current = resource.name();
                led.clear();
                queue = 0;
                blockedQueue = 0;
            }
            resource.holders().forEach(holder -> addHolder(holder, page));
            for (LockView.Waiter waiter : resource.waiters()) {
                longestQueue = Math.max(longestQueue, ++queue);
                if (!isStandby(waiter) && !waitsForJob(waiter, namesOf(waiter, page), jobs)) {
                    longestBlockedQueue = Math.max(longestBlockedQueue, ++blockedQueue);
                    oldestBlockedMicros = Math.min(oldestBlockedMicros, waiter.sinceMicros());
                }
            }
        }
        for (LockView.Waiter waiter : page.view().awaitingCreation()) {
            oldestBlockedMicros = Math.min(oldestBlockedMicros, waiter.sinceMicros());
        }
    }

    private void addHolder(LockView.Holder holder, LockPage page) {
        // A kept or stopping lock has no client that could hang, and it becomes free by itself.
        if (holder.session().isKept()) {
            if (isCandidate(holder.options()) && page.stopping().contains(holder.session())) {
                // The other candidates still stand by while the former leader stops.
                led.add(holder.name());
            }
            return;
        }
        oldestHoldMicros = Math.min(oldestHoldMicros, holder.sinceMicros());
        if (isCandidate(holder.options())) {
            led.add(holder.name());
        } else {
            oldestWorkMicros = Math.min(oldestWorkMicros, holder.sinceMicros());
        }
    }

    /** An attempt that hangs raises the alerts of its job, so the callers behind it need none of their own. */
    private static boolean waitsForJob(LockView.Waiter waiter, List<ResourceName> requested, Jobs jobs) {
        return jobs.awaitsOutcome(waiter.session(), requested) || jobs.waitsBehindAttempt(waiter.session(), requested);
    }

    private boolean isStandby(LockView.Waiter waiter) {
        return isCandidate(waiter.options()) && led.contains(waiter.name());
    }

    private static boolean isCandidate(AcquireOptions options) {
        return LockReasons.ELECTION.equalsIgnoreCase(options.reason());
    }

    /** Returns the names of all locks in the waiter's request. */
    private static List<ResourceName> namesOf(LockView.Waiter waiter, LockPage page) {
        RequestView request = page.requests().get(new RequestView.Id(waiter.session(), waiter.request()));
        return request == null
                ? List.of(waiter.name())
                : request.parts().stream().map(RequestView.Part::name).toList();
    }
}
