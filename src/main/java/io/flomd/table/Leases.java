package io.flomd.table;

import io.flomd.table.collection.DeadlineQueue;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import io.flomd.text.BoundedText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies lease commands and lease deadlines. A lease is a session that does not depend on a connection: it lasts until
 * its client closes it or fails to renew it within the time to live.
 *
 * <p><b>Idempotence.</b> After a timeout or failover, a client resends its command, possibly through another node.
 * Commands can therefore arrive twice, late or out of order, and each is answered with the current status. The client
 * numbers its requests. Repeating an active request can extend its times or weaken its modes, and repeating a finished
 * request returns its outcome from {@link EndedRequests}. If a release arrives before its request, the release is
 * recorded, so that the request acquires nothing. {@link EndedLeases} keeps a closed lease from being opened again.
 *
 * <p><b>Time.</b> All lease deadlines use monotonic time, which only a {@link io.flomd.table.model.LockCommand.Tick}
 * advances. They take effect only in ticks that have {@code endsLeases} set. A new leader leaves that flag off at
 * first, so that clients have time to reconnect and renew. From table level 5 on, keep times do not wait for that flag.
 *
 * <p><b>Kept locks.</b> A lock that is released before its keep time has passed stays locked. It moves to an internal
 * session with a lease that has no key and expires at the end of that time, so resources need no special case for it.
 * The same mechanism keeps a released parent locked while its children run ({@link Families}), and a lost lock while
 * its holder stops ({@link StoppingLocks}). Code that handles a {@link Lease} must therefore allow for a null key, and
 * must not assume that a claim stays in one session.
 */
final class Leases implements LeaseCommand.Handler<LockEffect.LeaseReply> {
    private static final String RECOVERED = "the cluster was recovered, and may have lost locks of this lease";

    /** Maximum number of refusal and revocation reasons that are remembered for one lease. */
    static final int MAX_END_REASONS = 4;

    private final LockTable table;
    final LeaseViews views;
    private final LeaseDeadlines deadlines = new LeaseDeadlines();

    private final EndedLeases ended = new EndedLeases();
    /** Number of open leases by source. */
    private final SourceCounts bySource = new SourceCounts();
    /** Whether the most recent tick command was allowed to expire leases. This field is not part of the snapshot. */
    private boolean mayEndLeases;
    /** The leases of clients, without the internal leases of kept locks. */
    private final NavigableMap<SessionId, Lease> byId = new TreeMap<>();

    private int kept;
    /** Number of waiting and held requests, including kept locks. */
    private int requests;
    /** Number of ranges of skipped request numbers in all open leases. */
    private int skipped;

    Leases(LockTable table) {
        this.table = table;
        this.views = new LeaseViews(table);
    }

    int count() {
        return byId.size();
    }

    /** Returns the leases of clients whose session id is greater than the given one, or all if it is null. */
    Collection<Lease> after(@Nullable SessionId id) {
        return Collections.unmodifiableCollection((id == null ? byId : byId.tailMap(id, false)).values());
    }

    /** Returns the recently closed leases with the monotonic time at which each was closed, oldest first. */
    Map<LeaseKey, Long> ended() {
        return Collections.unmodifiableMap(ended.all());
    }

    void restoreEnded(LeaseKey key, long monotonicMicros) {
        ended.add(key, monotonicMicros, Long.MAX_VALUE);
    }

    /** Sets the deadline of a lease or request in monotonic time. {@link Long#MAX_VALUE} cancels it. */
    void schedule(DeadlineQueue.Item item, long deadlineMicros) {
        deadlines.schedule(item, deadlineMicros);
    }

    long nextDeadlineMicros() {
        return deadlines.next();
    }

    /** Returns the estimated bytes of all leases, without their sessions and claims. */
    long bytes() {
        return MemoryEstimate.ofLeases(
                        byId.size(), requests - kept, kept, ended.all().size())
                + MemoryEstimate.SKIPPED_NUMBERS * skipped;
    }

    Lease add(Session session, @Nullable LeaseKey key, long ttlMicros, long order) {
        Lease lease = new Lease(session, key, ttlMicros, order, this);
        session.lease = lease;
        if (key == null) {
            kept++;
        } else {
            byId.put(session.id, lease);
            bySource.add(session.info.source());
        }
        return lease;
    }

