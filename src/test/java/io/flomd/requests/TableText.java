package io.flomd.requests;

import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeaseView;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes a table as lines of text, so that the server's table can be compared with the reference table. The lines
 * omit session and request ids, because the clients choose those. Not thread-safe.
 */
final class TableText {
    static final long START_MICROS = 1_800_000_000_000_000L;
    static final long MINUTE_MICROS = 60_000_000;
    static final long HOUR_MICROS = 60 * MINUTE_MICROS;

    /** The open connections that have requested a lock. */
    private final Set<SessionId> connections = new HashSet<>();

    private final Map<SessionId, LeaseKey> leases = new HashMap<>();

    /** @param token the fencing token of a holder, or 0 for a waiter */
    record Claim(SessionId session, long request, long token) {}

    void onApplied(LockCommand command, List<LockEffect> effects) {
        if (command instanceof LockCommand.Acquire acquire) {
            connections.add(acquire.session());
        }
        for (LockEffect effect : effects) {
            if (effect instanceof LockEffect.SessionEnded ended) {
                connections.remove(ended.session());
                leases.remove(ended.session());
            } else if (effect instanceof LockEffect.LeaseReply reply
                    && reply.status() == LeaseStatus.OPENED
                    && command instanceof LeaseCommand.Open open) {
                leases.put(reply.session(), open.key());
            }
        }
    }

    private static List<LockView.Resource> resources(LockView view) {
        return view.resources().stream()
                .sorted(Comparator.comparing(LockView.Resource::name))
                .toList();
    }

    private static List<LockView.Waiter> awaitingCreation(LockView view) {
        return view.awaitingCreation().stream()
                .sorted(Comparator.comparing(LockView.Waiter::name).thenComparingLong(LockView.Waiter::sinceMicros))
                .toList();
    }

    /**
     * Returns all holders and waiters. If two tables have the same description, equal indexes refer to the same claim.
     */
    static List<Claim> claims(LockView view) {
        List<Claim> claims = new ArrayList<>();
        for (LockView.Resource resource : resources(view)) {
            resource.holders()
                    .forEach(holder -> claims.add(new Claim(holder.session(), holder.request(), holder.token())));
            resource.waiters().forEach(waiter -> claims.add(new Claim(waiter.session(), waiter.request(), 0)));
        }
        awaitingCreation(view).forEach(waiter -> claims.add(new Claim(waiter.session(), waiter.request(), 0)));
        return claims;
    }

    List<String> lines(LockView view, Function<LeaseKey, @Nullable LeaseView> views) {
        List<String> lines = new ArrayList<>();
        for (LockView.Resource resource : resources(view)) {
            lines.add(resource.name() + " with lifespan " + resource.lifespanMillis());
            for (LockView.Holder holder : resource.holders()) {
                lines.add("  holds " + holder.name() + " " + holder.mode() + " x" + holder.quantity() + " #"
                        + holder.token() + (holder.element() == null ? "" : " '" + holder.element() + "'")
                        + describe(holder.sinceMicros(), holder.options())
                        + owner(holder.session(), holder.request(), views));
            }
            resource.waiters().forEach(waiter -> lines.add("  awaits " + describe(waiter, views)));
        }
        awaitingCreation(view).forEach(waiter -> lines.add("awaits the creation of " + describe(waiter, views)));
        lines.add(connections.size() + " connections, " + leases.size() + " leases");
        return lines;
    }

    private String describe(LockView.Waiter waiter, Function<LeaseKey, @Nullable LeaseView> views) {
        return waiter.name() + " " + waiter.mode() + " x" + waiter.quantity()
                + describe(waiter.sinceMicros(), waiter.options()) + owner(waiter.session(), waiter.request(), views);
    }

    private static String describe(long sinceMicros, AcquireOptions options) {
        String reason = options.reason();
        return " since " + minutes(sinceMicros - START_MICROS)
                + (options.priority() == 0 ? "" : " priority=" + options.priority())
                + (options.group() == null ? "" : " group=" + options.group())
                + (options.element() == null ? "" : " element=" + options.element())
                // Use only the first word of the reason, because the server appends the operator's name.
                + (reason == null ? "" : " reason=" + reason.split(" ", 2)[0])
                + (options.takesOver() ? " take-over" : "");
    }

    private String owner(SessionId session, long request, Function<LeaseKey, @Nullable LeaseView> views) {
        LeaseKey key = leases.get(session);
        LeaseView lease = key == null ? null : views.apply(key);
        if (lease == null) {
            return session.isKept() ? ", kept" : "";
        }
        long leftMicros = lease.requests().stream()
                .filter(reply -> reply.request() == request)
                .mapToLong(LockEffect.LeaseReply::leftMicros)
                .sum();
        return ", lease of " + minutes(lease.ttlMicros()) + (leftMicros == 0 ? "" : ", ends in " + minutes(leftMicros));
    }

    /**
     * Formats a duration, rounded to whole minutes. Rounding is needed because clients subtract the elapsed real time
     * from the durations that they send.
     */
    private static String minutes(long micros) {
        return (micros + MINUTE_MICROS / 2) / MINUTE_MICROS + " min";
    }
}
