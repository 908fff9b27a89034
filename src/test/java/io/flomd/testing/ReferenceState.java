package io.flomd.testing;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of the reference table, and the operations that several of its commands share. */
final class ReferenceState {
    /** The extra time for which an unused resource is kept after its lifespan has elapsed. */
    private static final long GRACE_MILLIS = 1_000;

    private static final long DEFAULT_LIFESPAN_MILLIS = 1_000;
    private static final long MILLI_MICROS = 1_000;
    private static final int DEADLINES_PER_COMMAND = 200;

    ZoneId zone;
    LockLimits limits;
    final ReferenceArrivals arrivals = new ReferenceArrivals(this);
    final ReferenceCompounds compounds = new ReferenceCompounds(this);
    final ReferenceFamilies families = new ReferenceFamilies(this);
    final ReferenceGroups groups = new ReferenceGroups(this);
    final ReferenceDowngrades downgrades = new ReferenceDowngrades(this);
    final ReferenceLeases leases = new ReferenceLeases(this);
    /** Actions that are deferred until the end of the current command. */
    final Deque<Runnable> later = new ArrayDeque<>();

    long nextArrival = 1;
    final List<Session> sessions = new ArrayList<>();
    private final List<Session> closed = new ArrayList<>();
    final List<SessionId> everOpened = new ArrayList<>();
    final List<ReferenceResource> resources = new ArrayList<>();
    final List<ReferenceRequest> awaitingCreation = new ArrayList<>();
    /** The effects of the current command. */
    List<LockEffect> effects = new ArrayList<>();

    long nowMicros;

    /** Deadlines that an earlier command could not process because it reached its work limit, in processing order. */
    private final List<Due> overdue = new ArrayList<>();

    long nextToken;

    /** A resource and its deadline, in microseconds since the epoch. */
    private record Due(ReferenceResource resource, long micros) {}

    /** An open session and the resources that it is attached to, in order of attachment. */
    static final class Session {
        final SessionId id;
        SessionInfo info;
        final List<ReferenceResource> attached = new ArrayList<>();
        /** The source address to which per-client limits apply, or null if there is none. */
        @Nullable
        final String source;

        long lastNumber;
        /** The resource that the session requested last, if it existed. */
        @Nullable
        ReferenceResource lastAsked;
        /** Whether the session was ever detached from a resource. */
        boolean hasLetGo;

        Session(SessionId id, SessionInfo info, @Nullable String source) {
            this.id = id;
            this.info = info;
            this.source = source;
        }
    }

    ReferenceState(ZoneId zone, LockLimits limits, long firstToken) {
        this.zone = zone;
        this.limits = limits;
        this.nextToken = firstToken;
    }

    long limit(TableLimit limit) {
        return limits.get(limit);
    }

    int maxOvertakes() {
        return (int) limit(TableLimit.OVERTAKES);
    }

    void runDeferredSteps() {
        while (!later.isEmpty()) {
            later.remove().run();
        }
    }

    long nextDeadlineMicros() {
        long next = overdue.stream().mapToLong(Due::micros).min().orElse(Long.MAX_VALUE);
        for (ReferenceResource resource : resources) {
            next = Math.min(next, resource.deadlineMicros(nowMicros, zone));
        }
        return next;
    }

    LockView view() {
        return new LockView(
                nowMicros,
                resources.stream().map(ReferenceResource::view).toList(),
                awaitingCreation.stream().map(ReferenceRequest::view).toList());
    }

