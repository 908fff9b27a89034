package io.flomd.admin.api;

import io.flomd.admin.Claim;
import io.flomd.admin.Claim.SessionClient;
import io.flomd.admin.api.OverviewCache.Overview;
import io.flomd.admin.api.PageOrder.Cursor;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.ViewCursor;
import io.flomd.table.model.ViewQuery;
import io.flomd.web.ApiJson;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Routes that list sessions and show a single session. The list has all leases, and all sessions that hold or wait for
 * locks.
 */
record SessionHandlers(LockEngine engine, EngineClock clock, OverviewCache<SessionOverview.Row> overview) {
    static final ApiParameter<SessionId> ID = ApiParameter.form(
                    "id",
                    "The id of the session",
                    "a node number, a dash and a number, such as 0-17",
                    "^[0-9]{1,9}-[0-9]{1,18}$",
                    SessionHandlers::id)
            .asRequired();

    private static final PageOrder<SessionOverview.Row, SessionId> BY_ID =
            new PageOrder<>("id", null, SessionOverview.Row::id, SessionHandlers::id, false);
    /** Sorts by connection age. The start time is negated, so that the oldest connection has the largest value. */
    private static final PageOrder<SessionOverview.Row, SessionId> BY_CONNECTION = new PageOrder<>(
            "longestConnection", row -> -row.info().sinceMicros(), SessionOverview.Row::id, SessionHandlers::id, false);

    private static final ApiParameter<PageOrder<SessionOverview.Row, SessionId>> SORT =
            ApiParameter.choice("sort", "Sort order, by id if absent", List.of(BY_ID, BY_CONNECTION));

    private static final ApiParameter<Boolean> LEASE =
            ApiParameter.choice("lease", "Only leases; if false, only other sessions", List.of(true, false));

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

    /**
     * Returns the client of the session, or null if it is unknown. A lease without locks is not on the page, so it is
     * looked up separately.
     */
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
}