    /** Restores the times of a request from a snapshot. */
    void restore(Lease lease, long number, LockTimes times, long keptUntilMicros, long deadlineMicros) {
        Lease.Request request = Objects.requireNonNull(lease.requests.get(number));
        request.times = times;
        request.keptUntilMicros = keptUntilMicros;
        deadlines.schedule(request, deadlineMicros);
    }

    /** Removes a lease whose session has ended. */
    void remove(Lease lease) {
        deadlines.schedule(lease, Long.MAX_VALUE);
        skipped -= lease.ended.skippedRanges();
        setEndReasons(lease, List.of());
        if (lease.key == null) {
            kept--;
        } else {
            byId.remove(lease.session.id);
            bySource.remove(lease.session.info.source());
            ended.add(lease.key, now(), table.state.limits.get(TableLimit.LEASES));
        }
    }

    void count(int change) {
        requests += change;
    }

    /**
     * Remembers why a request was refused or lost its lock. Does nothing if the lease is being closed or is internal.
     */
    void noteEndReason(Lease lease, long number, String reason) {
        if (table.state.rules.remembersEndReasons() && byId.get(lease.session.id) == lease) {
            List<Lease.EndReason> reasons = new ArrayList<>(lease.ended.reasons);
            reasons.removeIf(earlier -> earlier.request() == number);
            reasons.add(new Lease.EndReason(number, BoundedText.of(reason)));
            setEndReasons(lease, reasons.subList(Math.max(0, reasons.size() - MAX_END_REASONS), reasons.size()));
        }
    }

    private void setEndReasons(Lease lease, List<Lease.EndReason> reasons) {
        lease.ended.reasons.forEach(reason -> table.memory.add(-MemoryEstimate.ofEndReason(reason.text())));
        lease.ended.reasons = List.copyOf(reasons);
        lease.ended.reasons.forEach(reason -> table.memory.add(MemoryEstimate.ofEndReason(reason.text())));
    }

    boolean rememberSkipped() {
        return table.state.rules.remembersSkippedRequests();
    }

    boolean hasRoomForSkipped(int ranges) {
        return table.memory.hasRoomFor(MemoryEstimate.SKIPPED_NUMBERS * ranges);
    }

    /**
     * Adjusts the total number of ranges of skipped request numbers across all leases. Does nothing if the lease is
     * being closed.
     */
    void countSkipped(Lease lease, int change) {
        if (change != 0 && table.sessions.contains(lease.session.id)) {
            skipped += change;
        }
    }

    @Override
    public LockEffect.LeaseReply onOpen(LeaseCommand.Open command) {
        Lease lease = find(command.key());
        if (lease != null) {
            boolean shortens = command.shortens() && table.state.rules.canShortenLeases();
            lease.ttlMicros = Math.max(shortens ? 0 : lease.ttlMicros, command.ttlMicros());
            return renewed(lease, LeaseStatus.RENEWED);
        }
        SessionId id = command.key().session();
        Refusal refusal = refusalOf(command);
        if (ended.all().containsKey(command.key()) || table.sessions.contains(id)) {
            return views.noLease(command.key(), 0);
        } else if (refusal != null) {
            return new LockEffect.LeaseReply(id, 0, LeaseStatus.REFUSED, null, refusal, 0);
        }
        Session session = table.sessions.open(id, command.info());
        return renewed(add(session, command.key(), command.ttlMicros(), table.state.nextArrival++), LeaseStatus.OPENED);
    }

    private @Nullable Refusal refusalOf(LeaseCommand.Open command) {
        LockLimits limits = table.state.limits;
        if (byId.size() >= limits.get(TableLimit.LEASES)) {
            return Refusal.TOO_MANY_LEASES;
        } else if (bySource.isAtLimit(command.info(), limits.get(TableLimit.LEASES_PER_SOURCE))) {
            return Refusal.TOO_MANY_LEASES_OF_SOURCE;
        }
        return table.memory.hasRoomFor(MemoryEstimate.ofLease()) ? null : Refusal.TABLE_FULL;
    }

