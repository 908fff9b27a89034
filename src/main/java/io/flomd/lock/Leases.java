package io.flomd.lock;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Leases of a table. Applies their commands and deadlines. A kept lock is one that its lease no longer needs, before
 * the end of its minimum hold time.
 */
final class Leases implements LeaseCommand.Handler<LockEffect.LeaseReply> {
    private static final String RECOVERED = "the cluster was recovered, and may have lost locks of this lease";

    private final LockTable table;
    /** Leases, and requests with a timeout, by monotonic time. */
    final DeadlineQueue<DeadlineQueue.Item> deadlines = new DeadlineQueue<>();

    final EndedLeases ended = new EndedLeases();
    /** Number of open leases by source. */
    private final SourceCounts bySource = new SourceCounts();
    /** Whether the last tick could end leases; not part of the state. */
    private boolean mayEndLeases;
    /** Leases of clients. */
    private final NavigableMap<SessionId, Lease> byId = new TreeMap<>();

    private int kept;
    /** Number of waiting and held requests, including kept locks. */
    private int requests;
    /** Number of ranges of skipped request numbers in all open leases. */
    private int skipped;

    Leases(LockTable table) {
        this.table = table;
    }

    /** Implements {@link LockTable#leases}. */
    LockPage page(@Nullable SessionId after, int limit) {
        Map<SessionId, SessionInfo> clients = new TreeMap<>();
        Map<SessionId, Long> left = new TreeMap<>();
        for (Lease lease : from(after)) {
            if (clients.size() == limit) {
                break;
            }
            clients.put(lease.session.id, lease.session.info);
            left.put(lease.session.id, remainingMicros(lease));
        }
        return new LockPage(new LockView(table.state.nowMicros, List.of(), List.of()), clients, left, null);
    }

    /** Implements {@link LockTable#leaseKeys}. */
    List<LeaseKey> keys(@Nullable SessionId after, int limit) {
        List<LeaseKey> keys = new ArrayList<>();
        for (Lease lease : from(after)) {
            if (keys.size() == limit) {
                break;
            }
            keys.add(Objects.requireNonNull(lease.key));
        }
        return keys;
    }

    private Collection<Lease> from(@Nullable SessionId after) {
        return (after == null ? byId : byId.tailMap(after, false)).values();
    }

