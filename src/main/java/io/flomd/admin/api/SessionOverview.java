package io.flomd.admin.api;

import io.flomd.admin.Claim;
import io.flomd.admin.Claim.SessionClient;
import io.flomd.admin.api.OverviewCache.Overview;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.TablePages;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.model.ViewQuery.Part;
import io.flomd.web.ApiJson;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An overview of all sessions that hold or wait for locks, and of all leases. Leases without locks are included because
 * they count towards {@code flom.locking.max-leases}. Every update scans the whole table, because a session may have
 * any number of locks.
 */
final class SessionOverview implements Overview<SessionOverview.Row> {
    /** Number of leases in a page; lock requests may wait while a page is read. */
    private static final int LEASES = 100;

    private final LockEngine engine;
    private final long atMicros;
    private final Iterator<LockPage> pages;
    private Map<SessionId, Row> rows = new HashMap<>();
    /** The last lease that the scan has read. The next page starts after this lease. */
    private @Nullable SessionId last;

    private boolean isComplete;

    SessionOverview(LockEngine engine, EngineClock clock) {
        this.engine = engine;
        this.atMicros = clock.nowMicros();
        this.pages = new TablePages(engine, ViewQuery.all(PAGE).only(Part.RESOURCES));
    }

    static final class Row {
        /** A row lists at most this many locks and this many waiting requests. */
        private static final int MAX_SHOWN = 3;

        private final SessionClient client;
        private final List<Claim> firstHolds = new ArrayList<>(0);
        private final List<Claim> firstAwaits = new ArrayList<>(0);
        private int holds;
        private int awaits;

        private Row(SessionClient client) {
            this.client = client;
        }

        SessionId id() {
            return client.session();
        }

        SessionInfo info() {
            return client.info();
        }

        ApiModel.SessionSummary summary(ModelWriter writer) {
            return new ApiModel.SessionSummary(
                    id().toString(),
                    ModelWriter.client(client),
                    ApiJson.time(info().sinceMicros()),
                    holds,
                    awaits,
                    firstHolds.stream().map(writer::holder).toList(),
                    firstAwaits.stream()
                            .map(claim -> writer.waiter(claim, null, null))
                            .toList());
        }
    }

    @Override
    public long atMicros() {
        return atMicros;
    }

    @Override
    public Collection<Row> rows() {
        return (isComplete ? rows : new TreeMap<>(rows)).values();
    }

    @Override
    public boolean isComplete() {
        return isComplete;
    }

    @Override
    public void scanNextPage() {
        boolean isOfLocks = pages.hasNext();
        SessionId before = last;
        LockPage page = isOfLocks ? pages.next() : engine.query(table -> table.leases(before, LEASES));
        for (SessionId id : page.sessions().keySet()) {
            rows.computeIfAbsent(id, added -> new Row(Objects.requireNonNull(SessionClient.of(page, id))));
        }
        for (LockView.Resource part : page.view().resources()) {
            part.holders().forEach(holder -> add(holder, page));
            part.waiters().forEach(waiter -> add(waiter, page));
        }
        page.view().awaitingCreation().forEach(waiter -> add(waiter, page));
        if (!isOfLocks) {
            isComplete = page.sessions().size() < LEASES;
            last = isComplete ? last : Collections.max(page.sessions().keySet());
            rows = isComplete ? new TreeMap<>(rows) : rows;
        }
    }

    private void add(LockView.Holder holder, LockPage page) {
        Row row = rows.get(holder.session());
        if (row != null && row.holds++ < Row.MAX_SHOWN) {
            row.firstHolds.add(withoutClient(Claim.of(holder, page)));
        }
    }

    private void add(LockView.Waiter waiter, LockPage page) {
        Row row = rows.get(waiter.session());
        if (row != null && row.awaits++ < Row.MAX_SHOWN) {
            row.firstAwaits.add(withoutClient(Claim.of(waiter, page)));
        }
    }

    private static Claim withoutClient(Claim claim) {
        return new Claim(claim.lock(), null, claim.request());
    }
}
