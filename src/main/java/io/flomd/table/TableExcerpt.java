package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.Session.CreationWait;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the part of a table that the release of one lock can affect. A dry run applies real commands to the copy,
 * and therefore needs no separate implementation of the locking rules. Immutable.
 */
public final class TableExcerpt {
    private final List<byte[]> segments = new ArrayList<>();
    private final SessionId session;
    private final long lastNumber;
    private final int resources;
    private final long bytes;
    /**
     * For the source address of each copied session, the number of resources that it has created in the original table.
     */
    private final Map<String, Integer> resourcesBySource = new TreeMap<>();

    private TableExcerpt(LockTable table, Session session, TableSnapshot.Contents contents) {
        new TableSnapshot(table, contents).forEachRemaining(segments::add);
        this.session = session.id;
        this.lastNumber = session.lastNumber;
        this.resources = table.resources.size();
        this.bytes = table.bytes();
        for (Session copied : contents.sessions()) {
            String source = copied.hasCompounds() ? copied.info.source() : null;
            if (source != null) {
                resourcesBySource.put(source, table.resources.countOfSource(source));
            }
        }
    }

    /**
     * Copies a resource and everything that is connected to it through compound requests, parents and children. Does
     * not change the table.
     *
     * @param entireSession whether to copy the other resources of the session, too
     * @param max maximum number of resources, holders and waiters to copy. This also bounds the time that copying takes
     * @return null if the session does not exist, or if the copy would be larger than the maximum
     */
    public static @Nullable TableExcerpt of(
            LockTable table, SessionId id, ResourceName name, boolean entireSession, int max) {
        Session session = table.sessions.get(id);
        if (session == null) {
            return null;
        }
        Search search = new Search(table, max);
        search.visit(name);
        if (entireSession) {
            search.expand(session);
        }
        return search.run() ? new TableExcerpt(table, session, search.contents()) : null;
    }

    /**
     * Returns a new table with the copied contents. Its limits and counters are adjusted so that it has as much free
     * capacity as the original table.
     */
    public LockTable restore() {
        LockTable copy = LockTable.restore(segments.iterator());
        LockLimits limits = copy.state.limits;
        long room = limits.get(TableLimit.RESOURCES) - resources;
        copy.state.limits = limits.with(TableLimit.RESOURCES, Math.max(1, copy.resources.size() + room));
        copy.memory.add(bytes - copy.bytes());
        resourcesBySource.forEach(copy.resources::raiseCountOfSource);
        return copy;
    }

    /** Returns the command that the session's connection would submit if it were closed. */
    public LockCommand closing(long nowMicros) {
        return new LockCommand.CloseSession(session, lastNumber + 1, nowMicros);
    }

    /** Collects the connected resources and sessions. Not thread-safe. */
    private static final class Search {
        private final LockTable table;
        private final Set<ResourceName> seen = new LinkedHashSet<>();
        private final Queue<ResourceName> open = new ArrayDeque<>();
        private final List<Resource> resources = new ArrayList<>();
        /** Sessions with their attachments to the collected resources. */
        private final Map<Session, Collection<Attachment>> sessions = new LinkedHashMap<>();
        /** Sessions whose resources have all been added to the search. */
        private final Set<SessionId> expanded = new LinkedHashSet<>();

        private final NavigableMap<Long, Families.Family> families = new TreeMap<>();
        private final NavigableMap<Long, CreationWait> waits = new TreeMap<>();
        private final int max;
        private long remaining;

        Search(LockTable table, int max) {
            this.table = table;
            this.max = max;
            this.remaining = max;
        }

        /** Collects the resources and sessions. Returns false if there are more items than the maximum allows. */
        boolean run() {
            while (remaining >= 0 && !open.isEmpty()) {
                read(open.remove());
            }
            return remaining >= 0;
        }

        void visit(ResourceName name) {
            if (seen.add(name.resource())) {
                open.add(name.resource());
            }
        }

        private void read(ResourceName name) {
            Resource resource = table.resources.get(name);

            remaining -= 1 + table.creationWaits.countFor(name);
            remaining -= resource == null ? 0 : resource.holders.size() + resource.waiterCount();
            if (resource != null && remaining >= 0) {
                resources.add(resource);
                resource.holders.forEach(this::addHolder);
                resource.waitersAfter(Long.MIN_VALUE).forEach(this::add);
            }
            if (remaining >= 0) {
                for (CreationWait wait : table.creationWaits.after(name, Long.MIN_VALUE)) {
                    waits.put(wait.arrival, wait);
                    add(wait.session);
                }
            }
        }

        private void addHolder(Claim holder) {
            add(holder);
            Families.Family own = table.families.ofParent(holder.token);
            if (own != null) {
                families.put(holder.token, own);
                visit(holder.name.under(holder.name, holder.token));
                // Include the sessions of all children explicitly. A child request that is still waiting for another
                // lock has no claim under its parent yet, so visiting the parent's internal path would miss it.
                own.childSessions().forEach(this::expand);
            }
            Families.Family ofKept = table.families.ofKeptChild(holder);
            if (ofKept != null) {
                visit(ofKept.parent.name);
            }
        }

        private void add(Claim claim) {
            Session session = claim.attachment.session;
            add(session);
            if (!expanded.contains(session.id)) {
                Objects.requireNonNull(sessions.get(session)).add(claim.attachment);
            }
        }

        private void add(Session session) {
            if (session.hasCompounds()) {
                expand(session);
            } else {
                sessions.computeIfAbsent(session, added -> new LinkedHashSet<>());
            }
        }

        void expand(Session session) {
            if (!expanded.add(session.id)) {
                return;
            } else if (session.locks() > max || open.size() > max) {
                remaining = -1;
                return;
            }
            sessions.put(session, session.attachments().values());
            session.attachments().keySet().forEach(this::visit);
            session.creationWaits().keySet().forEach(this::visit);
            for (CompoundRequest compound : session.compounds()) {
                for (CompoundRequest.Part part : compound.parts) {
                    visit(part.filedName);
                    visit(part.requested.resource());
                }
            }
        }

        TableSnapshot.Contents contents() {
            resources.sort(Comparator.comparingLong(resource -> resource.order));
            return new TableSnapshot.Contents(
                    resources,
                    sessions.keySet(),
                    session -> Objects.requireNonNull(sessions.get(session)),
                    families.values(),
                    waits.values(),
                    List.of(),
                    List.of(),
                    Map.of());
        }
    }
}
