package io.flomd.testing;

import io.flomd.resource.LockMode;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeaseView;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.ReferenceLease.Request;
import io.flomd.testing.ReferenceState.Session;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The leases of the reference table. After each command, the status of their requests is updated from the command's
 * effects.
 */
final class ReferenceLeases implements LeaseCommand.Handler<@Nullable Void> {
    private static final long REMEMBERED_MICROS = 3_600_000_000L;
    private static final int WORK_PER_COMMAND = 200;

    private final ReferenceState state;
    private final List<ReferenceLease> leases = new ArrayList<>();
    private final List<Kept> kept = new ArrayList<>();
    /** The recently closed leases, oldest first. */
    private final List<Ended> ended = new ArrayList<>();

    private long monotonicMicros;
    private long nextOrder;
    /** Number of effects of the current command that were already processed. */
    private int followed;

    /** A lock that stays held after its client has released it, and the time at which it becomes free. */
    private record Kept(Session keeper, long freeMicros, long order) {}

    /** A closed lease, which cannot be opened again. */
    private record Ended(LeaseKey key, long atMicros) {}

    /** The deadline of a lease, a request or a kept lock. */
    private record Due(long atMicros, long order, Object what) {}

    ReferenceLeases(ReferenceState state) {
        this.state = state;
    }

    /**
     * Returns the earliest deadline of any lease, request or kept lock in monotonic time, or {@link Long#MAX_VALUE} if
     * there is none.
     */
    long nextDeadlineMicros() {
        return dues().stream().mapToLong(Due::atMicros).min().orElse(Long.MAX_VALUE);
    }

    /** Returns the view of the lease, or null if it does not exist. */
    @Nullable
    LeaseView view(LeaseKey key) {
        ReferenceLease lease = lease(key);
        if (lease == null) {
            return null;
        }
        List<LockEffect.LeaseReply> live = lease.requests.stream()
                .filter(Request::isLive)
                .map(request -> stands(lease, request, request.status))
                .sorted(Comparator.comparingLong(LockEffect.LeaseReply::request))
                .toList();
        long left = Math.max(0, lease.endsMicros - monotonicMicros);
        return new LeaseView(lease.session.id, lease.session.info, lease.ttlMicros, left, live);
    }

    @Override
    public @Nullable Void onOpen(LeaseCommand.Open command) {
        ReferenceLease known = lease(command.key());
        if (known != null) {
            known.ttlMicros = command.shortens() ? command.ttlMicros() : Math.max(known.ttlMicros, command.ttlMicros());
            known.isAbandoned = false;
            known.endsMicros = monotonicMicros + known.ttlMicros;
            answer(command.key(), 0, LeaseStatus.RENEWED, null, known.ttlMicros);
        } else if (hasEnded(command.key())) {
            answer(command.key(), 0, LeaseStatus.LEASE_OVER, null, 0);
        } else if (leases.size() >= state.limit(TableLimit.LEASES)) {
            answer(command.key(), 0, LeaseStatus.REFUSED, Refusal.TOO_MANY_LEASES, 0);
        } else if (isFull(ReferenceLockTable.sourceOf(command.info()))) {
            answer(command.key(), 0, LeaseStatus.REFUSED, Refusal.TOO_MANY_LEASES_OF_SOURCE, 0);
        } else {
            SessionInfo info = command.info();
            Session session = new Session(command.key().session(), info, ReferenceLockTable.sourceOf(info));
            state.sessions.add(session);
            leases.add(new ReferenceLease(command.key(), session, command.ttlMicros(), monotonicMicros, nextOrder++));
            answer(command.key(), 0, LeaseStatus.OPENED, null, command.ttlMicros());
        }
        return null;
    }

    private boolean isFull(@Nullable String source) {
        long most = state.limit(TableLimit.LEASES_PER_SOURCE);
        return most > 0
                && source != null
                && leases.stream()
                                .filter(lease -> source.equals(lease.session.source))
                                .count()
                        >= most;
    }

    @Override
    public @Nullable Void onRenew(LeaseCommand.Renew command) {
        ReferenceLease lease = renewed(command.key(), 0);
        if (lease != null) {
            answer(lease.key, 0, LeaseStatus.RENEWED, null, lease.ttlMicros);
        }
        return null;
    }

