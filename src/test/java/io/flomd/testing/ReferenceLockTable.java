package io.flomd.testing;

import io.flomd.lock.AcquireOptions;
import io.flomd.lock.LeaseCommand;
import io.flomd.lock.LeaseKey;
import io.flomd.lock.LeaseView;
import io.flomd.lock.LockCommand;
import io.flomd.lock.LockEffect;
import io.flomd.lock.LockLimits;
import io.flomd.lock.LockView;
import io.flomd.lock.Refusal;
import io.flomd.lock.SessionEnd;
import io.flomd.lock.SessionId;
import io.flomd.lock.SessionInfo;
import io.flomd.lock.TableLimit;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.testing.ReferenceState.Session;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The slow, obvious lock table: lists, no indexes, everything computed again at each command. It is what the real one
 * is compared with, so it was written from the specification alone.
 *
 * <p>Of timestamp formats it knows the codes of {@link TimestampRules}; it never runs out of timestamps.
 */
public final class ReferenceLockTable implements LockCommand.Handler {
    private LockLimits limits;
    private long settingsVersion;
    private final ReferenceState state;
    private final ReferenceLeases leases;
    private long nextArrival = 1;

    public ReferenceLockTable(LockLimits limits, ZoneId zone, long firstToken) {
        this.limits = limits;
        this.state = new ReferenceState(zone, (int) limits.get(TableLimit.OVERTAKES), firstToken);
        this.leases = new ReferenceLeases(state, limits, this::acquire);
    }

    /** Changes the table and returns, in order, everything the world must be told. */
    public List<LockEffect> apply(LockCommand command) {
        state.effects = new ArrayList<>();
        leases.begin(command);
        if (!isNext(command)) {
            return state.effects;
        }
        state.passTime(Math.max(state.nowMicros, command.nowMicros()), command.resource());
        leases.follow();
        command.accept(this);
        leases.follow();
        state.letGoOfWhatIsIdle();
        return state.effects;
    }

    /** When the next deadline is due, in microseconds since 1970; {@link Long#MAX_VALUE} if there is none. */
    public long nextDeadlineMicros() {
        return state.nextDeadlineMicros();
    }

    /**
     * Deadline of the next lease, or lock with a time of its own, in monotonic time; {@link Long#MAX_VALUE} if none
     * does.
     */
    public long nextLeaseDeadlineMicros() {
        return leases.nextDeadlineMicros();
    }

    /** What the lease has; null if there is none. */
    public @Nullable LeaseView lease(LeaseKey key) {
        return leases.view(key);
    }

    /** What is held and awaited now. */
    public LockView view() {
        return state.view();
    }

    /**
     * Whether it is the command's turn: the next of its session, of a session that is open, a session newer than all of
     * its node.
     */
    private boolean isNext(LockCommand command) {
        if (command instanceof LockCommand.OpenSession open) {
            return state.everOpened.stream()
                    .filter(opened -> opened.nodeId() == open.session().nodeId())
                    .allMatch(opened -> opened.counter() < open.session().counter());
        } else if (command instanceof LockCommand.SessionCommand numbered) {
            Session session = state.session(numbered.session());
            return session != null && numbered.number() == session.lastNumber + 1;
        } else if (command instanceof LockCommand.RevokeSession revoke) {
            return state.session(revoke.session()) != null;
        } else if (command instanceof LockCommand.RevokeLock revoke) {
            return state.hasRequest(revoke.session(), revoke.resource(), revoke.request());
        } else if (command instanceof LockCommand.Configure configure) {
            return configure.version() > settingsVersion;
        }
        return true;
    }

    @Override
    public void onOpenSession(LockCommand.OpenSession command) {
        state.sessions.add(new Session(command.session(), command.info(), sourceOf(command.info())));
        state.everOpened.add(command.session());
    }

    @Override
    public void onTick(LockCommand.Tick command) {
        if (command.endsLeases()) {
            leases.endWhatIsDue();
        }
    }

