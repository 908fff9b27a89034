package io.flomd.admin.api;

import io.flomd.admin.Claim;
import io.flomd.engine.LockEngine;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.RequestView;
import io.flomd.table.model.ViewQuery;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds out for how long a revoked lock can stay in place while its holder stops. Zero means that it is free. */
final class StopTimes {
    private StopTimes() {}

    /** Returns the longest stop time that these effects begin. */
    static Duration begunBy(List<LockEffect> effects) {
        long micros = 0;
        for (LockEffect effect : effects) {
            if (effect instanceof LockEffect.Kept kept && kept.isStopping()) {
                micros = Math.max(micros, kept.leftMicros());
            }
        }
        return Duration.ofNanos(micros * 1_000);
    }

    /** Returns the longest time that the lock, or one of its child locks, has left if it is already stopping. */
    static Duration leftOf(Claim lock, LockEngine engine) {
        LockView.Holder holder = lock.lock();
        Duration own =
                lock.isStopping() ? left(engine.view(ViewQuery.ofSession(holder.session(), 2)), holder) : Duration.ZERO;
        RequestView request = lock.request();
        if (request == null || request.part(holder.name()).children() == 0) {
            return own;
        }
        ResourceName children = holder.name().under(holder.name(), holder.token());
        LockPage page = engine.view(
                ViewQuery.ofName(children, LockTable.MAX_LOST_PER_COMMAND).only(ViewQuery.Part.RESOURCES));
        return page.view().resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .filter(child -> child.name().isSameOrBelow(children))
                .map(child -> left(page, child))
                .reduce(own, StopTimes::longer);
    }

    private static Duration left(LockPage page, LockView.Holder holder) {
        long micros = page.stopping().contains(holder.session()) ? page.leases().getOrDefault(holder.session(), 0L) : 0;
        return Duration.ofNanos(micros * 1_000);
    }

    static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    /** Returns the time for a response, which omits zero. */
    static @Nullable Long millis(Duration time) {
        return time.isZero() ? null : time.plusNanos(999_999).toMillis();
    }

    /** Formats the time as an upper bound, such as {@code 7 s}. */
    static String text(Duration time) {
        return time.plusNanos(999_999_999).toSeconds() + " s";
    }
}