    @Override
    public @Nullable Void onAcquire(LeaseCommand.Acquire command) {
        ReferenceLease lease = renewed(command.key(), command.number());
        if (lease == null) {
            return null;
        }
        Request known = lease.request(command.number());
        if (known == null && lease.isForgotten(command.number())) {
            answer(lease.key, command.number(), LeaseStatus.FORGOTTEN, null, 0);
            return null;
        }
        if (known == null) {
            Request request = new Request(command.number(), command.request(), command.times(), nextOrder++);
            lease.requests.add(request);
            request.waitEndsMicros =
                    ReferenceLease.after(monotonicMicros, command.times().waitMicros());
            state.arrivals.onRequest(lease.session, command.number(), command.request());
            follow();
        } else if (known.isLive() && !isRepeated(lease, known, command.request())) {
            answer(lease, known, LeaseStatus.OTHER_REQUEST);
            return null;
        } else if (known.isLive()) {
            known.lengthen(command.times(), monotonicMicros);
        }
        Request answered = Objects.requireNonNull(lease.request(command.number()));
        if (answered.status == LeaseStatus.HELD) {
            answered.delivery = Delivery.RECEIVED;
        }
        answer(lease, answered);
        return null;
    }

    /**
     * Whether {@code again} is a repetition of the active request {@code known}. If it asks for weaker modes, this
     * method also downgrades the held locks.
     */
    private boolean isRepeated(ReferenceLease lease, Request known, AcquireRequest again) {
        if (!known.isFor(again)) {
            return false;
        }
        LockEffect.LeaseReply now = stands(lease, known, known.status);
        List<LockMode> modes = now.locks().stream().map(LeasedLock::mode).toList();
        return modes.equals(again.parts().stream().map(RequestPart::mode).toList())
                || switch (now.status()) {
                    case WAITING -> false;
                    case HELD -> state.downgrades.apply(holders(lease, known), again.parts());
                    default -> true;
                };
    }

    private @Nullable ReferenceCompound whole(ReferenceLease lease, Request request) {
        return state.compounds.find(lease.session.id, request.number);
    }

    /** Returns the locks that the request holds, or an empty list if the request is not currently granted. */
    private List<ReferenceRequest.Holder> holders(ReferenceLease lease, Request request) {
        ReferenceCompound whole = whole(lease, request);
        if (request.status != LeaseStatus.HELD) {
            return List.of();
        }
        return whole == null
                ? List.of(resource(request).holder(lease.session.id, request.number))
                : state.compounds.holders(whole);
    }

    private ReferenceResource resource(Request plain) {
        return Objects.requireNonNull(state.resource(plain.name()));
    }

    void onEnded(ReferenceCompound whole, LeaseStatus outcome, @Nullable Refusal refusal) {
        follow();
        ReferenceLease lease = lease(whole.session.id);
        if (lease != null) {
            lease.end(lease.request(whole.number), outcome, refusal);
        }
    }

    @Override
    public @Nullable Void onRelease(LeaseCommand.Release command) {
        ReferenceLease lease = renewed(command.key(), command.number());
        if (lease == null) {
            return null;
        }
        Request request = lease.request(command.number());
        if (request == null && lease.isForgotten(command.number())) {
            answer(lease.key, command.number(), LeaseStatus.FORGOTTEN, null, 0);
            return null;
        }
        if (request == null) {
            request = new Request(command.number(), null, null, nextOrder++);
            lease.requests.add(request);
            lease.end(request, LeaseStatus.RELEASED, null);
        } else if (request.isLive()) {
            giveBack(lease, request, command.rollback());
        }
        answer(lease, request);
        return null;
    }

    private void giveBack(ReferenceLease lease, Request request, boolean rollback) {
        ReferenceCompound whole = whole(lease, request);
        if (mustBeKept(request)) {
            keep(lease, request);
        } else if (whole != null) {
            state.compounds.release(whole, rollback);
        } else if (request.status == LeaseStatus.HELD) {
            state.releaseAndWalk(holders(lease, request).get(0), rollback);
        } else {
            state.endWait(resource(request).waiter(lease.session.id, request.number));
            state.walk(resource(request));
        }
        follow();
    }

    @Override
    public @Nullable Void onTellJob(LeaseCommand.TellJob command) {
        throw new UnsupportedOperationException("jobs change no lock, so the model leaves them to JobsTest");
    }

    @Override
    public @Nullable Void onEnd(LeaseCommand.End command) {
        ReferenceLease lease = renewed(command.key(), 0);
        if (lease != null) {
            end(lease, SessionEnd.CLOSED, null);
            follow();
            answerNoLease(lease.key, 0);
        }
        return null;
    }

