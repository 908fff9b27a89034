package io.flomd.admin.api;

import io.flomd.admin.Claim;
import io.flomd.admin.api.OverviewCache.Overview;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.TablePages;
import io.flomd.resource.ResourceName;
import io.flomd.table.TableExcerpt;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockPage;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.ViewQuery;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.HttpEvent;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Revokes locks and ends sessions, and shows in advance what a revocation would do. */
record ReleaseHandlers(LockEngine engine, EngineClock clock, AuditLog audit) {
    /**
     * How long to wait for the engine to apply a revocation. In a cluster, the revocation is applied only after a
     * majority of the nodes has stored it.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** Maximum number of holders or waiters in each list of a preview. */
    private static final int MAX_NAMED = 5;

    private static final ApiParameter<Long> TOKEN = ApiParameter.digits(
                    "token", "The fencing token of the lock", "a whole number")
            .asRequired();
    static final ApiParameter<String> REASON = ApiParameter.text(
                    "reason", "The reason, for the log and for clients that lose a lock", 200)
            .asRequired();
    private static final ApiParameter<Boolean> NOW = ApiParameter.choice(
            "now", "Whether to free the locks at once, without time for their holder to stop", List.of(true, false));

    List<ApiRoute> routes() {
        return List.of(
                ApiRoute.get("/locks/{token}", "getLock", "A held lock, and a preview of the effects of releasing it")
                        .problems(ProblemType.NO_SUCH_LOCK)
                        .role(Role.READER)
                        .takes(TOKEN)
                        .answers(ApiModel.Grant.class, request -> one(request.get(TOKEN))),
                ApiRoute.delete(
                                "/locks/{token}",
                                "releaseLock",
                                "Revokes a lock and closes its holder's connection; the next waiter gets the lock once the holder has stopped")
                        .problems(ProblemType.NO_SUCH_LOCK, ProblemType.NOT_CONFIRMED)
                        .role(Role.OPERATOR)
                        .takes(TOKEN, REASON, NOW)
                        .answersLater(ApiModel.ReleasedGrant.class, request -> {
                            long token = request.get(TOKEN);
                            Revocation asked = revocation(request);
                            return release(find(token), asked);
                        }),
                ApiRoute.delete("/sessions/{id}", "endSession", "Ends a session with its locks and waiting requests")
                        .problems(ProblemType.NO_SUCH_SESSION, ProblemType.NOT_CONFIRMED)
                        .role(Role.OPERATOR)
                        .takes(SessionHandlers.ID, REASON, NOW)
                        .answersLater(
                                ApiModel.EndedSession.class,
                                request -> end(request.get(SessionHandlers.ID), revocation(request))));
    }

    private static Revocation revocation(ApiRequest request) {
        return new Revocation(
                request.caller(), request.get(REASON), request.find(NOW).orElse(false));
    }

    private Claim find(long token) {
        Claim found = search(token);
        if (found == null) {
            throw notHeld(token);
        }
        return found;
    }

    /**
     * Returns the lock with this fencing token, or null if there is none. The table is read page by page, so that lock
     * clients are served between pages.
     */
    private @Nullable Claim search(long token) {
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
        return null;
    }

    private static ApiProblem notHeld(long token) {
        String text = Long.toString(token);
        return ApiProblem.of(ProblemType.NO_SUCH_LOCK, "token", text, "no client holds the lock with token " + text);
    }

    private ApiModel.Grant one(long token) {
        Claim found = find(token);
        LockView.Holder holder = found.lock();
        ResourceName resource = holder.name().resource();
        long nowMicros = clock.nowMicros();
        ModelWriter writer = new ModelWriter(nowMicros);
        TableExcerpt excerpt = engine.query(table -> ReleasePreview.copy(table, holder));
        if (excerpt == null) {
            audit.listener().accept(HttpEvent.PREVIEW_TOO_LARGE);
            return new ApiModel.Grant(resource.text(), writer.holder(found), List.of(), true, null);
        }
        ReleasePreview preview = ReleasePreview.of(excerpt, holder, nowMicros);
        if (preview == null) {
            throw notHeld(token);
        }
        return new ApiModel.Grant(
                resource.text(),
                writer.holder(found),
                preview.granted().stream()
                        .filter(waiter -> waiter.lock().name().resource().equals(resource))
                        .map(waiter -> writer.waiter(waiter, preview.positions().get(waiter.lock()), null))
                        .toList(),
                false,
                outcome(preview, StopTimes.leftOf(found, engine), writer));
    }

    private static ConsoleModel.Outcome outcome(ReleasePreview preview, Duration left, ModelWriter writer) {
        return new ConsoleModel.Outcome(
                StopTimes.millis(StopTimes.longer(left, preview.stopTime())),
                preview.disconnects(),
                holders(preview.alsoReleased(), writer),
                waiters(preview.granted(), writer),
                waiters(preview.cancelled(), writer),
                holders(preview.holders(), writer),
                waiters(preview.waiters(), writer));
    }

    private static ConsoleModel.Holders holders(List<Claim> claims, ModelWriter writer) {
        return new ConsoleModel.Holders(
                claims.size(),
                claims.stream().limit(MAX_NAMED).map(writer::holder).toList());
    }