    @Override
    public LockEffect.LeaseReply onRenew(LeaseCommand.Renew command) {
        Lease lease = find(command.key());
        return lease == null ? views.noLease(command.key(), 0) : renewed(lease, LeaseStatus.RENEWED);
    }

    private LockEffect.LeaseReply renewed(Lease lease, LeaseStatus status) {
        renew(lease);
        return new LockEffect.LeaseReply(lease.session.id, 0, status, null, null, lease.ttlMicros);
    }

    @Override
    public LockEffect.LeaseReply onAcquire(LeaseCommand.Acquire command) {
        Lease lease = find(command.key());
        if (lease == null) {
            return views.noLease(command.key(), command.number());
        }
        renew(lease);
        Lease.Request known = lease.requests.get(command.number());
        if (known != null
                && !isRepeatedBy(known, AcquireHandler.withoutUnknownFeatures(command.request(), table.state.rules))) {
            return views.statusOf(known, LeaseStatus.OTHER_REQUEST);
        } else if (known != null) {
            extend(known, command.times());
            known.deliver(Delivery.RECEIVED);
        } else if (lease.ended.of(command.number()) == null) {
            acquire(lease, command);
        }
        return views.reply(lease, command.number());
    }

    /**
     * Whether {@code other} is a repetition of the {@code known} request. If {@code other} asks for the same locks in
     * weaker modes, this method downgrades the held locks and returns true.
     */
    private boolean isRepeatedBy(Lease.Request known, AcquireRequest other) {
        if (!known.isFor(other)) {
            return false;
        }
        // If the known request has lost a lock, treat the other request as a repetition even if the modes differ, so
        // that the reply reports the loss.
        return known.hasModesOf(other)
                || (known.isHeld()
                        && (known.status() != LeaseStatus.HELD
                                || table.downgrades.apply(known.holders(), other.parts()) == null));
    }

    private void acquire(Lease lease, LeaseCommand.Acquire command) {
        Refusal refusal = table.acquireHandler.acquire(lease.session, command.number(), command.request());
        Lease.Request request = lease.requests.get(command.number());
        if (request != null) {
            request.times = command.times();
            startTimes(request);
            request.deliver(Delivery.RECEIVED);
        } else if (refusal != null) {
            lease.ended.add(command.number(), RequestOutcome.refused(refusal));
        }
    }

    @Override
    public LockEffect.LeaseReply onRelease(LeaseCommand.Release command) {
        Lease lease = find(command.key());
        if (isOrWasOpen(lease, command.key())) {
            table.stopping.onReleased(command.key().session(), command.number());
        }
        if (lease == null) {
            return views.noLease(command.key(), command.number());
        }
        renew(lease);
        Lease.Request request = lease.requests.get(command.number());
        if (request != null) {
            release(request, command.rollback());
        } else if (lease.ended.of(command.number()) == null) {
            // Record the release even though the request is unknown. The request may still arrive later, and must not
            // acquire a lock then.
            lease.ended.add(command.number(), RequestOutcome.RELEASED);
        }
        return views.reply(lease, command.number());
    }

    @Override
    public LockEffect.LeaseReply onTellJob(LeaseCommand.TellJob command) {
        if (table.state.rules.hasJobs()) {
            table.jobs.apply(command);
        }
        Lease lease = find(command.key());
        return lease == null
                ? views.noLease(command.key(), 0)
                : new LockEffect.LeaseReply(
                        lease.session.id, 0, LeaseStatus.RENEWED, null, null, remainingMicros(lease));
    }

    @Override
    public LockEffect.LeaseReply onEnd(LeaseCommand.End command) {
        Lease lease = find(command.key());
        if (lease != null) {
            end(lease, SessionEnd.CLOSED, null);
        }
        if (isOrWasOpen(lease, command.key())) {
            table.stopping.onStopped(command.key().session());
        }
        return views.noLease(command.key(), 0);
    }

    /** A client can release its stopping locks even if an operator has ended its lease. */
    private boolean isOrWasOpen(@Nullable Lease lease, LeaseKey key) {
        return lease != null || ended.all().containsKey(key);
    }