    @Override
    public @Nullable Void onRetire(LeaseCommand.Retire command) {
        ReferenceLease lease = lease(command.key());
        if (lease == null) {
            answerNoLease(command.key(), 0);
            return null;
        }
        state.drain(lease.session);
        follow();
        if (state.session(lease.session.id) == null) {
            answerNoLease(lease.key, 0);
        } else {
            answer(lease.key, 0, LeaseStatus.RENEWED, null, Math.max(0, lease.endsMicros - monotonicMicros));
        }
        return null;
    }

    @Override
    public @Nullable Void onAttach(LeaseCommand.Attach command) {
        ReferenceLease lease = lease(command.key());
        if (lease != null && command.attachment() > lease.attachment) {
            lease.attachment = command.attachment();
        }
        return onRenew(new LeaseCommand.Renew(command.key(), command.nowMicros()));
    }

    @Override
    public @Nullable Void onAbandon(LeaseCommand.Abandon command) {
        ReferenceLease lease = lease(command.key());
        if (lease == null) {
            answerNoLease(command.key(), 0);
            return null;
        }
        if (command.attachment() == lease.attachment) {
            lease.isAbandoned = true;
            lease.endsMicros = Math.min(lease.endsMicros, monotonicMicros + command.delayMicros());
            for (Request request : lease.requests.stream()
                    .sorted(Comparator.comparingLong(one -> -one.number))
                    .toList()) {
                if (request.status == LeaseStatus.WAITING) {
                    giveBack(lease, request, true);
                }
            }
        }
        answer(lease.key, 0, LeaseStatus.RENEWED, null, Math.max(0, lease.endsMicros - monotonicMicros));
        return null;
    }

    @Override
    public @Nullable Void onWithdraw(LeaseCommand.Withdraw command) {
        ReferenceLease lease = lease(command.key());
        if (lease == null) {
            answerNoLease(command.key(), 0);
            return null;
        }
        for (long number : command.numbers()) {
            Request request = lease.request(number);
            if (request != null && request.status == LeaseStatus.WAITING) {
                giveBack(lease, request, true);
            }
        }
        answer(lease.key, 0, LeaseStatus.RENEWED, null, Math.max(0, lease.endsMicros - monotonicMicros));
        return null;
    }

    @Override
    public @Nullable Void onDeliver(LeaseCommand.Deliver command) {
        ReferenceLease lease = lease(command.key());
        if (lease == null) {
            answerNoLease(command.key(), 0);
            return null;
        }
        Request request = lease.request(command.number());
        if (request != null
                && request.status == LeaseStatus.HELD
                && command.delivery().compareTo(request.delivery) > 0) {
            request.delivery = command.delivery();
        }
        answer(lease.key, 0, LeaseStatus.RENEWED, null, Math.max(0, lease.endsMicros - monotonicMicros));
        return null;
    }

    void countOutage(long micros) {
        kept.replaceAll(one -> one.freeMicros == Long.MAX_VALUE
                ? one
                : new Kept(one.keeper, Math.max(monotonicMicros, one.freeMicros - micros), one.order));
        leases.forEach(lease -> lease.requests.forEach(request -> request.keptUntilMicros -= micros));
    }

    /**
     * Ends the keep times that have passed and, if allowed, expires leases and requests. One call does at most 200
     * units of work.
     */
    void endWhatIsDue(boolean endsLeases) {
        ended.removeIf(old -> endsLeases && old.atMicros + REMEMBERED_MICROS <= monotonicMicros);
        int work = 0;
        while (work < WORK_PER_COMMAND) {
            Due next = dues().stream()
                    .filter(due -> due.atMicros <= monotonicMicros && (endsLeases || due.what instanceof Kept))
                    .min(Comparator.comparingLong(Due::atMicros).thenComparingLong(Due::order))
                    .orElse(null);
            if (next == null) {
                return;
            }
            if (next.what instanceof ReferenceLease lease) {
                work += 1 + state.locksOf(lease.session.id);
                end(lease, lease.isAbandoned ? SessionEnd.CRASHED : SessionEnd.EXPIRED, null);
            } else if (next.what instanceof Kept over) {
                work++;
                kept.set(kept.indexOf(over), new Kept(over.keeper, Long.MAX_VALUE, over.order));
                if (!state.families.hasRunningChild(over.keeper.id.counter())) {
                    state.close(over.keeper, SessionEnd.KEPT_LONG_ENOUGH, null, null);
                }
            } else {
                work++;
                end((Request) next.what);
            }
            follow();
        }
    }

