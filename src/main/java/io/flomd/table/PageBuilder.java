package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.Session.CreationWait;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.RequestView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.ViewCursor;
import io.flomd.table.model.ViewCursor.Kind;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.model.ViewQuery.Part;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a view, starting at the cursor of the query. Every examined item counts against the page limit,
 * even if it is filtered out, so the limit also bounds the time needed to build the page.
 */
final class PageBuilder {
    private static final NavigableSet<ResourceName> NO_NAMES = Collections.emptyNavigableSet();

    private final LockTable table;
    private final ViewQuery query;
    /** The session that the query selects, or null if it selects none or the session does not exist. */
    private final @Nullable Session session;
    /** The session's requests that wait for creation, by resource. */
    private final NavigableMap<ResourceName, List<CreationWait>> sessionWaits = new TreeMap<>();

    private final NavigableSet<ResourceName> existing;
    private final NavigableSet<ResourceName> awaited;
    private final List<LockView.Resource> resources = new ArrayList<>();
    private final List<LockView.Waiter> awaiting = new ArrayList<>();
    private final Map<SessionId, SessionInfo> sessions = new LinkedHashMap<>();
    private final Map<SessionId, Long> leases = new LinkedHashMap<>();
    private final Map<SessionId, Long> absent = new LinkedHashMap<>();
    private final Set<SessionId> stopping = new LinkedHashSet<>();
    private final Map<RequestView.Id, RequestView> requests = new LinkedHashMap<>();
    private long remaining;
    private boolean full;
    private @Nullable ViewCursor position;

    private PageBuilder(LockTable table, ViewQuery query) {
        this.table = table;
        this.query = query;
        this.session = query.session() == null ? null : table.sessions.get(query.session());
        this.remaining = query.limit();
        this.position = query.after();
        if (session != null) {
            for (CreationWait wait : session.creationWaits().values()) {
                sessionWaits
                        .computeIfAbsent(wait.request.resource().resource(), name -> new ArrayList<>())
                        .add(wait);
            }
        }
        this.existing = query.part() == Part.AWAITED_CREATIONS ? NO_NAMES : existing();
        this.awaited = query.part() == Part.RESOURCES ? NO_NAMES : awaited();
    }

    static LockPage page(LockTable table, ViewQuery query) {
        PageBuilder page = new PageBuilder(table, query);
        boolean isLast = page.scan();
        return new LockPage(
                new LockView(table.state.nowMicros, List.copyOf(page.resources), List.copyOf(page.awaiting)),
                Collections.unmodifiableMap(page.sessions),
                Collections.unmodifiableMap(page.leases),
                Collections.unmodifiableMap(page.absent),
                Collections.unmodifiableSet(page.stopping),
                Collections.unmodifiableMap(page.requests),
                isLast ? null : page.position);
    }

    /** Fills the page. Returns whether it is the last one. */
    private boolean scan() {
        ViewCursor from = query.after();
        ResourceName last = from == null ? null : from.name();
        if (from != null && from.isInside()) {
            scan(from.name(), from);
        }
        while (!full) {
            last = next(last);
            if (last == null) {
                return true;
            }
            scan(last, null);
        }
        return false;
    }

    private NavigableSet<ResourceName> existing() {
        ResourceName asked = query.name();
        if (asked != null) {
            return table.resources.contains(asked.resource()) ? withChildren(asked.resource()) : NO_NAMES;
        } else if (query.session() == null) {
            return table.resources.names();
        }
        NavigableSet<ResourceName> names = new TreeSet<>();
        if (session != null) {
            for (Attachment attachment : session.attachments().values()) {
                if (!attachment.isIdle()) {
                    names.add(attachment.resource.name);
                }
            }
        }
        return names;
    }

    /** Returns the resource and, if the query wants them, the internal resources of its child locks. */
    private NavigableSet<ResourceName> withChildren(ResourceName resource) {
        NavigableSet<ResourceName> names = only(resource);
        if (query.withChildren()) {
            // The internal names differ only in their tokens, which begin with the digits 1 to 9.
            ResourceName first = resource.under(resource, 0);
            String prefix = first.bytesAsText().substring(0, first.bytesAsText().length() - 1);
            for (ResourceName name : table.resources.names().subSet(first, ResourceName.ofPath(prefix + ':'))) {
                if (names.size() > LockTable.MAX_CHILDREN) {
                    break;
                }
                names.add(name);
            }
        }
        return names;
    }

