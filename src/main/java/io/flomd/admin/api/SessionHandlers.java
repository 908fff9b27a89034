package io.flomd.admin.api;

import io.flomd.admin.Claim;
import io.flomd.admin.Claim.SessionClient;
import io.flomd.admin.api.OverviewCache.Overview;
import io.flomd.admin.api.PageOrder.Cursor;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.TablePages;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockPage;
import io.flomd.table.LockView;
import io.flomd.table.SessionId;
import io.flomd.table.SessionInfo;
import io.flomd.table.ViewCursor;
import io.flomd.table.ViewQuery;
import io.flomd.table.ViewQuery.Part;
import io.flomd.web.ApiJson;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists leases, and sessions that hold or await locks, and shows one of them. */
record SessionHandlers(LockEngine engine, EngineClock clock, OverviewCache<SessionOverview.Row> overview) {
    static final ApiParameter<SessionId> ID = ApiParameter.form(
                    "id",
                    "The id of the session",
                    "the number of a node, a dash and a number, such as 0-17",
                    "^[0-9]{1,9}-[0-9]{1,18}$",
                    SessionHandlers::id)
            .asRequired();

    private static final PageOrder<SessionOverview.Row, SessionId> BY_ID =
            new PageOrder<>("id", null, SessionOverview.Row::id, SessionHandlers::id, false);
    /** The longest connection counts as the largest. */
    private static final PageOrder<SessionOverview.Row, SessionId> BY_CONNECTION = new PageOrder<>(
            "longestConnection", row -> -row.info().sinceMicros(), SessionOverview.Row::id, SessionHandlers::id, false);

    private static final ApiParameter<PageOrder<SessionOverview.Row, SessionId>> SORT =
            ApiParameter.choice("sort", "Sort order, by id if absent", List.of(BY_ID, BY_CONNECTION));

    private static final ApiParameter<Boolean> LEASE =
            ApiParameter.choice("lease", "Only leases; with false, only other sessions", List.of(true, false));

    List<ApiRoute> routes() {
        return List.of(
                ApiRoute.get("/sessions", "listSessions", "Leases, and sessions that hold or await locks")
                        .role(Role.READER)
                        .takes(ClientFilter.PARAMETERS)
                        .takes(LEASE, SORT, PageOrder.DIRECTION, Cursor.PARAMETER, ResourceHandlers.LIMIT)
                        .answers(ApiModel.SessionList.class, this::list),
                ApiRoute.get("/sessions/{id}", "getSession", "One session with its locks and waiting requests")
                        .problems(ProblemType.NO_SUCH_SESSION)
                        .role(Role.READER)
                        .takes(ID, Cursor.PARAMETER, ResourceHandlers.LIMIT)
                        .answers(ApiModel.Session.class, this::one));
    }

    private static @Nullable SessionId id(String text) {
        if (!text.matches("[0-9]{1,9}-[0-9]{1,18}")) {
            return null;
        }
        int dash = text.indexOf('-');
        return new SessionId(Integer.parseInt(text.substring(0, dash)), Long.parseLong(text.substring(dash + 1)));
    }

    private ApiModel.SessionList list(ApiRequest request) {
        Predicate<SessionInfo> wanted = ClientFilter.of(request);
        PageOrder<SessionOverview.Row, SessionId> order = PageOrder.of(request, SORT, BY_ID);
        Boolean isLease = request.find(LEASE).orElse(null);
        Overview<SessionOverview.Row> seen = overview.get();
        PageOrder.Page<SessionOverview.Row> page = order.page(
                request,
                seen.rows(),
                row -> (isLease == null || isLease == row.id().isLease())
                        && (wanted == null || wanted.test(row.info())));
        ModelWriter writer = new ModelWriter(clock.nowMicros());
        return new ApiModel.SessionList(
                ApiJson.time(seen.atMicros()),
                ResourceHandlers.cutOffMillis(engine),
                page.items().stream().map(row -> row.summary(writer)).toList(),
                page.total(),
                page.next(),
                seen.isComplete());
    }

    private ApiModel.Session one(ApiRequest request) {
        SessionId id = request.get(ID);
        ViewQuery query = ViewQuery.ofSession(id, ResourceHandlers.limit(request));
        LockPage page = engine.view(request.find(Cursor.PARAMETER)
                .map(cursor -> query.after(position(cursor)))
                .orElse(query));
        SessionClient client = client(page, id);
        if (client == null) {
            throw ApiProblem.of(
                    ProblemType.NO_SUCH_SESSION,
                    "id",
                    id.toString(),
                    "session " + id + " neither holds nor awaits a lock");
        }
        ModelWriter writer = new ModelWriter(clock.nowMicros());
        List<ApiModel.Holder> holds = new ArrayList<>();
        List<ApiModel.Waiter> awaits = new ArrayList<>();
        for (LockView.Resource resource : page.view().resources()) {
            resource.holders().forEach(holder -> holds.add(writer.holder(Claim.of(holder, page))));
            resource.waiters().forEach(waiter -> awaits.add(writer.waiter(Claim.of(waiter, page), null, null)));
        }
        page.view().awaitingCreation().forEach(waiter -> awaits.add(writer.waiter(Claim.of(waiter, page), null, null)));
        ViewCursor next = page.next();
        return new ApiModel.Session(
                id.toString(),
                ModelWriter.client(client),
                ApiJson.time(client.info().sinceMicros()),
                holds,
                awaits,
                next == null ? null : Cursor.of(next, next.name().bytesAsText()).toString());
    }

    /** Returns the client of a session on the page, or of a lease without locks; null if there is none. */
    private @Nullable SessionClient client(LockPage page, SessionId id) {
        SessionClient named = SessionClient.of(page, id);
        SessionId before = new SessionId(id.nodeId(), id.counter() - 1);
        return named == null ? SessionClient.of(engine.query(table -> table.leases(before, 1)), id) : named;
    }

    private static ViewCursor position(Cursor cursor) {
        ResourceName name = ResourceName.ofBytes(cursor.detail().getBytes(StandardCharsets.ISO_8859_1));
        if (name == null) {
            throw cursor.unknown();
        }
        return new ViewCursor(name, cursor.kind(), cursor.number());
    }

    /**
     * All sessions that hold or await locks, and all leases, because each lease counts against
     * {@code flom.locking.max-leases}. Always scans the whole table, because a session may have any number of locks.
     */
    static final class SessionOverview implements Overview<SessionOverview.Row> {
        /** Number of leases in a page; lock requests may wait while a page is read. */
        private static final int LEASES = 100;

        private final LockEngine engine;
        private final long atMicros;
        private final Iterator<LockPage> pages;
        private Map<SessionId, Row> rows = new HashMap<>();
        /** Last lease of the previous page. */
        private @Nullable SessionId last;

        private boolean isComplete;

        SessionOverview(LockEngine engine, EngineClock clock) {
            this.engine = engine;
            this.atMicros = clock.nowMicros();
            this.pages = new TablePages(engine, ViewQuery.all(PAGE).only(Part.RESOURCES));
        }

        static final class Row {
            /** Maximum number of locks, and of waiting requests, that are named. */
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
        public void step() {
            boolean isOfLocks = pages.hasNext();
            SessionId before = last;
            LockPage page = isOfLocks ? pages.next() : engine.query(table -> table.leases(before, LEASES));
            page.sessions()
                    .forEach((id, info) -> rows.computeIfAbsent(
                            id, added -> new Row(new SessionClient(id, info, SessionClient.untilMicros(page, id)))));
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
}