    /**
     * Processes the deadlines that are due, earliest first, until 200 units of work are done. The deadline of the
     * resource that the command refers to is processed regardless of this limit.
     *
     * @param named the resource that the command names, or null
     */
    void passTime(long untilMicros, @Nullable ResourceName named) {
        List<Due> due = new ArrayList<>(overdue);
        if (untilMicros > nowMicros) {
            resources.stream()
                    .filter(resource -> overdue.stream().noneMatch(known -> known.resource == resource))
                    .map(resource -> new Due(resource, resource.deadlineMicros(nowMicros, zone)))
                    .filter(found -> found.micros <= untilMicros)
                    .sorted(Comparator.comparingLong(Due::micros))
                    .forEach(due::add);
        }
        nowMicros = untilMicros;
        overdue.clear();
        int work = 0;
        for (Due next : due) {
            if (work < DEADLINES_PER_COMMAND) {
                work += next.resource.deadlineWork();
                meetDeadline(next.resource);
            } else {
                overdue.add(next);
            }
        }
        ReferenceResource own = named == null ? null : resource(named);
        if (own != null && overdue.removeIf(left -> left.resource == own)) {
            meetDeadline(own);
        }
    }

    private void meetDeadline(ReferenceResource resource) {
        if (resource.idleDeadlineMicros <= nowMicros) {
            resources.remove(resource);
            effects.add(new LockEffect.ResourceRemoved(resource.name));
        } else {
            walk(resource);
        }
    }

    boolean isGrantable(ReferenceRequest request, ReferenceResource resource) {
        return resource.isGrantable(request, maxOvertakes(), nowMicros, zone)
                && !families.isBlockedByChild(request, resource);
    }

    void grant(ReferenceRequest request, ReferenceResource resource) {
        LockEffect granted = resource.grant(request, nextToken++, nowMicros, zone, maxOvertakes() >= 0)
                .granted();
        effects.add(request.whole() == null ? granted : new LockEffect.OfPart(granted));
    }

    void walkLater(ReferenceResource resource) {
        later.add(() -> walk(resource));
    }

    /**
     * Grants as many waiters of the resource as possible. Then refuses any request that now waits, directly or
     * indirectly, for a lock of its own session.
     */
    void walk(ReferenceResource resource) {
        walkOnce(resource);
        endHopelessWaits(resource);
    }

    /**
     * Refuses each request that can never be granted because a waiter ahead of it needs a lock that the request's own
     * session holds. Then grants any waiters that the refused requests were blocking.
     */
    void endHopelessWaits(ReferenceResource resource) {
        while (true) {
            List<ReferenceRequest> hopeless = resource.waiters.stream()
                    .filter(waiter -> !waiter.namesLocksBeside())
                    .filter(waiter -> resource.isBehindWaiterForIts(waiter, maxOvertakes()))
                    .filter(waiter -> !compounds.stepsBackInstead(waiter, resource))
                    .toList();
            if (hopeless.isEmpty()) {
                return;
            }
            hopeless.forEach(waiter -> refuse(waiter, Refusal.WAITS_FOR_ITSELF, null, null));
            walkOnce(resource);
        }
    }

    /** Grants waiters in order until none can be granted. */
    void walkOnce(ReferenceResource resource) {
        overdue.removeIf(left -> left.resource == resource);
        int index = 0;
        while (index < resource.waiters.size()) {
            if (isGrantable(resource.waiters.get(index), resource)) {
                grant(resource.waiters.remove(index), resource);
                index = 0;
            } else {
                index++;
            }
        }
    }

    void releaseAndWalk(ReferenceRequest.Holder holder, boolean rollback) {
        families.release(holder, rollback);
        walk(resourceOf(holder.request()));
    }

    /** Removes a lock without regard to its children. */
    void remove(ReferenceRequest.Holder holder, boolean rollback) {
        ReferenceRequest request = holder.request();
        resourceOf(request).release(holder, rollback);
        effects.add(holder.released(nowMicros));
        ReferenceCompound whole = request.whole();
        if (whole != null) {
            compounds.onLockGone(whole, request.name(), LeaseStatus.RELEASED);
        }
    }