    @Override
    public LockEffect.LeaseReply onRetire(LeaseCommand.Retire command) {
        Lease lease = find(command.key());
        if (lease != null) {
            table.sessionCleanup.drain(lease.session);
        }
        return lease == null || lease.session.locks() == 0
                ? views.noLease(command.key(), 0)
                : new LockEffect.LeaseReply(
                        lease.session.id, 0, LeaseStatus.RENEWED, null, null, remainingMicros(lease));
    }

    @Override
    public LockEffect.LeaseReply onAttach(LeaseCommand.Attach command) {
        Lease lease = find(command.key());
        if (lease == null) {
            return views.noLease(command.key(), 0);
        }
        if (table.state.rules.hasLeaseAttachments()) {
            lease.connection = new Lease.Connection(Math.max(lease.connection.number(), command.attachment()), false);
        }
        return renewed(lease, LeaseStatus.RENEWED);
    }

    @Override
    public LockEffect.LeaseReply onAbandon(LeaseCommand.Abandon command) {
        Lease lease = find(command.key());
        if (lease == null) {
            return views.noLease(command.key(), 0);
        }
        if (lease.connection.number() == command.attachment()) {
            lease.connection = new Lease.Connection(command.attachment(), true);
            deadlines.schedule(lease, Math.min(lease.deadlineMicros(), fromNow(command.delayMicros())));
            // Withdraw the newest request first, so that none is granted because an older one has left its queue.
            withdraw(lease, List.copyOf(lease.requests.descendingKeySet()));
        }
        return new LockEffect.LeaseReply(lease.session.id, 0, LeaseStatus.RENEWED, null, null, remainingMicros(lease));
    }

    @Override
    public LockEffect.LeaseReply onWithdraw(LeaseCommand.Withdraw command) {
        Lease lease = find(command.key());
        if (lease == null) {
            return views.noLease(command.key(), 0);
        }
        if (table.state.rules.withdrawsDeadWaiters()) {
            withdraw(lease, command.numbers());
            table.jobs.waiters.removeAll(lease.session.id);
        }
        return new LockEffect.LeaseReply(lease.session.id, 0, LeaseStatus.RENEWED, null, null, remainingMicros(lease));
    }

    private void withdraw(Lease lease, List<Long> numbers) {
        for (long number : numbers) {
            Lease.Request request = lease.requests.get(number);
            if (request != null && !request.isHeld()) {
                release(request, true);
            }
        }
    }

    @Override
    public LockEffect.LeaseReply onDeliver(LeaseCommand.Deliver command) {
        Lease lease = find(command.key());
        if (lease == null) {
            return views.noLease(command.key(), 0);
        }
        Lease.Request request = lease.requests.get(command.number());
        if (request != null) {
            request.deliver(command.delivery());
        }
        return new LockEffect.LeaseReply(lease.session.id, 0, LeaseStatus.RENEWED, null, null, remainingMicros(lease));
    }

    /** Expires the leases and requests that are due, up to the work limit of the command. */
    void runDeadlines(boolean mayEnd) {
        if (mayEnd) {
            ended.forget(now());
        }
        mayEndLeases = mayEnd;
        int work = 0;
        for (DeadlineQueue.Item due = firstDue();
                due != null && work < LockTable.MAX_DEADLINES_PER_COMMAND;
                due = firstDue()) {
            deadlines.schedule(due, Long.MAX_VALUE);
            work += runDeadline(due);
        }
    }

    private DeadlineQueue.@Nullable Item firstDue() {
        return mayEndLeases || table.state.rules.keepTimesRunDuringOutages()
                ? deadlines.firstDue(now(), !mayEndLeases)
                : null;
    }

    /** Implements {@link io.flomd.table.model.LockCommand.CountOutage}. */
    void countOutage(long micros) {
        deadlines.shortenKeepTimes(micros, now());
        for (Lease lease : byId.values()) {
            lease.ended.shortenKeepTimes(micros);
            for (Lease.Request request : lease.requests.values()) {
                request.keptUntilMicros = Math.max(0, request.keptUntilMicros - micros);
            }
        }
    }

    /** Whether the last tick reached its work limit before it had expired everything that is due. */
    boolean haveOverdueWork() {
        return firstDue() != null;
    }

