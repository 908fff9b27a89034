package io.flomd.admin.api;

import io.flomd.admin.api.OverviewCache.Overview;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.TablePages;
import io.flomd.journal.Journal;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.model.ViewQuery.Part;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An overview of all resources, including those that do not exist yet but have waiting requests. The first scan reads
 * the whole table. Later scans read only the resources that the journal reports as changed, and any other resources
 * that the same requests involve.
 */
final class ResourceOverview implements Overview<ResourceRow> {
    private final LockEngine engine;
    private final EngineClock clock;
    private final Journal journal;
    private final long atMicros;
    private final SortedMap<ResourceName, ResourceRow> rows;
    /** Queue of resources that must be read again. The resource at the head of the queue may already be partly read. */
    private final Queue<ResourceName> changed;

    /** Resources that the journal has reported as changed. */
    private final Set<ResourceName> reported;
    /**
     * Resources that the journal has not reported as changed, but that are read again because they are
     * {@linkplain ResourceRow#linked linked} to a changed resource.
     */
    private final Set<ResourceName> linked = new HashSet<>();

    private Iterator<LockPage> pages = Collections.emptyIterator();
    /** Rows that the current scan has found. In a full scan, this is the same map as {@link #rows}. */
    private SortedMap<ResourceName, ResourceRow> found;

    private ResourceOverview(
            LockEngine engine,
            EngineClock clock,
            Journal journal,
            SortedMap<ResourceName, ResourceRow> rows,
            Set<ResourceName> changed) {
        this.engine = engine;
        this.clock = clock;
        this.journal = journal;
        this.atMicros = clock.nowMicros();
        this.rows = rows;
        this.found = rows;
        this.reported = changed;
        this.changed = new ArrayDeque<>(changed);
    }

    static ResourceOverview ofAll(LockEngine engine, EngineClock clock, Journal journal) {
        // Reset the journal's set of changed resources, because this full scan will read all resources anyway.
        journal.changedResources();
        ResourceOverview all = new ResourceOverview(engine, clock, journal, new TreeMap<>(), Set.of());
        all.pages = new TablePages(engine, ViewQuery.all(PAGE).only(Part.RESOURCES));
        return all;
    }

    @Override
    public @Nullable Overview<ResourceRow> changes() {
        Set<ResourceName> since = journal.changedResources();
        return since == null ? null : new ResourceOverview(engine, clock, journal, rows, since);
    }

    @Override
    public long atMicros() {
        return atMicros;
    }

    @Override
    public Collection<ResourceRow> rows() {
        return rows.values();
    }

    @Override
    public boolean isComplete() {
        return changed.isEmpty() && !pages.hasNext();
    }

    @Override
    public void scanNextPage() {
        ResourceName name = changed.peek();
        if (name != null && !pages.hasNext()) {
            pages = new TablePages(engine, ViewQuery.ofName(name, PAGE));
            found = new TreeMap<>();
        }
        LockPage page = pages.next();
        for (LockView.Resource part : page.view().resources()) {
            found.computeIfAbsent(part.name(), added -> new ResourceRow(added, part))
                    .add(part, page);
        }
        for (LockView.Waiter waiter : page.view().awaitingCreation()) {
            found.computeIfAbsent(waiter.name().resource(), added -> new ResourceRow(added, null))
                    .add(waiter, page);
        }
        if (name != null && !pages.hasNext()) {
            followLinks(name, rows.remove(name));
            followLinks(name, found.get(name));
            rows.putAll(found);
            changed.remove();
        }
    }

    private void followLinks(ResourceName name, @Nullable ResourceRow row) {
        if (row != null && reported.contains(name)) {
            for (ResourceName other : row.linked()) {
                if (!reported.contains(other) && linked.add(other)) {
                    changed.add(other);
                }
            }
        }
    }
}