    /**
     * Cancels a request that is queued or is waiting for its resource to be created. The client is not notified if a
     * compound request is only giving up its provisional locks in order to retry.
     */
    void endWait(ReferenceRequest waiter) {
        forget(waiter);
        ReferenceCompound whole = waiter.whole();
        if (whole != null && whole.phase == ReferenceCompound.Phase.STEPPING_BACK) {
            effects.add(new LockEffect.OfPart(waiter.waitEnded(nowMicros)));
            return;
        }
        effects.add(waiter.waitEnded(nowMicros));
        if (whole != null) {
            compounds.end(whole, LeaseStatus.RELEASED, null);
        }
    }

    /** Refuses a new or waiting request. Refusing one part fails the entire compound request. */
    void refuse(ReferenceRequest request, Refusal refusal, @Nullable SessionInfo other, @Nullable String reason) {
        forget(request);
        ReferenceCompound whole = request.whole();
        if (whole != null && whole.phase == ReferenceCompound.Phase.ENDED) {
            effects.add(request.waitEnded(nowMicros));
            return;
        }
        effects.add(request.refused(refusal, other, reason));
        if (whole != null) {
            compounds.end(whole, LeaseStatus.REFUSED, refusal);
        }
    }

    private void forget(ReferenceRequest waiter) {
        ReferenceResource resource = resource(waiter.name());
        awaitingCreation.removeIf(waiter::is);
        if (resource != null) {
            resource.waiters.removeIf(waiter::is);
        }
    }

    void attach(Session session, ReferenceResource resource) {
        if (!session.attached.contains(resource)) {
            session.attached.add(resource);
            resource.idleDeadlineMicros = Long.MAX_VALUE;
        }
    }

    /** Refuses the session's waiting requests, and closes the session if it holds no lock. */
    void drain(Session session) {
        compounds.of(session).forEach(whole -> compounds.refuse(whole, Refusal.RETIRED, null, null));
        for (ReferenceRequest awaiting : List.copyOf(awaitingCreation)) {
            if (awaiting.session().equals(session.id)) {
                refuse(awaiting, Refusal.RETIRED, null, null);
            }
        }
        for (ReferenceResource resource : List.copyOf(session.attached)) {
            List<ReferenceRequest> waiting = resource.waitersOf(session.id);
            waiting.forEach(waiter -> refuse(waiter, Refusal.RETIRED, null, null));
            if (!waiting.isEmpty()) {
                walk(resource);
            }
        }
        runDeferredSteps();
        if (locksOf(session.id) == 0) {
            close(session, SessionEnd.RETIRED, null, null);
        }
    }

    /**
     * Closes the session. First cancels its requests that wait for a resource to be created, and then removes its
     * queued requests and locks from each resource.
     */
    void close(Session session, SessionEnd end, @Nullable ResourceName resourceOfViolation, @Nullable String reason) {
        sessions.remove(session);
        closed.add(session);
        for (ReferenceCompound whole : compounds.of(session)) {
            if (whole.isIncomplete()) {
                compounds.end(whole, LeaseStatus.RELEASED, null);
            }
        }
        if (end == SessionEnd.REVOKED) {
            session.attached.stream()
                    .flatMap(resource -> resource.holdersOf(session.id).stream())
                    .toList()
                    .forEach(holder -> families.revokeChildren(holder, String.valueOf(reason)));
        }
        for (ReferenceRequest awaiting : List.copyOf(awaitingCreation)) {
            if (awaiting.session().equals(session.id)) {
                endWait(awaiting);
            }
        }
        for (ReferenceResource resource : session.attached) {
            List<ReferenceRequest> waiting = resource.waitersOf(session.id);
            List<ReferenceRequest.Holder> held = resource.holdersOf(session.id);
            waiting.forEach(this::endWait);
            held.forEach(holder -> families.release(holder, true));
            if (waiting.size() + held.size() > 0) {
                walk(resource);
            }
            startLifespanIfUnused(resource);
        }
        effects.add(new LockEffect.SessionEnded(session.id, end, resourceOfViolation, reason));
    }