    /**
     * Revokes all leases in the order of their ids. Each of their locks stays held for at least its lease's time to
     * live.
     */
    void revokeAll() {
        List<ReferenceLease> ordered = leases.stream()
                .sorted(Comparator.comparing(lease -> lease.session.id))
                .toList();
        for (ReferenceLease lease : ordered) {
            long untilMicros = ReferenceLease.after(monotonicMicros, lease.ttlMicros);
            for (Request request : lease.requests) {
                request.keptUntilMicros = Math.max(request.keptUntilMicros, untilMicros);
                request.delivery = Delivery.RECEIVED;
            }
            end(lease, SessionEnd.REVOKED, "the cluster was recovered, and may have lost locks of this lease");
            follow();
        }
    }

    /** Closes the lease. Its locks are kept for their keep time, unless an operator has revoked the lease. */
    private void end(ReferenceLease lease, SessionEnd end, @Nullable String reason) {
        List<Request> held = lease.requests.stream()
                .filter(request -> request.status == LeaseStatus.HELD)
                .sorted(Comparator.comparingLong(request -> request.number))
                .toList();
        for (Request request : held) {
            if (mustBeKept(request) && (end == SessionEnd.CLOSED || request.delivery != Delivery.SENT)) {
                keep(lease, request);
            }
        }
        state.close(lease.session, end, null, reason);
    }

    /** Expires a request that has reached its wait timeout or its maximum hold time. */
    private void end(Request request) {
        ReferenceLease lease = leases.stream()
                .filter(owner -> owner.requests.contains(request))
                .findFirst()
                .orElseThrow();
        ReferenceCompound whole = whole(lease, request);
        if (request.status == LeaseStatus.HELD) {
            LeaseStatus loss = whole == null ? null : whole.loss;
            List<ReferenceRequest.Holder> holders = holders(lease, request);
            for (ReferenceRequest.Holder holder : holders) {
                boolean isNews = loss == null && holder.equals(holders.get(0));
                state.effects.add(isNews ? holder.expired() : new LockEffect.OfPart(holder.expired()));
            }
            lease.end(request, loss == null ? LeaseStatus.EXPIRED : loss, null);
            holders.forEach(holder -> state.releaseAndWalk(holder, true));
        } else if (whole != null) {
            state.compounds.refuse(whole, Refusal.TIMED_OUT, null, null);
        } else {
            state.refuse(resource(request).waiter(lease.session.id, request.number), Refusal.TIMED_OUT, null, null);
            state.walk(resource(request));
        }
    }

    private List<Due> dues() {
        List<Due> dues = new ArrayList<>();
        for (ReferenceLease lease : leases) {
            dues.add(new Due(lease.endsMicros, lease.order, lease));
            for (Request request : lease.requests) {
                dues.add(new Due(request.deadlineMicros(), request.order, request));
            }
        }
        kept.forEach(lock -> dues.add(new Due(lock.freeMicros, lock.order, lock)));
        dues.removeIf(due -> due.atMicros == Long.MAX_VALUE);
        return dues;
    }

    private boolean mustBeKept(Request request) {
        return request.status == LeaseStatus.HELD
                && request.keptUntilMicros > monotonicMicros
                && request.delivery != Delivery.PENDING;
    }

    private void keep(ReferenceLease lease, Request request) {
        holders(lease, request).forEach(holder -> keep(holder, request.keptUntilMicros));
    }

    /**
     * Transfers the lock to an internal session, which holds it until the given time.
     *
     * @param untilMicros {@link Long#MAX_VALUE} if the lock is kept only while children run
     */
    void keep(ReferenceRequest.Holder holder, long untilMicros) {
        ReferenceRequest request = holder.request();
        ReferenceResource resource = state.resourceOf(request);
        boolean hasEnd = untilMicros != Long.MAX_VALUE;
        Session keeper = new Session(new SessionId(65_537, holder.token()), state.infoOf(request.session()), null);
        state.attach(keeper, resource);
        state.sessions.add(keeper);
        kept.add(new Kept(keeper, untilMicros, nextOrder++));
        state.effects.add(holder.kept(keeper.id, state.nowMicros, hasEnd ? untilMicros - monotonicMicros : 0));
        state.families.onKept(holder);
        resource.holders.set(resource.holders.indexOf(holder), holder.keptBy(keeper.id));
        ReferenceCompound whole = request.whole();
        if (whole != null) {
            state.compounds.onLockGone(whole, request.name(), hasEnd ? LeaseStatus.KEPT : LeaseStatus.RELEASED);
        }
    }

