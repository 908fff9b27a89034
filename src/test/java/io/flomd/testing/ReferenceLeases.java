package io.flomd.testing;

import io.flomd.lock.LeaseCommand;
import io.flomd.lock.LeaseKey;
import io.flomd.lock.LeaseStatus;
import io.flomd.lock.LeaseView;
import io.flomd.lock.LockCommand;
import io.flomd.lock.LockEffect;
import io.flomd.lock.LockLimits;
import io.flomd.lock.Refusal;
import io.flomd.lock.SessionEnd;
import io.flomd.lock.SessionId;
import io.flomd.lock.SessionInfo;
import io.flomd.lock.TableLimit;
import io.flomd.testing.ReferenceLease.Request;
import io.flomd.testing.ReferenceState.Session;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The leases of the reference table. They learn the outcome of their requests from the effects of each command. */
final class ReferenceLeases implements LeaseCommand.Handler<@Nullable Void> {
    private static final long REMEMBERED_MICROS = 3_600_000_000L;
    private static final int WORK_PER_COMMAND = 200;

    private final ReferenceState state;
    /** Lets a session ask for a lock. */
    private final BiConsumer<Session, ReferenceRequest> acquire;

    private final List<ReferenceLease> leases = new ArrayList<>();
    private final List<Kept> kept = new ArrayList<>();
    /** The oldest first. */
    private final List<Ended> ended = new ArrayList<>();

    private LockLimits limits;
    private long monotonicMicros;
    private long nextOrder;
    /** How many effects of the present command are known here. */
    private int followed;

    /** A lock that belongs to no client any more, and when it is free. */
    private record Kept(Session keeper, long freeMicros, long order) {}

    /** A lease that does not come back. */
    private record Ended(LeaseKey key, long atMicros) {}

    /** Something that ends by time. */
    private record Due(long atMicros, long order, Object what) {}

    ReferenceLeases(ReferenceState state, LockLimits limits, BiConsumer<Session, ReferenceRequest> acquire) {
        this.state = state;
        this.limits = limits;
        this.acquire = acquire;
    }

    void configure(LockLimits now) {
        limits = now;
    }

    /** Deadline of the lease that ends next, in monotonic time; {@link Long#MAX_VALUE} if none does. */
    long nextDeadlineMicros() {
        return dues().stream().mapToLong(Due::atMicros).min().orElse(Long.MAX_VALUE);
    }

    /** What the lease has; null if there is none. */
    @Nullable
    LeaseView view(LeaseKey key) {
        ReferenceLease lease = lease(key);
        if (lease == null) {
            return null;
        }
        List<LockEffect.LeaseReply> live = lease.requests.stream()
                .filter(Request::isLive)
                .map(request -> stands(lease, request, request.standing))
                .sorted(Comparator.comparingLong(LockEffect.LeaseReply::request))
                .toList();
        long left = Math.max(0, lease.endsMicros - monotonicMicros);
        return new LeaseView(lease.session.id, lease.session.info, lease.ttlMicros, left, live);
    }

    @Override
    public @Nullable Void onOpen(LeaseCommand.Open command) {
        ReferenceLease known = lease(command.key());
        if (known != null) {
            known.ttlMicros = Math.max(known.ttlMicros, command.ttlMicros());
            known.renew(monotonicMicros);
            answer(command.key(), 0, LeaseStatus.RENEWED, null, known.ttlMicros);
        } else if (hasEnded(command.key())) {
            answer(command.key(), 0, LeaseStatus.LEASE_OVER, null, 0);
        } else if (leases.size() >= limits.get(TableLimit.LEASES)) {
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
        long most = limits.get(TableLimit.LEASES_PER_SOURCE);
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
            acquire.accept(
                    lease.session,
                    new ReferenceRequest(lease.session.id, command.number(), command.request(), state.nowMicros, 0));
            follow();
        } else if (known.isLive() && !known.isFor(command.request())) {
            answer(lease, known, LeaseStatus.OTHER_REQUEST);
            return null;
        } else if (known.isLive()) {
            known.lengthen(command.times(), monotonicMicros);
        }
        answer(lease, Objects.requireNonNull(lease.request(command.number())));
        return null;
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
        ReferenceResource resource = Objects.requireNonNull(state.resource(request.name()));
        if (request.standing == LeaseStatus.HELD) {
            ReferenceRequest.Holder holder = resource.holder(lease.session.id, request.number);
            if (!keep(holder, resource)) {
                state.release(holder, resource, rollback);
            }
        } else {
            state.endWait(resource.waiter(lease.session.id, request.number), resource);
        }
        state.walk(resource);
        follow();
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
        for (ReferenceResource resource : List.copyOf(lease.session.attached)) {
            List<ReferenceRequest> waiting = List.copyOf(resource.waitersOf(lease.session.id));
            resource.waiters.removeAll(waiting);
            waiting.forEach(waiter -> state.effects.add(waiter.refused(Refusal.RETIRED, null)));
            if (!waiting.isEmpty()) {
                state.walk(resource);
            }
        }
        if (state.locksOf(lease.session.id) == 0) {
            state.close(lease.session, SessionEnd.RETIRED, null, null);
            follow();
            answerNoLease(lease.key, 0);
        } else {
            follow();
            answer(lease.key, 0, LeaseStatus.RENEWED, null, Math.max(0, lease.endsMicros - monotonicMicros));
        }
        return null;
    }