    @Override
    public void onLease(LeaseCommand command) {
        command.acceptLease(leases);
    }

    @Override
    public void onIdentify(LockCommand.Identify command) {
        Session session = numberedSession(command);
        session.info = session.info.identifiedAs(command.peerId(), command.process());
    }

    @Override
    public void onCloseSession(LockCommand.CloseSession command) {
        state.close(numberedSession(command), SessionEnd.CLOSED, null, null);
    }

    @Override
    public void onRetireSession(LockCommand.RetireSession command) {
        Session session = numberedSession(command);
        for (ReferenceRequest awaiting : List.copyOf(state.awaitingCreation)) {
            if (awaiting.session().equals(session.id)) {
                state.awaitingCreation.remove(awaiting);
                refuse(awaiting, Refusal.RETIRED);
            }
        }
        for (ReferenceResource resource : List.copyOf(session.attached)) {
            List<ReferenceRequest> waiting = List.copyOf(resource.waitersOf(session.id));
            resource.waiters.removeAll(waiting);
            waiting.forEach(waiter -> refuse(waiter, Refusal.RETIRED));
            if (!waiting.isEmpty()) {
                state.walk(resource);
            }
        }
        if (state.locksOf(session.id) == 0) {
            state.close(session, SessionEnd.RETIRED, null, null);
        }
    }

    @Override
    public void onRevokeSession(LockCommand.RevokeSession command) {
        state.close(openSession(command.session()), SessionEnd.REVOKED, null, command.reason());
    }

    @Override
    public void onLoseNode(LockCommand.LoseNode command) {
        for (Session session : List.copyOf(state.sessions)) {
            if (session.id.nodeId() == command.nodeId() && session.id.counter() <= command.lastCounter()) {
                state.close(session, SessionEnd.NODE_LOST, null, null);
            }
        }
    }

    @Override
    public void onRevokeLock(LockCommand.RevokeLock command) {
        for (ReferenceRequest awaiting : List.copyOf(state.awaitingCreation)) {
            if (awaiting.is(command.session(), command.resource(), command.request())) {
                state.awaitingCreation.remove(awaiting);
                refuse(awaiting, Refusal.REVOKED);
            }
        }
        ReferenceResource resource = state.resource(command.resource());
        if (resource == null) {
            return;
        }
        for (ReferenceRequest waiter : List.copyOf(resource.waiters)) {
            if (waiter.is(command.session(), command.resource(), command.request())) {
                resource.waiters.remove(waiter);
                refuse(waiter, Refusal.REVOKED);
                state.walk(resource);
            }
        }
        for (ReferenceRequest.Holder holder : List.copyOf(resource.holders)) {
            if (holder.request().is(command.session(), command.resource(), command.request())) {
                state.effects.add(holder.revoked(command.reason()));
                state.release(holder, resource, true);
                state.walk(resource);
                if (command.session().isKept()) {
                    state.close(openSession(command.session()), SessionEnd.REVOKED, null, command.reason());
                }
            }
        }
    }

    /** Ignores tasks: {@code DeadlockSearchTest} has its own reference. */
    @Override
    public void onEndDeadlock(LockCommand.EndDeadlock command) {
        throw new IllegalArgumentException(command.toString());
    }

    @Override
    public void onConfigure(LockCommand.Configure command) {
        settingsVersion = command.version();
        limits = command.limits();
        leases.configure(limits);
        state.maxOvertakes = (int) limits.get(TableLimit.OVERTAKES);
        state.zone = ZoneId.of(command.zone().id());
        for (ReferenceResource resource : state.resources) {
            if (!resource.waiters.isEmpty()) {
                state.walk(resource);
            }
        }
    }

    /** Refuses levels: the reference has the newest one only. */
    @Override
    public void onRaiseLevel(LockCommand.RaiseLevel command) {
        throw new IllegalArgumentException(command.toString());
    }

