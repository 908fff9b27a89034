package io.flomd.admin.api;

import io.flomd.admin.ApiProblem;
import io.flomd.admin.Claim;
import io.flomd.admin.ProblemType;
import io.flomd.admin.api.OverviewCache.Overview;
import io.flomd.admin.credential.Caller;
import io.flomd.admin.credential.Role;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.TablePages;
import io.flomd.lock.AcquireOptions;
import io.flomd.lock.AcquireRequest;
import io.flomd.lock.LockCommand;
import io.flomd.lock.LockEffect;
import io.flomd.lock.LockLimits;
import io.flomd.lock.LockPage;
import io.flomd.lock.LockTable;
import io.flomd.lock.LockView;
import io.flomd.lock.Refusal;
import io.flomd.lock.SessionId;
import io.flomd.lock.SessionInfo;
import io.flomd.lock.TableLimit;
import io.flomd.lock.TableZone;
import io.flomd.lock.ViewCursor;
import io.flomd.lock.ViewQuery;
import io.flomd.lock.ViewQuery.Part;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Revokes locks and ends sessions, and shows in advance who would get a lock. */
record ReleaseHandlers(LockEngine engine, EngineClock clock, AuditLog changes) {
    /** Timeout for the engine's confirmation, which may need several nodes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** Maximum number of holders and waiters that are read for a preview. */
    private static final int MAX_PREVIEWED = 1_000;

    private static final ApiParameter<Long> TOKEN = ApiParameter.digits(
                    "token", "The fencing token of the lock", "a whole number")
            .needed();
    static final ApiParameter<String> REASON = ApiParameter.text(
                    "reason", "The reason, for the log and for clients that lose a lock", 200)
            .needed();

    List<ApiRoute> routes() {
        return List.of(
                ApiRoute.get("/locks/{token}", "getLock", "A lock that is held, and who would get it next")
                        .problems(ProblemType.NO_SUCH_LOCK)
                        .role(Role.READER)
                        .takes(TOKEN)
                        .answers(ApiModel.Grant.class, request -> one(request.get(TOKEN))),
                ApiRoute.delete(
                                "/locks/{token}",
                                "releaseLock",
                                "Revokes a lock and closes its holder's connection; the next waiter gets the lock")
                        .problems(ProblemType.NO_SUCH_LOCK, ProblemType.NOT_CONFIRMED)
                        .role(Role.OPERATOR)
                        .takes(TOKEN, REASON)
                        .answersLater(
                                ApiModel.ReleasedGrant.class,
                                request -> release(request.get(TOKEN), request.get(REASON), request.caller())),
                ApiRoute.delete("/sessions/{id}", "endSession", "Ends a session with its locks and waiting requests")
                        .problems(ProblemType.NO_SUCH_SESSION, ProblemType.NOT_CONFIRMED)
                        .role(Role.OPERATOR)
                        .takes(SessionHandlers.ID, REASON)
                        .answersLater(
                                ApiModel.EndedSession.class,
                                request ->
                                        end(request.get(SessionHandlers.ID), request.get(REASON), request.caller())));
    }

    /** Finds the lock page by page, so that other clients are served in between. Fails if no client holds it. */
    private Claim find(long token) {
        Iterator<LockPage> pages = new TablePages(engine, ViewQuery.all(Overview.PAGE));
        while (pages.hasNext()) {
            LockPage page = pages.next();
            for (LockView.Resource resource : page.view().resources()) {
                for (LockView.Holder holder : resource.holders()) {
                    if (holder.token() == token) {
                        return Claim.of(holder, page);
                    }
                }
            }
        }
        String text = Long.toString(token);
        throw ApiProblem.of(ProblemType.NO_SUCH_LOCK, "token", text, "no client holds the lock with token " + text);
    }

    private ApiModel.Grant one(long token) {
        Claim found = find(token);
        LockView.Holder holder = found.lock();
        LockPage page = engine.view(
                ViewQuery.ofName(holder.name().resource(), MAX_PREVIEWED).only(Part.RESOURCES));
        List<LockView.Holder> holders = new ArrayList<>();
        List<LockView.Waiter> waiters = new ArrayList<>();
        for (LockView.Resource resource : page.view().resources()) {
            holders.addAll(resource.holders());
            waiters.addAll(resource.waiters());
        }
        ViewCursor rest = page.next();
        boolean whole = rest == null || !rest.isInside();
        GrantPreview next = rest != null && rest.kind() == ViewCursor.Kind.HOLDER
                ? GrantPreview.UNKNOWN
                : GrantPreview.of(holder, holders, waiters, whole);
        ModelWriter writer = new ModelWriter(clock.nowMicros());
        return new ApiModel.Grant(
                holder.name().resource().text(),
                writer.holder(found),
                next.certain().stream()
                        .map(waiter -> writer.waiter(Claim.of(waiter, page), waiters.indexOf(waiter) + 1L, null))
                        .toList(),
                next.othersPossible());
    }

