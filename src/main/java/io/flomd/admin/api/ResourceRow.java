package io.flomd.admin.api;

import io.flomd.admin.Claim;
import io.flomd.admin.Claim.SessionClient;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.RequestView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.web.ApiJson;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A resource in a list, with the values by which it is selected and sorted. */
final class ResourceRow {
    /** A row shows at most this many holders and this many waiters. */
    private static final int MAX_SHOWN = 3;

    private static final int MAX_PATHS = 8;
    /** Maximum number of holders that are examined to find one that blocks a waiter. */
    private static final int MAX_SEARCHED = 1_000;

    /**
     * The waiters for one name. A tree has one entry for each path with waiters; any other resource has at most one
     * entry.
     */
    private static final class Awaited {
        private final Claim first;
        private final @Nullable Claim blocker;
        /** Number of blocking holders; null if there were too many holders to search. */
        private final @Nullable Integer blockers;

        private int waiters;
        private long longestWaitMicros = Long.MAX_VALUE;

        private Awaited(Claim first, @Nullable Claim blocker, @Nullable Integer blockers) {
            this.blockers = blockers;
            this.first = first;
            this.blocker = blocker;
        }
    }

    final ResourceName name;
    private final boolean exists;
    private final long lifespanMillis;
    private final List<Claim> firstHolders = new ArrayList<>(1);
    /**
     * The holders of a tree that the row does not show. They are needed to find out which holder blocks a waiter, and
     * are discarded once all waiters have been read.
     */
    private List<Claim> others = List.of();

    private final List<SessionInfo> clients = new ArrayList<>(1);

    /** The paths of a tree that are held or awaited, excluding its root. */
    private List<ResourceName> paths = List.of();

    private final List<Claim> firstWaiters = new ArrayList<>(0);
    /** The first few names that requests wait for, in the order of their first waiters. */
    private final List<Awaited> awaited = new ArrayList<>(0);

    /**
     * Other resources that the requests on this resource also involve, either as another lock of the same request or as
     * the parent lock. The rows of those resources show the same requests, so they must be refreshed together with this
     * row.
     */
    private Set<ResourceName> linked = Set.of();

    private int holders;
    int waiters;
    /** Start of the longest hold, in microseconds since the epoch; {@link Long#MAX_VALUE} if there is no holder. */
    long longestHoldMicros = Long.MAX_VALUE;
    /** Start of the longest wait, in microseconds since the epoch; {@link Long#MAX_VALUE} if no request waits. */
    long longestWaitMicros = Long.MAX_VALUE;

    /** @param resource null if the resource does not exist yet, but requests are waiting for it to be created */
    ResourceRow(ResourceName name, LockView.@Nullable Resource resource) {
        this.name = name;
        this.exists = resource != null;
        this.lifespanMillis = resource == null ? 0 : resource.lifespanMillis();
    }

    void add(LockView.Resource part, LockPage page) {
        for (LockView.Holder holder : part.holders()) {
            holders++;
            longestHoldMicros = Math.min(longestHoldMicros, holder.sinceMicros());
            notePath(holder.name());
            noteLinks(page, holder.session(), holder.request());
            clients.add(Objects.requireNonNull(page.sessions().get(holder.session())));
            if (firstHolders.size() < MAX_SHOWN) {
                firstHolders.add(withoutLeaseExpiry(Claim.of(holder, page)));
            } else if (name.type() == ResourceType.HIERARCHICAL && others.size() < MAX_SEARCHED && awaited.isEmpty()) {
                others = others.isEmpty() ? new ArrayList<>() : others;
                others.add(withoutLeaseExpiry(Claim.of(holder, page)));
            }
        }
        part.waiters().forEach(waiter -> add(waiter, page));
        if (!awaited.isEmpty()) {
            others = List.of();
        }
    }

    void add(LockView.Waiter waiter, LockPage page) {
        waiters++;
        notePath(waiter.name());
        noteLinks(page, waiter.session(), waiter.request());
        if (firstWaiters.size() < MAX_SHOWN) {
            firstWaiters.add(withoutLeaseExpiry(Claim.of(waiter, page)));
        }
        Awaited path = awaited(waiter, page);
        if (path != null) {
            path.waiters++;
            path.longestWaitMicros = Math.min(path.longestWaitMicros, waiter.sinceMicros());
        }
        longestWaitMicros = Math.min(longestWaitMicros, waiter.sinceMicros());
    }