    private int runDeadline(DeadlineQueue.Item due) {
        if (due instanceof Promise promise) {
            return table.promises.expire(promise);
        } else if (due instanceof Lease lease) {
            int work = 1 + lease.session.locks();
            if (lease.key == null) {
                endKeeping(lease);
            } else if (!table.promises.prolongs(lease)) {
                end(lease, lease.connection.isAbandoned() ? SessionEnd.CRASHED : SessionEnd.EXPIRED, null);
            }
            return work;
        }
        Lease.Request request = (Lease.Request) due;
        CompoundRequest compound = request.compound();
        if (request.isHeld()) {
            expire(request);
        } else if (compound == null) {
            table.sessionCleanup.refuse(request.claim(), Refusal.TIMED_OUT);
        } else {
            table.compounds.refuse(compound, Refusal.TIMED_OUT, null, null);
        }
        return compound == null ? 1 : compound.parts.size();
    }

    /** Frees the lock of an internal lease. A parent lock stays until its last running child is released. */
    void endKeeping(Lease keeper) {
        deadlines.schedule(keeper, Long.MAX_VALUE);
        Map.Entry<Long, Lease.Request> only = keeper.requests.firstEntry();
        if (only == null || !table.families.hasRunningChild(only.getValue().claim())) {
            end(keeper, SessionEnd.KEPT_LONG_ENOUGH, null);
        }
    }

    private void expire(Lease.Request request) {
        Lease lease = Objects.requireNonNull(request.session().lease);
        long number = request.number();
        boolean isLost = request.status() != LeaseStatus.HELD;
        boolean isNotified = isLost;
        for (Claim claim : request.holders()) {
            LockEffect expired = new LockEffect.Expired(claim.session(), number, claim.name, claim.mode);
            table.context.emit(isNotified ? new LockEffect.OfPart(expired) : expired);
            isNotified = true;
        }
        release(request, true);
        if (!isLost) {
            lease.ended.add(number, RequestOutcome.EXPIRED);
        }
    }

    /** Implements {@link io.flomd.table.model.LockCommand.Recover}. */
    void revokeAll() {
        for (Lease lease : List.copyOf(byId.values())) {
            Promise promise = lease.session.promise;
            long trustedMicros = Math.max(lease.ttlMicros, promise == null ? 0 : promise.graceMicros);
            for (Lease.Request request : lease.requests.values()) {
                request.keptUntilMicros = Math.max(request.keptUntilMicros, fromNow(trustedMicros));
                // The record of the delivery may be among the lost data.
                request.deliver(Delivery.RECEIVED);
            }
            end(lease, SessionEnd.REVOKED, RECOVERED);
        }
    }

    private void end(Lease lease, SessionEnd end, @Nullable String reason) {
        for (Lease.Request request : List.copyOf(lease.requests.values())) {
            if (mustBeKept(request, end == SessionEnd.CLOSED ? Delivery.SENT : Delivery.RECEIVED)) {
                keep(request);
            }
        }
        table.sessionCleanup.end(lease.session, end, null, reason);
    }

    private void release(Lease.Request request, boolean rollback) {
        CompoundRequest compound = request.compound();
        if (mustBeKept(request, Delivery.SENT)) {
            keep(request);
        } else if (compound != null) {
            table.compounds.release(compound, rollback);
        } else {
            table.sessionCleanup.release(request.claim(), rollback);
        }
    }

    private boolean mustBeKept(Lease.Request request, Delivery needed) {
        return request.isHeld() && request.keptUntilMicros > now() && request.hasReached(needed);
    }

    private void keep(Lease.Request request) {
        for (Claim claim : request.holders()) {
            keep(claim, request.keptUntilMicros);
            table.update(claim.attachment.resource);
        }
    }

    /**
     * Keeps a released lock in place by moving it to a new internal lease. The caller must update the resource
     * afterwards.
     *
     * @param untilMicros when that lease expires; {@link Long#MAX_VALUE} if it ends with the lock's last running child
     */
    void keep(Claim claim, long untilMicros) {
        keep(claim, untilMicros, null);
    }

    /** Like {@link #keep(Claim, long)}, for a lock that has ended without its release. */
    void keepWhileStopping(Claim claim, StoppingLocks.Origin origin, long stopMicros) {
        keep(claim, fromNow(stopMicros), origin);
    }