    private Mono<ApiModel.ReleasedGrant> release(long token, String reason, Caller caller) {
        Claim found = find(token);
        LockView.Holder holder = found.lock();
        ApiModel.Holder released = new ModelWriter(clock.nowMicros()).holder(found);
        String signedReason = AuditLog.signedReason(reason, caller);
        CompletableFuture<List<LockEffect>> done =
                changes.revocations().expect(holder.session(), holder.request(), signedReason);
        engine.revoke(holder.session(), holder.name(), holder.request(), signedReason);
        return confirmed(done, effects -> {
            // The lock may be a part of a request that still waits for others, and is refused now.
            if (effects.stream()
                    .noneMatch(effect -> effect instanceof LockEffect.Revoked
                            || (effect instanceof LockEffect.Refused refused
                                    && refused.refusal() == Refusal.REVOKED))) {
                throw ApiProblem.of(
                        ProblemType.NO_SUCH_LOCK, "token", released.token(), "the lock was released meanwhile");
            }
            changes.released(caller, found, reason);
            SeveralLocks.revokeOthers(engine, holder, signedReason);
            return new ApiModel.ReleasedGrant(released, granted(effects));
        });
    }

    private Mono<ApiModel.EndedSession> end(SessionId id, String reason, Caller caller) {
        String signedReason = AuditLog.signedReason(reason, caller);
        CompletableFuture<List<LockEffect>> done = changes.revocations().expect(id, signedReason);
        engine.revoke(id, signedReason);
        return confirmed(done, effects -> {
            if (effects.stream()
                    .noneMatch(effect -> effect instanceof LockEffect.SessionEnded ended
                            && ended.session().equals(id))) {
                throw ApiProblem.of(ProblemType.NO_SUCH_SESSION, "id", id.toString(), "session " + id + " is not open");
            }
            int released = (int) effects.stream()
                    .filter(effect -> effect instanceof LockEffect.Released lock
                            && lock.session().equals(id))
                    .count();
            changes.ended(caller, id, released, reason);
            return new ApiModel.EndedSession(id.toString(), released);
        });
    }

    /**
     * Makes the response from the effects, on the worker. Fails with an {@link ApiProblem} if the engine does not
     * confirm them in time.
     *
     * @param response also records the change
     */
    private <T> Mono<T> confirmed(CompletableFuture<List<LockEffect>> done, Function<List<LockEffect>, T> response) {
        return Mono.fromFuture(done)
                .publishOn(changes.worker())
                .timeout(
                        TIMEOUT,
                        Mono.error(() -> ApiProblem.of(
                                ProblemType.NOT_CONFIRMED,
                                "not confirmed within " + TIMEOUT.toSeconds()
                                        + " s; check whether the change was made")),
                        changes.worker())
                .doFinally(over -> changes.revocations().forget(done))
                .map(response)
                // An operator who disconnects does not keep the change from being recorded.
                .cache();
    }

    private List<ApiModel.Waiter> granted(List<LockEffect> effects) {
        List<ApiModel.Waiter> next = new ArrayList<>();
        long nowMicros = clock.nowMicros();
        ModelWriter writer = new ModelWriter(nowMicros);
        for (LockEffect effect : effects) {
            if (effect instanceof LockEffect.Granted granted) {
                LockView.Waiter waiter = new LockView.Waiter(
                        granted.session(),
                        granted.request(),
                        granted.resource(),
                        granted.mode(),
                        granted.quantity(),
                        nowMicros - granted.waitedMicros(),
                        AcquireOptions.NONE);
                LockPage page = engine.view(ViewQuery.ofSession(granted.session(), 1));
                next.add(writer.waiter(Claim.of(waiter, page), null, null));
            }
        }
        return next;
    }