    /** Returns the entry for the path that the waiter waits for, or null if the maximum number of paths is reached. */
    private @Nullable Awaited awaited(LockView.Waiter waiter, LockPage page) {
        for (Awaited known : awaited) {
            if (known.first.lock().name().equals(waiter.name())) {
                return known;
            }
        }
        if (awaited.size() == MAX_PATHS) {
            return null;
        }
        Claim first = withoutLeaseExpiry(Claim.of(waiter, page));
        List<Claim> blockers = Stream.of(firstHolders, others)
                .flatMap(List::stream)
                .filter(held -> WaitGraph.blocks(held.lock(), first.lock()))
                .toList();
        boolean searchedAll = firstHolders.size() + others.size() == holders;
        Awaited path =
                new Awaited(first, blockers.isEmpty() ? null : blockers.get(0), searchedAll ? blockers.size() : null);
        awaited.add(path);
        return path;
    }

    private void noteLinks(LockPage page, SessionId session, long number) {
        RequestView request =
                page.requests().isEmpty() ? null : page.requests().get(new RequestView.Id(session, number));
        if (request != null) {
            linked = linked.isEmpty() ? new HashSet<>() : linked;
            for (RequestView.Part part : request.parts()) {
                linked.add(part.name().resource());
                linked.add(part.filedName().resource());
            }
        }
    }

    Set<ResourceName> linked() {
        return linked;
    }

    private void notePath(ResourceName path) {
        if (name.type() == ResourceType.HIERARCHICAL && !path.equals(name)) {
            paths = paths.isEmpty() ? new ArrayList<>(1) : paths;
            paths.add(path);
        }
    }

    /**
     * Returns the claim without the expiry time of its lease. That time would become stale, because renewing a lease
     * does not refresh this row.
     */
    private static Claim withoutLeaseExpiry(Claim claim) {
        SessionClient client = claim.client();
        return client == null || client.session().isKept()
                ? claim
                : new Claim(claim.lock(), new SessionClient(client.session(), client.info(), null), claim.request());
    }

    /**
     * Returns the resource's name if it matches, otherwise the first held or awaited path that matches, or null if none
     * does.
     */
    @Nullable
    ResourceName find(Predicate<ResourceName> wanted) {
        if (wanted.test(name)) {
            return name;
        }
        return paths.stream().filter(wanted).findFirst().orElse(null);
    }

    boolean hasHolder(Predicate<SessionInfo> wanted) {
        return clients.stream().anyMatch(wanted);
    }

    /** @param wanted matches the names that the user searched for */
    ApiModel.ResourceSummary summary(ModelWriter writer, Predicate<ResourceName> wanted) {
        List<ApiModel.Waiter> waiting = new ArrayList<>();
        for (Claim waiter : firstWaiters) {
            waiting.add(writer.waiter(waiter, exists ? waiting.size() + 1L : null, null));
        }
        ResourceName found = find(wanted);
        return new ApiModel.ResourceSummary(
                name.text(),
                name.type().word(),
                exists,
                lifespanMillis,
                holders,
                waiters,
                ModelWriter.timeOrNull(longestHoldMicros),
                ModelWriter.timeOrNull(longestWaitMicros),
                firstHolders.stream().map(writer::holder).toList(),
                waiting,
                awaited.isEmpty() ? null : holder(awaited.get(0).blocker, writer),
                name.type() == ResourceType.HIERARCHICAL && !awaited.isEmpty()
                        ? awaited.stream().map(path -> path(path, writer)).toList()
                        : null,
                found == null || found.equals(name) ? null : found.text());
    }

    private static ApiModel.AwaitedPath path(Awaited path, ModelWriter writer) {
        return new ApiModel.AwaitedPath(
                path.first.lock().name().text(),
                path.waiters,
                writer.waiter(path.first, null, null),
                holder(path.blocker, writer),
                path.blockers,
                ApiJson.time(path.longestWaitMicros));
    }

    private static ApiModel.@Nullable Holder holder(@Nullable Claim holder, ModelWriter writer) {
        return holder == null ? null : writer.holder(holder);
    }
}