    private void keep(Claim claim, long untilMicros, StoppingLocks.@Nullable Origin stoppingFor) {
        Resource resource = claim.attachment.resource;
        Session owner = claim.attachment.session;
        Session keeper = table.sessions.open(new SessionId(SessionId.KEPT, claim.token), owner.info);
        boolean hasEnd = untilMicros != Long.MAX_VALUE;
        long leftMicros = hasEnd ? untilMicros - now() : 0;
        table.context.emit(new LockEffect.Kept(
                owner.id,
                claim.request,
                claim.name,
                claim.mode,
                keeper.id,
                table.context.nowMicros - claim.grantedMicros,
                leftMicros,
                stoppingFor != null));
        if (stoppingFor != null) {
            table.stopping.add(keeper, stoppingFor);
        }
        table.families.onKept(claim);
        claim.notifyEnd(hasEnd && stoppingFor == null ? RequestOutcome.kept(untilMicros) : RequestOutcome.RELEASED);
        resource.updateSessionUsage(claim, -1);
        claim.attachment.removeHolder(claim);
        table.context.noteIdle(claim.attachment);
        Lease keptLease = add(keeper, null, leftMicros, table.state.nextArrival++);
        if (hasEnd) {
            renew(keptLease);
        }
        claim.attachment = keeper.attachTo(resource);
        claim.request = claim.token;
        // Clear the task to exclude the lock from deadlock detection. A kept lock expires regardless of what its task
        // does, so it cannot be part of a deadlock.
        claim.task = null;
        resource.updateSessionUsage(claim, 1);
        claim.attachment.addHolder(claim);
    }

    void startTimes(Lease.Request request) {
        LockTimes times = request.times;
        if (request.isHeld() && times.keepMicros() > 0) {
            request.keptUntilMicros = fromNow(times.keepMicros());
        }
        // A takeover that gave up now would have revoked the locks in vain.
        Claim waiter = request.waiter();
        long waitMicros = waiter != null && table.stopping.isTakingOver(waiter) ? 0 : times.waitMicros();
        long micros = request.isHeld() ? times.holdMicros() : waitMicros;
        deadlines.schedule(request, micros == 0 ? Long.MAX_VALUE : fromNow(micros));
    }

    /**
     * Extends the minimum and maximum hold times of a request, measured from now. It never shortens them, because the
     * command may be a delayed duplicate.
     */
    private void extend(Lease.Request request, LockTimes named) {
        if (!request.isHeld()) {
            request.times = request.times.orLonger(named);
            return;
        }
        if (named.keepMicros() > 0) {
            request.keptUntilMicros = Math.max(request.keptUntilMicros, fromNow(named.keepMicros()));
        }
        // Only ever move the deadline later, so that an unlimited hold time stays unlimited. The deadline must also not
        // come before the end of the keep time.
        long micros = Math.max(named.holdMicros(), request.keptUntilMicros - now());
        if (micros > 0) {
            deadlines.schedule(request, Math.max(request.deadlineMicros(), fromNow(micros)));
        }
    }

    /** Returns the time until the lease expires, or 0 if it only keeps a parent lock for running children. */
    long remainingMicros(Lease lease) {
        Promise promise = lease.session.promise;
        long promisedMicros = promise == null ? 0 : table.promises.remainingMicros(promise);
        return lease.deadlineMicros() == Long.MAX_VALUE ? 0 : Math.max(promisedMicros, lease.deadlineMicros() - now());
    }

    private void renew(Lease lease) {
        table.promises.onRenewed(lease.session);
        if (lease.connection.isAbandoned()) {
            lease.connection = new Lease.Connection(lease.connection.number(), false);
        }
        deadlines.schedule(lease, fromNow(lease.ttlMicros));
    }

    private long fromNow(long micros) {
        return now() + Math.min(micros, Long.MAX_VALUE - 1 - now());
    }

    private long now() {
        return table.state.monotonicMicros;
    }

    @Nullable
    Lease find(LeaseKey key) {
        Session session = table.sessions.get(key.session());
        Lease lease = session == null ? null : session.lease;
        return lease != null && key.equals(lease.key) ? lease : null;
    }

    Lease.@Nullable Request find(LeaseKey key, long number) {
        Lease lease = find(key);
        return lease == null ? null : lease.requests.get(number);
    }
}