    @Override
    public void onRecover(LockCommand.Recover command) {
        state.nextToken = Math.max(state.nextToken, state.nowMicros);
        leases.revokeAll();
    }

    @Override
    public void onAcquire(LockCommand.Acquire command) {
        Session session = numberedSession(command);
        acquire(session, new ReferenceRequest(session.id, command.number(), command.request(), state.nowMicros, 0));
    }

    @Override
    public void onRelease(LockCommand.Release command) {
        release(numberedSession(command), command.resource(), command.rollback());
    }

    private Session numberedSession(LockCommand.SessionCommand command) {
        Session session = openSession(command.session());
        session.lastNumber = command.number();
        return session;
    }

    private Session openSession(SessionId id) {
        return Objects.requireNonNull(state.session(id));
    }

    private void acquire(Session session, ReferenceRequest request) {
        ResourceName name = request.name();
        String task = request.asked().task();
        if (task != null) {
            // A task waits only in its latest request.
            state.resources.forEach(resource -> resource.waiters.replaceAll(
                    waiter -> task.equals(waiter.asked().task()) ? waiter.abandoned() : waiter));
        }
        if (session.lastAsked != null && !session.lastAsked.name.equals(StatelessRules.resourceOf(name))) {
            session.lastAsked = null;
        }
        if (name.type() == ResourceType.HIERARCHICAL
                && name.text().chars().filter(letter -> letter == '/').count() > limits.get(TableLimit.PATH_LEVELS)) {
            refuse(request, Refusal.PATH_TOO_DEEP);
            return;
        }
        if (name.type() == ResourceType.TIMESTAMP && TimestampRules.resolutionMicros(name) == 0) {
            refuse(request, Refusal.FORMAT_TOO_COARSE);
            return;
        }
        if (name.type() == ResourceType.TIMESTAMP && TimestampRules.codes(name) > 64) {
            refuse(request, Refusal.FORMAT_TOO_LONG);
            return;
        }
        if (StatelessRules.hasTooLongElement(name)) {
            refuse(request, Refusal.ELEMENT_TOO_LONG);
            return;
        }
        ReferenceRequest replaced = state.creationWait(session.id, name);
        if (replaced != null) {
            state.endWaitForCreation(replaced);
        }
        ReferenceResource resource = state.resource(name);
        if (state.locksOf(session.id) >= limits.get(TableLimit.LOCKS_PER_SESSION)) {
            refuse(request, Refusal.TOO_MANY_LOCKS);
        } else if (resource != null) {
            arrive(request, session, resource, request.asked().mayWait());
        } else if (request.asked().mayCreate()) {
            create(request, session);
        } else if (!request.asked().mayWait()) {
            refuse(request, Refusal.NO_SUCH_RESOURCE);
        } else if (state.creationWaits(name).size() >= limits.get(TableLimit.WAITERS_PER_RESOURCE)) {
            refuse(request, Refusal.TOO_MANY_WAITERS);
        } else {
            state.effects.add(request.awaitsCreation());
            state.awaitingCreation.add(request.waiting());
        }
    }

    private void create(ReferenceRequest request, Session creator) {
        if (state.resources.size() >= limits.get(TableLimit.RESOURCES)) {
            refuse(request, Refusal.TOO_MANY_RESOURCES);
            return;
        }
        boolean bounded = limits.get(TableLimit.RESOURCES_PER_SOURCE) > 0 && creator.source != null;
        long created = state.resources.stream()
                .filter(resource -> Objects.equals(resource.createdFrom, creator.source))
                .count();
        if (bounded && created >= limits.get(TableLimit.RESOURCES_PER_SOURCE)) {
            refuse(request, Refusal.TOO_MANY_RESOURCES_OF_SOURCE);
            return;
        }
        ReferenceResource resource = new ReferenceResource(
                StatelessRules.resourceOf(request.name()), request.asked().lifespanMillis());
        resource.createdFrom = bounded ? creator.source : null;
        state.resources.add(resource);
        state.effects.add(new LockEffect.ResourceCreated(resource.name));
        arrive(request, creator, resource, request.asked().mayWait());
        List<ReferenceRequest> awaiting = state.creationWaits(resource.name);
        state.awaitingCreation.removeAll(awaiting);
        for (ReferenceRequest awaited : awaiting) {
            Session session = state.session(awaited.session());
            if (session == null) {
                throw new IllegalStateException(awaited + " waits for creation though its session is closed");
            }
            arrive(awaited, session, resource, true);
        }
    }