    /** Releases the kept lock with this token if its keep time has passed. */
    void endIfKeptForChildren(long token) {
        Session keeper = state.session(new SessionId(65_537, token));
        if (keeper != null
                && state.locksOf(keeper.id) > 0
                && kept.stream().anyMatch(lock -> lock.keeper == keeper && lock.freeMicros == Long.MAX_VALUE)) {
            state.close(keeper, SessionEnd.KEPT_LONG_ENOUGH, null, null);
        }
    }

    /** Processes the effects that were emitted since the last call. */
    void follow() {
        for (LockEffect effect : state.effects.subList(followed, state.effects.size())) {
            ReferenceLease lease = effect.session() == null ? null : lease(effect.session());
            if (effect instanceof LockEffect.SessionEnded over) {
                kept.removeIf(lock -> lock.keeper.id.equals(over.session()));
                if (lease != null) {
                    leases.remove(lease);
                    ended.add(new Ended(lease.key, monotonicMicros));
                    while (ended.size() > state.limit(TableLimit.LEASES)) {
                        ended.remove(0);
                    }
                }
            } else if (lease != null) {
                lease.follow(effect, monotonicMicros);
            }
        }
        followed = state.effects.size();
    }

    /** Begins a new command. Monotonic time advances first. */
    void begin(LockCommand command) {
        followed = 0;
        if (command instanceof LockCommand.Tick tick) {
            monotonicMicros = Math.max(monotonicMicros, tick.monotonicMicros());
        }
    }

    private boolean hasEnded(LeaseKey key) {
        return ended.stream().anyMatch(old -> old.key.equals(key));
    }

    /** Renews and returns the lease. If the lease does not exist, reports that to the client and returns null. */
    private @Nullable ReferenceLease renewed(LeaseKey key, long number) {
        ReferenceLease lease = lease(key);
        if (lease == null) {
            answerNoLease(key, number);
        } else {
            lease.renew(monotonicMicros);
        }
        return lease;
    }

    private void answerNoLease(LeaseKey key, long number) {
        answer(key, number, hasEnded(key) ? LeaseStatus.LEASE_OVER : LeaseStatus.NO_LEASE, null, 0);
    }

    @Nullable
    ReferenceLease lease(LeaseKey key) {
        return leases.stream()
                .filter(lease -> lease.key.equals(key))
                .findFirst()
                .orElse(null);
    }

    private @Nullable ReferenceLease lease(SessionId id) {
        return leases.stream()
                .filter(lease -> lease.session.id.equals(id))
                .findFirst()
                .orElse(null);
    }

    private void answer(ReferenceLease lease, Request request) {
        boolean isFree = request.status == LeaseStatus.KEPT && request.keptUntilMicros <= monotonicMicros;
        answer(lease, request, isFree ? LeaseStatus.RELEASED : request.status);
    }

    private void answer(ReferenceLease lease, Request request, LeaseStatus status) {
        state.effects.add(stands(lease, request, status));
    }

    private LockEffect.LeaseReply stands(ReferenceLease lease, Request request, LeaseStatus status) {
        ReferenceCompound whole = request.isLive() ? whole(lease, request) : null;
        if (whole != null) {
            List<LeasedLock> locks = state.compounds.locks(whole);
            LeaseStatus shown = status == LeaseStatus.HELD && whole.loss != null ? whole.loss : status;
            return new LockEffect.LeaseReply(
                    lease.session.id,
                    request.number,
                    shown,
                    locks.get(0),
                    null,
                    request.leftMicros(monotonicMicros),
                    locks);
        }
        return new LockEffect.LeaseReply(
                lease.session.id,
                request.number,
                status,
                request.isLive()
                        ? Objects.requireNonNull(state.resource(request.name()))
                                .leased(lease.session.id, request.number)
                        : null,
                request.refusal,
                request.leftMicros(monotonicMicros));
    }

    private void answer(LeaseKey key, long number, LeaseStatus status, @Nullable Refusal refusal, long leftMicros) {
        state.effects.add(new LockEffect.LeaseReply(key.session(), number, status, null, refusal, leftMicros));
    }

    boolean hasOnlyRevokedLocks(ReferenceLease lease) {
        List<LeaseStatus> statuses = lease.requests.stream()
                .filter(request -> request.status != LeaseStatus.WAITING)
                .map(request -> stands(lease, request, request.status).status())
                .toList();
        return statuses.contains(LeaseStatus.REVOKED) && !statuses.contains(LeaseStatus.HELD);
    }
}