    private NavigableSet<ResourceName> awaited() {
        ResourceName asked = query.name();
        if (asked != null) {
            return table.creationWaits.countFor(asked.resource()) > 0 ? only(asked.resource()) : NO_NAMES;
        }
        return query.session() == null ? table.creationWaits.names() : sessionWaits.navigableKeySet();
    }

    private static NavigableSet<ResourceName> only(ResourceName name) {
        return new TreeSet<>(List.of(name));
    }

    /**
     * Returns the next name after {@code last} that has the query's prefix, or null if there is none. Both existing
     * resources and resources whose creation is awaited are considered.
     */
    private @Nullable ResourceName next(@Nullable ResourceName last) {
        ResourceName start = ResourceName.lowerBound(query.prefix());
        boolean begins = last == null || last.compareTo(start) < 0;
        ResourceName one = begins ? existing.ceiling(start) : existing.higher(last);
        ResourceName other = begins ? awaited.ceiling(start) : awaited.higher(last);
        ResourceName name = other == null || (one != null && one.compareTo(other) < 0) ? one : other;
        return name != null && name.bytesAsText().startsWith(start.bytesAsText()) ? name : null;
    }

    /** Adds the holders, waiters and creation waits of one resource, starting after the cursor if there is one. */
    private void scan(ResourceName name, @Nullable ViewCursor from) {
        Resource resource = table.resources.get(name);
        if (resource != null && (from == null || from.kind() != Kind.AWAITED) && existing.contains(name)) {
            scan(resource, from);
        }
        if (!full && query.part() != Part.RESOURCES) {
            for (CreationWait wait : waits(name, numberIn(from, Kind.AWAITED))) {
                if (!count(name, Kind.AWAITED, wait.arrival, wait.request.resource())) {
                    return;
                }
                if (canConflict(wait.request.resource())) {
                    add(wait);
                }
            }
        }
        if (!full) {
            position = ViewCursor.after(name);
        }
    }

    private void scan(Resource resource, @Nullable ViewCursor from) {
        if (from == null && !count(resource.name, Kind.RESOURCE, 0, resource.name)) {
            return;
        }
        Attachment own = session == null ? null : session.attachments().get(resource.name);
        boolean holdersAreDone = from != null && from.kind() == Kind.WAITER;
        List<LockView.Holder> holders =
                holdersAreDone ? List.of() : scanHolders(resource, own, numberIn(from, Kind.HOLDER));
        List<LockView.Waiter> waiters = scanWaiters(resource, own, numberIn(from, Kind.WAITER));
        ResourceName asked = query.name();
        boolean isOfChildren = asked != null && !asked.resource().equals(resource.name);
        if ((from == null && !isOfChildren) || !holders.isEmpty() || !waiters.isEmpty()) {
            resources.add(new LockView.Resource(
                    resource.name, resource.name.type(), resource.lifespanMillis, holders, waiters));
        }
    }

    /** @param own the attachment of the queried session, or null to scan the holders of all sessions */
    private List<LockView.Holder> scanHolders(Resource resource, @Nullable Attachment own, long afterToken) {
        Iterable<Claim> claims = own == null
                ? resource.holders.after(afterToken, holder -> holder.token)
                : after(own.holders, afterToken, holder -> holder.token);
        List<LockView.Holder> holders = new ArrayList<>();
        for (Claim claim : claims) {
            if (!count(resource.name, Kind.HOLDER, claim.token, claim.name)) {
                break;
            }
            if (isSelected(claim)) {
                holders.add(holder(claim));
            }
        }
        return List.copyOf(holders);
    }