    /**
     * Detaches each session from the resources on which it has no lock and no waiting request. A session stays attached
     * to the resource that it requested last.
     */
    void letGoOfWhatIsIdle() {
        for (Session session : sessions) {
            for (ReferenceResource resource : List.copyOf(session.attached)) {
                if (resource != session.lastAsked
                        && resource.holdersOf(session.id).isEmpty()
                        && resource.waitersOf(session.id).isEmpty()) {
                    session.attached.remove(resource);
                    session.hasLetGo = true;
                    startLifespanIfUnused(resource);
                }
            }
        }
    }

    private void startLifespanIfUnused(ReferenceResource resource) {
        if (sessions.stream().noneMatch(session -> session.attached.contains(resource))) {
            long lifespanMillis = resource.lifespanMillis > 0 ? resource.lifespanMillis : DEFAULT_LIFESPAN_MILLIS;
            resource.idleDeadlineMicros = nowMicros + (lifespanMillis + GRACE_MILLIS) * MILLI_MICROS;
        }
    }

    /** Whether the session's request with this name and number still holds a lock or waits for one. */
    boolean hasRequest(SessionId session, ResourceName name, long number) {
        ReferenceResource resource = resource(name);
        return awaitingCreation.stream().anyMatch(request -> request.is(session, name, number))
                || (resource != null
                        && (resource.waiters.stream().anyMatch(request -> request.is(session, name, number))
                                || resource.holders.stream()
                                        .anyMatch(holder -> holder.request().is(session, name, number))));
    }

    Session openSession(SessionId id) {
        return Objects.requireNonNull(session(id));
    }

    ReferenceResource resourceOf(ReferenceRequest request) {
        return Objects.requireNonNull(resource(request.name()));
    }

    ReferenceRequest.Holder holder(long token) {
        return resources.stream()
                .flatMap(resource -> resource.holders.stream())
                .filter(holder -> holder.token() == token)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the client of a session, which may have ended. */
    SessionInfo infoOf(SessionId id) {
        return Stream.concat(sessions.stream(), closed.stream())
                .filter(session -> session.id.equals(id))
                .findFirst()
                .orElseThrow()
                .info;
    }

    /** Returns the description of the request's client that other clients see. */
    SessionInfo clientOf(ReferenceRequest request) {
        SessionInfo info = infoOf(request.session());
        return (request.session().isKept() ? info.asKeeper() : info)
                .withReason(request.asked().options().reason());
    }

    @Nullable
    Session session(SessionId id) {
        for (Session session : sessions) {
            if (session.id.equals(id)) {
                return session;
            }
        }
        return null;
    }

    @Nullable
    ReferenceResource resource(ResourceName asked) {
        ResourceName name = StatelessRules.resourceOf(asked);
        for (ReferenceResource resource : resources) {
            if (resource.name.equals(name)) {
                return resource;
            }
        }
        return null;
    }

    /**
     * Returns the requests that wait for the resource to be created. For a hierarchical resource, this includes the
     * requests for all of its paths.
     */
    List<ReferenceRequest> creationWaits(ResourceName asked) {
        ResourceName name = StatelessRules.resourceOf(asked);
        return awaitingCreation.stream()
                .filter(waiting -> StatelessRules.resourceOf(waiting.name()).equals(name))
                .toList();
    }

    /**
     * Returns the session's request for exactly this name that is waiting for the resource to be created, or null if
     * there is none.
     */
    @Nullable
    ReferenceRequest creationWait(SessionId session, ResourceName name) {
        for (ReferenceRequest waiting : awaitingCreation) {
            if (waiting.session().equals(session) && waiting.name().equals(name)) {
                return waiting;
            }
        }
        return null;
    }

    /** How many locks the session holds or waits for. */
    int locksOf(SessionId session) {
        int locks = 0;
        for (ReferenceResource resource : resources) {
            locks += resource.holdersOf(session).size();
            locks += resource.waitersOf(session).size();
        }
        for (ReferenceRequest waiting : awaitingCreation) {
            locks += waiting.session().equals(session) ? 1 : 0;
        }
        return locks;
    }
}