    /** Ends what is due, as much as makes 200 of work. */
    void endWhatIsDue() {
        ended.removeIf(old -> old.atMicros + REMEMBERED_MICROS <= monotonicMicros);
        int work = 0;
        while (work < WORK_PER_COMMAND && nextDeadlineMicros() <= monotonicMicros) {
            Due next = dues().stream()
                    .min(Comparator.comparingLong(Due::atMicros).thenComparingLong(Due::order))
                    .orElseThrow();
            if (next.what instanceof ReferenceLease lease) {
                work += 1 + state.locksOf(lease.session.id);
                end(lease, SessionEnd.EXPIRED, null);
            } else if (next.what instanceof Kept over) {
                work++;
                state.close(over.keeper, SessionEnd.KEPT_LONG_ENOUGH, null, null);
            } else {
                work++;
                end((Request) next.what);
            }
            follow();
        }
    }

    /** Revokes the leases in the order of their ids, and keeps their locks for at least one more time to live. */
    void revokeAll() {
        List<ReferenceLease> ordered = leases.stream()
                .sorted(Comparator.comparing(lease -> lease.session.id))
                .toList();
        for (ReferenceLease lease : ordered) {
            long untilMicros = ReferenceLease.after(monotonicMicros, lease.ttlMicros);
            for (Request request : lease.requests) {
                request.keptUntilMicros = Math.max(request.keptUntilMicros, untilMicros);
            }
            end(lease, SessionEnd.REVOKED, "the cluster was recovered, and may have lost locks of this lease");
            follow();
        }
    }

    /** Keeps a lock for its minimum time after its lease has ended, unless an administrator ended the lease. */
    private void end(ReferenceLease lease, SessionEnd end, @Nullable String reason) {
        List<Request> held = lease.requests.stream()
                .filter(request -> request.standing == LeaseStatus.HELD)
                .sorted(Comparator.comparingLong(request -> request.number))
                .toList();
        for (Request request : held) {
            ReferenceResource resource = Objects.requireNonNull(state.resource(request.name()));
            keep(resource.holder(lease.session.id, request.number), resource);
        }
        state.close(lease.session, end, null, reason);
    }

    /** The time of a wait or a lock is over. */
    private void end(Request request) {
        ReferenceLease lease = leases.stream()
                .filter(owner -> owner.requests.contains(request))
                .findFirst()
                .orElseThrow();
        ReferenceResource resource = Objects.requireNonNull(state.resource(request.name()));
        if (request.standing == LeaseStatus.HELD) {
            ReferenceRequest.Holder holder = resource.holder(lease.session.id, request.number);
            state.effects.add(holder.expired());
            state.release(holder, resource, true);
        } else {
            ReferenceRequest waiter = resource.waiter(lease.session.id, request.number);
            resource.waiters.remove(waiter);
            state.effects.add(waiter.refused(Refusal.TIMED_OUT, null));
        }
        state.walk(resource);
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

    /** Gives the lock to a session of its own, if its lease has it and its time is not over. */
    private boolean keep(ReferenceRequest.Holder holder, ReferenceResource resource) {
        ReferenceLease lease = Objects.requireNonNull(lease(holder.request().session()));
        Request request = Objects.requireNonNull(lease.request(holder.request().number()));
        if (request.keptUntilMicros <= monotonicMicros) {
            return false;
        }
        Session keeper = new Session(new SessionId(65_537, holder.token()), lease.session.info, null);
        keeper.attached.add(resource);
        state.sessions.add(keeper);
        kept.add(new Kept(keeper, request.keptUntilMicros, nextOrder++));
        resource.holders.set(resource.holders.indexOf(holder), holder.keptBy(keeper.id));
        state.effects.add(holder.kept(keeper.id, state.nowMicros, request.keptUntilMicros - monotonicMicros));
        return true;
    }

    /** Takes note of what the effects say that came since the last time. */
    void follow() {
        for (LockEffect effect : state.effects.subList(followed, state.effects.size())) {
            ReferenceLease lease = effect.session() == null ? null : lease(effect.session());
            if (effect instanceof LockEffect.SessionEnded over) {
                kept.removeIf(lock -> lock.keeper.id.equals(over.session()));
                if (lease != null) {
                    leases.remove(lease);
                    ended.add(new Ended(lease.key, monotonicMicros));
                    while (ended.size() > limits.get(TableLimit.LEASES)) {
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

    /** The lease, which lives on by this; if there is none, null, and that is answered. */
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

    private @Nullable ReferenceLease lease(LeaseKey key) {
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
        boolean isFree = request.standing == LeaseStatus.KEPT && request.keptUntilMicros <= monotonicMicros;
        answer(lease, request, isFree ? LeaseStatus.RELEASED : request.standing);
    }

    private void answer(ReferenceLease lease, Request request, LeaseStatus standing) {
        state.effects.add(stands(lease, request, standing));
    }

    private LockEffect.LeaseReply stands(ReferenceLease lease, Request request, LeaseStatus standing) {
        return new LockEffect.LeaseReply(
                lease.session.id,
                request.number,
                standing,
                request.isLive()
                        ? Objects.requireNonNull(state.resource(request.name()))
                                .leased(lease.session.id, request.number)
                        : null,
                request.refusal,
                request.leftMicros(monotonicMicros));
    }

    private void answer(LeaseKey key, long number, LeaseStatus standing, @Nullable Refusal refusal, long leftMicros) {
        state.effects.add(new LockEffect.LeaseReply(key.session(), number, standing, null, refusal, leftMicros));
    }
}