    private static ConsoleModel.Waiters waiters(List<Claim> claims, ModelWriter writer) {
        return new ConsoleModel.Waiters(
                claims.size(),
                claims.stream()
                        .limit(MAX_NAMED)
                        .map(claim -> writer.waiter(claim, null, null))
                        .toList());
    }

    private Mono<ApiModel.ReleasedGrant> release(Claim found, Revocation asked) {
        LockView.Holder holder = found.lock();
        ApiModel.Holder released = new ModelWriter(clock.nowMicros()).holder(found);
        Duration left = asked.isImmediate() ? Duration.ZERO : StopTimes.leftOf(found, engine);
        CompletableFuture<List<LockEffect>> done =
                audit.revocations().expect(holder.session(), holder.request(), asked.signedReason());
        engine.revoke(holder.session(), holder.name(), holder.request(), asked.signedReason(), asked.isImmediate());
        return confirmed(done, effects -> {
            if (revokesAny(effects)) {
                Duration stopTime = StopTimes.longer(left, StopTimes.begunBy(effects));
                audit.released(found, asked, stopTime);
                return Mono.just(new ApiModel.ReleasedGrant(released, granted(effects), StopTimes.millis(stopTime)));
            }
            Claim current = search(holder.token());
            if (current == null || !current.isStopping()) {
                throw ApiProblem.of(
                        ProblemType.NO_SUCH_LOCK, "token", released.token(), "the lock has already been released");
            } else if (asked.isImmediate() && !found.isStopping()) {
                // The lock has moved to an internal session since it was found.
                return release(current, asked);
            }
            throw alreadyStopping(ProblemType.NO_SUCH_LOCK, current);
        });
    }

    /** If a lock belonged to a compound request that was still waiting, its effect is a refusal, not a revocation. */
    private static boolean revokesAny(List<LockEffect> effects) {
        return effects.stream()
                .anyMatch(effect -> effect instanceof LockEffect.Revoked
                        || (effect instanceof LockEffect.Refused refused && refused.refusal() == Refusal.REVOKED));
    }

    /** The problem has the type of a lock or session that has ended, because no client holds a stopping lock. */
    private ApiProblem alreadyStopping(ProblemType type, Claim lock) {
        return ApiProblem.because(
                type,
                "stopping",
                "the lock is already stopping, and passes on once its holder has stopped, at the latest after "
                        + StopTimes.text(StopTimes.leftOf(lock, engine))
                        + "; if the holder's host is dead, free it at once with flom --release --now, or with now=true");
    }

    private Mono<ApiModel.EndedSession> end(SessionId id, Revocation asked) {
        Claim kept = id.isKept() ? search(id.counter()) : null;
        Duration left = kept == null || asked.isImmediate() ? Duration.ZERO : StopTimes.leftOf(kept, engine);
        CompletableFuture<List<LockEffect>> done = audit.revocations().expect(id, asked.signedReason());
        engine.revoke(id, asked.signedReason(), asked.isImmediate());
        return confirmed(done, effects -> {
            boolean hasEnded = effects.stream()
                    .anyMatch(effect -> effect instanceof LockEffect.SessionEnded ended
                            && ended.session().equals(id));
            // An internal session stays open while its lock or a child lock is stopping.
            if (!hasEnded && !revokesAny(effects)) {
                Claim current = kept == null ? null : search(id.counter());
                throw current != null && current.isStopping()
                        ? alreadyStopping(ProblemType.NO_SUCH_SESSION, current)
                        : ApiProblem.of(
                                ProblemType.NO_SUCH_SESSION, "id", id.toString(), "session " + id + " is not open");
            }
            int released = hasEnded ? endedHolds(id, effects) : 1;
            Duration stopTime = StopTimes.longer(left, StopTimes.begunBy(effects));
            audit.ended(id, released, asked, stopTime);
            return Mono.just(new ApiModel.EndedSession(id.toString(), released, StopTimes.millis(stopTime)));
        });
    }

    private static int endedHolds(SessionId id, List<LockEffect> effects) {
        return (int) effects.stream()
                .filter(effect -> effect instanceof LockEffect.Released || effect instanceof LockEffect.Kept)
                .filter(effect -> id.equals(effect.session()))
                .count();
    }

    /**
     * Builds the response from the command's effects, on the worker thread. Fails with an {@link ApiProblem} if the
     * engine does not apply the command in time.
     *
     * @param response builds the response and writes the audit log
     */
    private <T> Mono<T> confirmed(
            CompletableFuture<List<LockEffect>> done, Function<List<LockEffect>, Mono<T>> response) {
        return Mono.fromFuture(done)
                .publishOn(audit.worker())
                .timeout(
                        TIMEOUT,
                        Mono.error(() -> ApiProblem.of(
                                ProblemType.NOT_CONFIRMED,
                                "not confirmed within " + TIMEOUT.toSeconds()
                                        + " s; check whether the change was made")),
                        audit.worker())
                .doFinally(over -> audit.revocations().forget(done))
                .flatMap(response)
                // Caching keeps the subscription alive, so the change is logged even if the operator disconnects.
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
                // Query two items in order to get the client's details. A page describes a client only if the page
                // contains one of that client's locks, and the lock's resource counts as the first item.
                LockPage page = engine.view(ViewQuery.ofSession(granted.session(), 2));
                next.add(writer.waiter(Claim.of(waiter, page), null, null));
            }
        }
        return next;
    }
}