    /** @param own the attachment of the queried session, or null to scan the waiters of all sessions */
    private List<LockView.Waiter> scanWaiters(Resource resource, @Nullable Attachment own, long afterOrder) {
        Iterable<Claim> claims = own == null
                ? resource.waitersAfter(afterOrder)
                : after(own.waiters, afterOrder, waiter -> waiter.order);
        List<LockView.Waiter> waiters = new ArrayList<>();
        for (Claim claim : claims) {
            if (!count(resource.name, Kind.WAITER, claim.order, claim.name)) {
                break;
            }
            if (isSelected(claim)) {
                waiters.add(waiter(claim));
            }
        }
        return List.copyOf(waiters);
    }

    /**
     * If the previous page ended at an item of this kind, returns the number of that item. Otherwise returns
     * {@link Long#MIN_VALUE}.
     */
    private static long numberIn(@Nullable ViewCursor from, Kind kind) {
        return from != null && from.kind() == kind ? from.number() : Long.MIN_VALUE;
    }

    private Iterable<CreationWait> waits(ResourceName name, long arrival) {
        if (session != null) {
            return after(sessionWaits.getOrDefault(name, List.of()), arrival, wait -> wait.arrival);
        }
        return query.session() == null ? table.creationWaits.after(name, arrival) : List.of();
    }

    /**
     * Returns the items whose number is greater than the given one, sorted by number. Scanning all items is fast
     * enough, because the number of locks per session is limited.
     */
    private static <T> List<T> after(Iterable<T> items, long number, ToLongFunction<T> numberOf) {
        List<T> after = new ArrayList<>();
        for (T item : items) {
            if (numberOf.applyAsLong(item) > number) {
                after.add(item);
            }
        }
        after.sort(Comparator.comparingLong(numberOf));
        return after;
    }

    /** Counts an item against the page limit and moves the cursor to it. Returns false if the page is already full. */
    private boolean count(ResourceName group, Kind kind, long number, ResourceName counted) {
        if (remaining <= 0) {
            full = true;
            return false;
        }
        remaining -= 1 + counted.bytesAsText().length() / ViewQuery.NAME_BYTES;
        position = new ViewCursor(group, kind, number);
        return true;
    }

    /**
     * Whether the name is the one that the query selects, or an ancestor or descendant of it. Always true if the query
     * selects no name.
     */
    private boolean canConflict(ResourceName name) {
        ResourceName asked = query.name();
        return asked == null || name.isSameOrBelow(asked) || asked.isSameOrBelow(name);
    }

    private boolean isSelected(Claim claim) {
        RequestView request = query.withChildren() ? RequestViews.of(table.families, claim) : null;
        return canConflict(claim.name)
                || (request != null && canConflict(request.part(claim.name).name()));
    }

    private void add(CreationWait wait) {
        addSession(wait.session);
        CompoundRequest compound = wait.session.compound(wait.number);
        if (compound != null) {
            requests.put(new RequestView.Id(wait.session.id, wait.number), RequestViews.of(table.families, compound));
        }
        awaiting.add(new LockView.Waiter(
                wait.session.id,
                wait.number,
                wait.request.resource(),
                wait.mode(),
                Resource.effectiveQuantity(wait.request),
                wait.sinceMicros,
                wait.request.options()));
    }

    private void addSession(Session added) {
        sessions.put(added.id, added.info);
        if (added.promise != null && added.isAbsent()) {
            absent.put(added.id, table.promises.remainingMicros(added.promise));
        }
        if (added.stoppingFor != null) {
            stopping.add(added.id);
        }
        if (added.lease != null) {
            leases.put(added.id, table.leases.remainingMicros(added.lease));
        }
    }

    private void addRequest(Claim claim) {
        Session owner = claim.attachment.session;
        addSession(owner);
        if (owner.hasCompounds() || !table.families.isEmpty()) {
            requests.computeIfAbsent(
                    new RequestView.Id(owner.id, claim.request), id -> RequestViews.of(table.families, claim));
        }
    }

    private LockView.Holder holder(Claim claim) {
        addRequest(claim);
        return claim.view();
    }

    private LockView.Waiter waiter(Claim claim) {
        addRequest(claim);
        return new LockView.Waiter(
                claim.session(),
                claim.request,
                claim.name,
                claim.mode,
                claim.quantity,
                claim.sinceMicros,
                claim.options);
    }
}