    int count() {
        return byId.size();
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

    /** Restores the times of a claim from a snapshot. */
    void restore(Lease lease, Claim claim, LockTimes times, long keptUntilMicros, long deadlineMicros) {
        Lease.Request request = Objects.requireNonNull(lease.requests.get(claim.request));
        request.times = times;
        request.keptUntilMicros = keptUntilMicros;
        deadlines.schedule(request, deadlineMicros);
    }

    /** Removes a lease whose session has ended. */
    void remove(Lease lease) {
        deadlines.schedule(lease, Long.MAX_VALUE);
        skipped -= lease.ended.skippedRanges();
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

    boolean rememberSkipped() {
        return table.state.level >= LockTable.LEVEL_3;
    }

    boolean hasRoomForSkipped(int ranges) {
        return table.hasRoomFor(MemoryEstimate.SKIPPED_NUMBERS * ranges);
    }

    /** Adds to the number of ranges, unless the lease is ending. */
    void countSkipped(Lease lease, int change) {
        if (change != 0 && table.sessions.containsKey(lease.session.id)) {
            skipped += change;
        }
    }

    @Override
    public LockEffect.LeaseReply onOpen(LeaseCommand.Open command) {
        Lease lease = find(command.key());
        if (lease != null) {
            lease.ttlMicros = Math.max(lease.ttlMicros, command.ttlMicros());
            return renewed(lease, LeaseStatus.RENEWED);
        }
        SessionId id = command.key().session();
        Refusal refusal = refusalOf(command);
        if (ended.all().containsKey(command.key()) || table.sessions.containsKey(id)) {
            return noLease(command.key(), 0);
        } else if (refusal != null) {
            return new LockEffect.LeaseReply(id, 0, LeaseStatus.REFUSED, null, refusal, 0);
        }
        Session session = table.open(id, command.info());
        return renewed(add(session, command.key(), command.ttlMicros(), table.state.nextArrival++), LeaseStatus.OPENED);
    }

    private @Nullable Refusal refusalOf(LeaseCommand.Open command) {
        LockLimits limits = table.state.limits;
        if (byId.size() >= limits.get(TableLimit.LEASES)) {
            return Refusal.TOO_MANY_LEASES;
        } else if (bySource.isAtLimit(command.info(), limits.get(TableLimit.LEASES_PER_SOURCE))) {
            return Refusal.TOO_MANY_LEASES_OF_SOURCE;
        }
        return table.hasRoomFor(MemoryEstimate.ofLease()) ? null : Refusal.TABLE_FULL;
    }

    @Override
    public LockEffect.LeaseReply onRenew(LeaseCommand.Renew command) {
        Lease lease = find(command.key());
        return lease == null ? noLease(command.key(), 0) : renewed(lease, LeaseStatus.RENEWED);
    }

    private LockEffect.LeaseReply renewed(Lease lease, LeaseStatus status) {
        renew(lease);
        return new LockEffect.LeaseReply(lease.session.id, 0, status, null, null, lease.ttlMicros);
    }

    @Override
    public LockEffect.LeaseReply onAcquire(LeaseCommand.Acquire command) {
        Lease lease = find(command.key());
        if (lease == null) {
            return noLease(command.key(), command.number());
        }
        renew(lease);
        Lease.Request known = lease.requests.get(command.number());
        if (known != null && !known.matches(command.request().atLevel(table.state.level))) {
            return statusOf(known, LeaseStatus.OTHER_REQUEST);
        } else if (known != null) {
            extend(known, command.times());
        } else if (lease.ended.of(command.number()) == null) {
            acquire(lease, command);
        }
        return reply(lease, command.number());
    }

    private void acquire(Lease lease, LeaseCommand.Acquire command) {
        Refusal refusal = table.acquireHandler.acquire(lease.session, command.number(), command.request());
        Lease.Request request = lease.requests.get(command.number());
        if (request != null) {
            request.times = command.times();
            startTimes(request);
        } else if (refusal != null) {
            lease.ended.add(command.number(), RequestOutcome.refused(refusal));
        }
    }

    @Override
    public LockEffect.LeaseReply onRelease(LeaseCommand.Release command) {
        Lease lease = find(command.key());
        if (lease == null) {
            return noLease(command.key(), command.number());
        }
        renew(lease);
        Lease.Request request = lease.requests.get(command.number());
        if (request != null) {
            release(lease, request, command.rollback());
        } else if (lease.ended.of(command.number()) == null) {
            // The request may arrive after its release, and must not take a lock then.
            lease.ended.add(command.number(), RequestOutcome.RELEASED);
        }
        return reply(lease, command.number());
    }

    @Override
    public LockEffect.LeaseReply onEnd(LeaseCommand.End command) {
        Lease lease = find(command.key());
        if (lease != null) {
            end(lease, SessionEnd.CLOSED, null);
        }
        return noLease(command.key(), 0);
    }

    @Override
    public LockEffect.LeaseReply onRetire(LeaseCommand.Retire command) {
        Lease lease = find(command.key());
        if (lease != null) {
            table.sessionCleanup.drain(lease.session);
        }
        return lease == null || lease.session.locks() == 0
                ? noLease(command.key(), 0)
                : new LockEffect.LeaseReply(
                        lease.session.id, 0, LeaseStatus.RENEWED, null, null, remainingMicros(lease));
    }

    /** Ends due leases and requests, as many as one command may. */
    void runDeadlines(boolean mayEnd) {
        if (mayEnd) {
            ended.forget(now());
            deadlines.runDue(now(), LockTable.MAX_DEADLINES_PER_COMMAND, this::runDeadline);
        }
        mayEndLeases = mayEnd;
    }

    /** Whether due work is left, although the last tick could end leases. */
    boolean haveOverdueWork() {
        return mayEndLeases && deadlines.isDue(now());
    }

    private int runDeadline(DeadlineQueue.Item due) {
        if (due instanceof Lease lease) {
            int work = 1 + lease.session.locks();
            end(lease, lease.key == null ? SessionEnd.KEPT_LONG_ENOUGH : SessionEnd.EXPIRED, null);
            return work;
        }
        Lease.Request request = (Lease.Request) due;
        Claim claim = request.claim;
        Lease lease = Objects.requireNonNull(claim.attachment.session.lease);
        if (request.isHeld()) {
            table.context.emit(new LockEffect.Expired(claim.session(), claim.request, claim.name, claim.mode));
            release(lease, request, true);
            lease.ended.add(claim.request, RequestOutcome.EXPIRED);
        } else {
            table.sessionCleanup.refuse(claim, Refusal.TIMED_OUT);
        }
        return 1;
    }

    /** Implements {@link LockCommand.Recover}. */
    void revokeAll() {
        for (Lease lease : List.copyOf(byId.values())) {
            for (Lease.Request request : lease.requests.values()) {
                request.keptUntilMicros = Math.max(request.keptUntilMicros, fromNow(lease.ttlMicros));
            }
            end(lease, SessionEnd.REVOKED, RECOVERED);
        }
    }

    private void end(Lease lease, SessionEnd end, @Nullable String reason) {
        for (Lease.Request request : List.copyOf(lease.requests.values())) {
            if (mustBeKept(request)) {
                keep(lease, request);
            }
        }
        table.sessionCleanup.end(lease.session, end, null, reason);
    }

    private void release(Lease lease, Lease.Request request, boolean rollback) {
        if (mustBeKept(request)) {
            keep(lease, request);
        } else {
            table.sessionCleanup.release(request.claim, rollback);
        }
    }

    private boolean mustBeKept(Lease.Request request) {
        return request.isHeld() && request.keptUntilMicros > now();
    }

    /** Moves the lock to a lease without a client, which expires at the end of the lock's minimum hold time. */
    private void keep(Lease lease, Lease.Request request) {
        Claim claim = request.claim;
        Resource resource = claim.attachment.resource;
        Session keeper = table.open(new SessionId(SessionId.KEPT, claim.token), lease.session.info);
        table.context.emit(new LockEffect.Kept(
                lease.session.id,
                claim.request,
                claim.name,
                claim.mode,
                keeper.id,
                table.context.nowMicros - claim.grantedMicros,
                request.keptUntilMicros - now()));
        lease.onEnded(claim, RequestOutcome.kept(request.keptUntilMicros));
        resource.updateSessionUsage(claim, -1);
        claim.attachment.removeHolder(claim);
        table.context.noteIdle(claim.attachment);
        Lease keptLease = add(keeper, null, request.keptUntilMicros - now(), table.state.nextArrival++);
        renew(keptLease);
        claim.attachment = table.attach(keeper, resource);
        claim.request = claim.token;
        // The lock ends by time, even if the task is blocked.
        claim.task = null;
        resource.updateSessionUsage(claim, 1);
        claim.attachment.addHolder(claim);
        table.update(resource);
    }

    void startTimes(Lease.Request request) {
        LockTimes times = request.times;
        if (request.isHeld() && times.keepMicros() > 0) {
            request.keptUntilMicros = fromNow(times.keepMicros());
        }
        long micros = request.isHeld() ? times.holdMicros() : times.waitMicros();
        deadlines.schedule(request, micros == 0 ? Long.MAX_VALUE : fromNow(micros));
    }

    /** Extends the times of a request, counted from now. Never shortens them, because the command may be late. */
    private void extend(Lease.Request request, LockTimes named) {
        if (!request.isHeld()) {
            request.times = request.times.orLonger(named);
            return;
        }
        if (named.keepMicros() > 0) {
            request.keptUntilMicros = Math.max(request.keptUntilMicros, fromNow(named.keepMicros()));
        }
        // An unlimited lock stays unlimited, and no lock ends before its minimum hold time.
        long micros = Math.max(named.holdMicros(), request.keptUntilMicros - now());
        if (micros > 0) {
            deadlines.schedule(request, Math.max(request.deadlineMicros, fromNow(micros)));
        }
    }

    /** Implements {@link LockTable#lease(LeaseKey)}. */
    @Nullable
    LeaseView view(LeaseKey key) {
        Lease lease = find(key);
        if (lease == null) {
            return null;
        }
        List<LockEffect.LeaseReply> statuses = new ArrayList<>(lease.requests.size());
        for (Lease.Request request : lease.requests.values()) {
            statuses.add(statusOf(request));
        }
        return new LeaseView(lease.session.id, lease.session.info, lease.ttlMicros, remainingMicros(lease), statuses);
    }

    /** Implements {@link LockTable#lostLocks}. */
    List<LockEffect.LeaseReply> lost(LeaseKey key) {
        Lease lease = find(key);
        List<LockEffect.LeaseReply> lost = new ArrayList<>();
        if (lease != null) {
            for (long number : lease.ended.lost()) {
                lost.add(statusOfEnded(lease, number));
            }
        }
        return lost;
    }

    long remainingMicros(Lease lease) {
        return Math.max(0, lease.deadlineMicros - now());
    }

    private void renew(Lease lease) {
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

    private LockEffect.LeaseReply noLease(LeaseKey key, long number) {
        LeaseStatus status = ended.all().containsKey(key) ? LeaseStatus.LEASE_OVER : LeaseStatus.NO_LEASE;
        return new LockEffect.LeaseReply(key.session(), number, status, null, null, 0);
    }

    private LockEffect.LeaseReply reply(Lease lease, long number) {
        Lease.Request request = lease.requests.get(number);
        return request == null ? statusOfEnded(lease, number) : statusOf(request);
    }

    LockEffect.LeaseReply statusOfEnded(Lease lease, long number) {
        RequestOutcome end = Objects.requireNonNull(lease.ended.of(number), "the request has vanished");
        boolean isFree = end.standing() == LeaseStatus.KEPT && end.keptUntilMicros() <= now();
        return new LockEffect.LeaseReply(
                lease.session.id,
                number,
                isFree ? LeaseStatus.RELEASED : end.standing(),
                null,
                end.refusal(),
                Math.max(0, end.keptUntilMicros() - now()));
    }

    LockEffect.LeaseReply statusOf(Lease.Request request) {
        return statusOf(request, request.isHeld() ? LeaseStatus.HELD : LeaseStatus.WAITING);
    }

    private LockEffect.LeaseReply statusOf(Lease.Request request, LeaseStatus status) {
        Claim claim = request.claim;
        long dueMicros = request.deadlineMicros;
        return new LockEffect.LeaseReply(
                claim.session(),
                claim.request,
                status,
                new LeasedLock(
                        claim.name,
                        claim.mode,
                        claim.quantity,
                        claim.element,
                        claim.token,
                        request.isHeld() ? claim.grantedMicros : claim.sinceMicros,
                        claim.options),
                null,
                dueMicros == Long.MAX_VALUE ? 0 : Math.max(1, dueMicros - now()));
    }

    /**
     * Leases that ended recently. Their clients must learn of the end, and a late duplicate of a request must not take
     * a lock again. Not thread-safe.
     */
    static final class EndedLeases {
        static final long MEMORY_MICROS = 3_600_000_000L;
        /** Maximum number of leases that one call forgets. */
        private static final int MAX_AT_ONCE = 1_000;

        /** End of each lease in microseconds of monotonic time, oldest first. */
        private final Map<LeaseKey, Long> endings = new LinkedHashMap<>();

        /** Returns the end of each lease, oldest first. Must not be changed. */
        Map<LeaseKey, Long> all() {
            return endings;
        }

        /** Adds a lease. If there are too many, forgets the oldest ones. */
        void add(LeaseKey key, long monotonicMicros, long max) {
            endings.put(key, monotonicMicros);
            Iterator<LeaseKey> first = endings.keySet().iterator();
            while (endings.size() > max) {
                first.next();
                first.remove();
            }
        }

        void forget(long monotonicMicros) {
            Iterator<Long> first = endings.values().iterator();
            for (int i = 0;
                    i < MAX_AT_ONCE && first.hasNext() && first.next() + MEMORY_MICROS <= monotonicMicros;
                    i++) {
                first.remove();
            }
        }
    }
}