    /** The address, or the first half of one of IPv6; null for a client of this host. */
    static @Nullable String sourceOf(SessionInfo info) {
        if (info.transport().equals("unix") || !info.peerAddress().contains(":")) {
            return null;
        }
        try {
            URI address = URI.create("flom://" + info.peerAddress());
            byte[] bytes = InetAddress.getByName(address.getHost()).getAddress();
            return Arrays.toString(bytes.length == 4 ? bytes : Arrays.copyOf(bytes, 8));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Grants, enqueues or refuses a request for a resource that exists. */
    private void arrive(ReferenceRequest asked, Session session, ReferenceResource resource, boolean mayWait) {
        ReferenceRequest request = asked.arrivedAs(nextArrival++);
        if (!session.attached.contains(resource)) {
            session.attached.add(resource);
            resource.idleDeadlineMicros = Long.MAX_VALUE;
        }
        if (asked.immediate() && !session.id.isLease()) {
            session.lastAsked = resource;
        }
        AcquireOptions options = request.asked().options();
        if (resource.waiters.stream().anyMatch(waiter -> waiter.priority() > 0) && resource.hasHolder(request)) {
            request = request.first(AcquireOptions.MAX_PRIORITY + 1);
        }
        List<ReferenceRequest.Holder> revoked = new ArrayList<>();
        if (options.takesOver()
                && !resource.isImpossible(request)
                && resource.hasElementNow(state.nowMicros, state.zone)) {
            request = request.first(AcquireOptions.MAX_PRIORITY + 2);
            revoked.addAll(resource.fewestInTheWay(request));
            for (ReferenceRequest.Holder holder : revoked) {
                state.effects.add(holder.revoked(takeOverReason(request)));
                state.release(holder, resource, true);
            }
        }
        if (resource.isImpossible(request)) {
            refuse(request, Refusal.IMPOSSIBLE);
        } else if (state.isGrantable(request, resource)) {
            state.grant(request, resource);
            if (options.priority() > 0) {
                state.walkOnce(resource);
            }
        } else if (!mayWait) {
            refuse(request, Refusal.BUSY, resource);
        } else if (resource.waitsForItself(request)
                || resource.isBehindWaiterForIts(request, (int) limits.get(TableLimit.OVERTAKES))) {
            refuse(request, Refusal.WAITS_FOR_ITSELF, resource);
        } else if (resource.waiters.size() >= limits.get(TableLimit.WAITERS_PER_RESOURCE)) {
            refuse(request, Refusal.TOO_MANY_WAITERS, resource);
        } else {
            state.effects.add(request.enqueued(holderInTheWayOf(request, resource)));
            resource.enqueue(request.waiting());
            if (request.priority() > 0) {
                resource.letHoldersPass();
                state.walkOnce(resource);
            }
        }
        if (options.group() != null && !wasRefused(request)) {
            replaceGroup(request, resource);
        }
        if (!revoked.isEmpty()) {
            state.walk(resource);
            for (ReferenceRequest.Holder holder : revoked) {
                if (holder.request().session().isKept()) {
                    state.close(
                            openSession(holder.request().session()), SessionEnd.REVOKED, null, takeOverReason(request));
                }
            }
        }
        state.endHopelessWaits(resource);
    }

    private boolean wasRefused(ReferenceRequest request) {
        return state.effects.stream()
                .anyMatch(effect -> effect instanceof LockEffect.Refused refused
                        && refused.session().equals(request.session())
                        && refused.request() == request.number());
    }

    private void replaceGroup(ReferenceRequest request, ReferenceResource resource) {
        List<ReferenceRequest> group = resource.waiters.stream()
                .filter(waiter -> waiter.name().equals(request.name()))
                .filter(waiter -> Objects.equals(
                        waiter.asked().options().group(),
                        request.asked().options().group()))
                .toList();
        boolean waits = group.stream().anyMatch(waiter -> waiter.is(request));
        // One that began at the same time as the present one is an earlier one.
        List<ReferenceRequest> later = group.stream()
                .filter(waiter -> !waiter.is(request) && waiter.begunMicros() > request.begunMicros())
                .toList();
        List<ReferenceRequest> replaced = new ArrayList<>(group);
        replaced.removeIf(waiter -> later.contains(waiter) || waiter.is(request));
        if (waits && !later.isEmpty()) {
            replaced.add(request.waiting());
        }
        resource.waiters.removeIf(waiter -> replaced.stream().anyMatch(waiter::is));
        SessionInfo successor = clientOf(later.isEmpty() ? request : later.get(later.size() - 1));
        replaced.forEach(waiter -> state.effects.add(
                waiter.refused(Refusal.REPLACED, successor, "replaced by " + successor.displayName())));
        if (!replaced.isEmpty()) {
            state.walkOnce(resource);
        }
    }

    private SessionInfo clientOf(ReferenceRequest request) {
        SessionInfo info = openSession(request.session()).info;
        return (request.session().isKept() ? info.afterItsEnd() : info)
                .withReason(request.asked().options().reason());
    }

    private String takeOverReason(ReferenceRequest request) {
        String reason = request.asked().options().reason();
        return reason == null ? "taken over by " + clientOf(request).displayName() : reason;
    }

    private void refuse(ReferenceRequest request, Refusal refusal) {
        state.effects.add(request.refused(refusal, null));
    }

    private void refuse(ReferenceRequest request, Refusal refusal, ReferenceResource resource) {
        state.effects.add(request.refused(refusal, holderInTheWayOf(request, resource)));
    }

    private @Nullable SessionInfo holderInTheWayOf(ReferenceRequest request, ReferenceResource resource) {
        ReferenceRequest holder = resource.holderInTheWayOf(request);
        return holder == null ? null : clientOf(holder);
    }

    private void release(Session session, ResourceName name, boolean rollback) {
        ReferenceResource resource = state.resource(name);
        ReferenceRequest awaiting = state.creationWait(session.id, name);
        if (resource != null && session.attached.contains(resource)) {
            releaseAttached(session, resource, name, rollback);
        } else if (awaiting != null) {
            state.endWaitForCreation(awaiting);
        } else if (!session.hasLetGo) {
            state.close(session, SessionEnd.RELEASED_UNKNOWN_RESOURCE, name, null);
        } else if (name.type() == ResourceType.SEQUENCE) {
            state.close(session, SessionEnd.RELEASED_SEQUENCE_NOT_HELD, name, null);
        }
    }

    private void releaseAttached(Session session, ReferenceResource resource, ResourceName name, boolean rollback) {
        List<ReferenceRequest.Holder> held = resource.holdersOf(session.id).stream()
                .filter(holder -> holder.request().name().equals(name))
                .toList();
        List<ReferenceRequest> waiting = resource.waitersOf(session.id).stream()
                .filter(waiter -> waiter.name().equals(name))
                .toList();
        if (!held.isEmpty()) {
            state.release(held.get(0), resource, rollback);
            state.walk(resource);
        } else if (name.type() == ResourceType.SEQUENCE) {
            state.close(session, SessionEnd.RELEASED_SEQUENCE_NOT_HELD, name, null);
        } else if (!waiting.isEmpty()) {
            state.endWait(waiting.get(0), resource);
            state.walk(resource);
        }
    }
}