    /**
     * Waiters that would get the lock if one holder lost it now. To find them, copies the holders and waiters to a new
     * lock table and revokes the lock there, once without overtaking and once with unlimited overtaking. The real limit
     * is between the two. So waiters that get the lock without overtaking are certain, and others are possible.
     *
     * @param certain requests that get the lock, in order
     * @param othersPossible whether others may get the lock as well, or instead if none is certain
     */
    record GrantPreview(List<LockView.Waiter> certain, boolean othersPossible) {
        static final GrantPreview UNKNOWN = new GrantPreview(List.of(), true);

        private static final int NO_OVERTAKING = 0;
        private static final int UNLIMITED_OVERTAKING = -1;
        private static final SessionInfo CLIENT = new SessionInfo("tcp", "", null, 0);

        /** Finds them among the waiters at the beginning of the queue, which may be the whole of it. */
        static GrantPreview of(
                LockView.Holder released, List<LockView.Holder> holders, List<LockView.Waiter> waiters, boolean whole) {
            if (waiters.isEmpty()) {
                return new GrantPreview(List.of(), !whole);
            }
            // Timestamps depend on the clock, and special rules apply to sessions that wait for themselves.
            if (released.name().type() == ResourceType.TIMESTAMP || hasRepeatedSession(holders, waiters)) {
                return UNKNOWN;
            }
            List<Integer> certain = granted(released, holders, waiters, NO_OVERTAKING);
            List<Integer> possible = granted(released, holders, waiters, UNLIMITED_OVERTAKING);
            if (certain == null || possible == null) {
                return UNKNOWN;
            }
            boolean isExclusive = certain.size() == 1
                    && waiters.get(certain.get(0)).mode() == LockMode.EX
                    && released.name().type() == ResourceType.SIMPLE;
            return new GrantPreview(
                    certain.stream().map(waiters::get).toList(), !certain.equals(possible) || !(whole || isExclusive));
        }

        private static boolean hasRepeatedSession(List<LockView.Holder> holders, List<LockView.Waiter> waiters) {
            Set<SessionId> seen = new HashSet<>();
            return !holders.stream().allMatch(holder -> seen.add(holder.session()))
                    || !waiters.stream().allMatch(waiter -> seen.add(waiter.session()));
        }

        /**
         * Returns the queue indexes of the granted requests, in order. Returns null if the new table does not reproduce
         * the queue, because then other rules apply.
         */
        private static @Nullable List<Integer> granted(
                LockView.Holder released,
                List<LockView.Holder> holders,
                List<LockView.Waiter> waiters,
                int maxOvertakes) {
            LockTable table =
                    new LockTable(LockLimits.INITIAL.with(TableLimit.OVERTAKES, maxOvertakes), TableZone.UTC, 1);
            long session = 0;
            SessionId releasing = null;
            for (LockView.Holder holder : holders) {
                session++;
                if (!acquire(table, session, holder.name(), holder.mode(), holder.quantity(), 0)) {
                    return null;
                }
                releasing = holder.token() == released.token() ? new SessionId(0, session) : releasing;
            }
            if (releasing == null) {
                return null;
            }
            long firstWaiter = session + 1;
            for (LockView.Waiter waiter : waiters) {
                session++;
                AcquireOptions options = waiter.options();
                if (options.element() != null
                        || acquire(
                                table, session, waiter.name(), waiter.mode(), waiter.quantity(), options.priority())) {
                    return null;
                }
            }
            List<Integer> indexes = new ArrayList<>();
            for (LockEffect effect : table.apply(new LockCommand.RevokeLock(releasing, released.name(), 1, 0, ""))) {
                if (effect instanceof LockEffect.Granted granted) {
                    indexes.add((int) (granted.session().counter() - firstWaiter));
                }
            }
            return indexes;
        }

        /** Returns whether the lock is granted at once. */
        private static boolean acquire(
                LockTable table, long session, ResourceName name, LockMode mode, int quantity, int priority) {
            SessionId id = new SessionId(0, session);
            table.apply(new LockCommand.OpenSession(id, 0, CLIENT));
            AcquireRequest request = new AcquireRequest(name, mode, quantity, true, true, 0)
                    .with(new AcquireOptions(priority, null, null, null, false));
            List<LockEffect> effects = table.apply(new LockCommand.Acquire(id, 1, 0, request));
            return effects.stream().anyMatch(LockEffect.Granted.class::isInstance);
        }
    }
}
