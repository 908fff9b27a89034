package io.flomd.testing;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseView;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionInfo;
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
 * A slow but simple implementation of the lock table, against which the real one is tested. It uses plain lists and
 * recomputes everything for each command. It implements only the newest table level.
 *
 * <p>It supports only the timestamp codes of {@link TimestampRules}, and never runs out of timestamps. It does not
 * implement deadlock detection or the limits on memory, children and upgrades, and it grants all waiters in one
 * command. Its {@link Refusal#NOT_COVERED} has no reason text.
 */
public final class ReferenceLockTable implements LockCommand.Handler {
    private long settingsVersion;
    private final ReferenceState state;
    private final ReferenceLeases leases;

    public ReferenceLockTable(LockLimits limits, ZoneId zone, long firstToken) {
        this.state = new ReferenceState(zone, limits, firstToken);
        this.leases = state.leases;
    }

    /** Applies a command and returns its effects in order. */
    public List<LockEffect> apply(LockCommand command) {
        state.effects = new ArrayList<>();
        leases.begin(command);
        if (!isNext(command)) {
            return state.effects;
        }
        state.passTime(Math.max(state.nowMicros, command.nowMicros()), command.resource());
        state.runDeferredSteps();
        leases.follow();
        command.accept(this);
        do {
            state.runDeferredSteps();
        } while (state.compounds.advanceNext());
        leases.follow();
        state.letGoOfWhatIsIdle();
        state.compounds.checkProvisionalLocks();
        return state.effects;
    }

    /** Returns the next deadline in microseconds since the epoch, or {@link Long#MAX_VALUE} if there is none. */
    public long nextDeadlineMicros() {
        return state.nextDeadlineMicros();
    }

    /**
     * Returns the next deadline of a lease or lease request in monotonic time, or {@link Long#MAX_VALUE} if there is
     * none.
     */
    public long nextLeaseDeadlineMicros() {
        return leases.nextDeadlineMicros();
    }

    /** Returns the view of the lease, or null if it does not exist. */
    public @Nullable LeaseView lease(LeaseKey key) {
        return leases.view(key);
    }

    /** Returns all current holders and waiters. */
    public LockView view() {
        return state.view();
    }

    /**
     * Whether the table accepts the command. A command that opens a session is accepted if the session is newer than
     * all others of its node. Any other session command must have the next number of an open session.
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
        leases.endWhatIsDue(command.endsLeases());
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
        state.drain(numberedSession(command));
    }

    @Override
    public void onRevokeSession(LockCommand.RevokeSession command) {
        state.close(state.openSession(command.session()), SessionEnd.REVOKED, null, command.reason());
    }

    @Override
    public void onLoseSessions(LockCommand.LoseSessions command) {
        throw new UnsupportedOperationException("the reference table has no grace period for lost nodes");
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
    public void onForgetJob(LockCommand.ForgetJob command) {
        throw new UnsupportedOperationException("jobs change no lock, so the model leaves them to JobsTest");
    }

    @Override
    public void onPauseJobs(LockCommand.PauseJobs command) {
        throw new UnsupportedOperationException("a pause changes no lock, so the model leaves it to JobPausesTest");
    }

    @Override
    public void onRevokeLock(LockCommand.RevokeLock command) {
        ReferenceCompound whole = state.compounds.find(command.session(), command.request());
        if (whole != null && whole.isIncomplete()) {
            state.compounds.refuse(whole, Refusal.REVOKED, null, null);
            return;
        }
        for (ReferenceRequest awaiting : List.copyOf(state.awaitingCreation)) {
            if (awaiting.is(command.session(), command.resource(), command.request())) {
                state.refuse(awaiting, Refusal.REVOKED, null, null);
            }
        }
        ReferenceResource resource = state.resource(command.resource());
        if (resource == null) {
            return;
        }
        for (ReferenceRequest waiter : List.copyOf(resource.waiters)) {
            if (waiter.is(command.session(), command.resource(), command.request())) {
                state.refuse(waiter, Refusal.REVOKED, null, null);
                state.walk(resource);
            }
        }
        for (ReferenceRequest.Holder holder : List.copyOf(resource.holders)) {
            if (holder.request().is(command.session(), command.resource(), command.request())) {
                state.families.revoke(holder, command.reason());
                state.families.afterRevoking(List.of(holder), resource, command.reason());
            }
        }
    }

    /** Refuses the named waiter as the victim of a deadlock. {@code DeadlockSearchTest} tests the search itself. */
    @Override
    public void onEndDeadlock(LockCommand.EndDeadlock command) {
        ReferenceResource resource = Objects.requireNonNull(state.resource(command.resource()));
        state.refuse(resource.waiter(command.session(), command.request()), Refusal.DEADLOCK, null, null);
        state.walk(resource);
    }

    @Override
    public void onConfigure(LockCommand.Configure command) {
        settingsVersion = command.version();
        state.limits = command.limits();
        state.zone = ZoneId.of(command.zone().id());
        for (ReferenceResource resource : state.resources) {
            if (!resource.waiters.isEmpty()) {
                state.walk(resource);
            }
        }
    }

    /** Not supported, because the reference table implements only the newest table level. */
    @Override
    public void onRaiseLevel(LockCommand.RaiseLevel command) {
        throw new IllegalArgumentException(command.toString());
    }

    @Override
    public void onStateStopTime(LockCommand.StateStopTime command) {
        throw new UnsupportedOperationException("StopTimePropertiesTest has its own model of stop times");
    }

    @Override
    public void onEndStopTime(LockCommand.EndStopTime command) {
        throw new UnsupportedOperationException("StopTimePropertiesTest has its own model of stop times");
    }

    @Override
    public void onMakePromise(LockCommand.MakePromise command) {
        throw new UnsupportedOperationException("PromisesTest has its own model of promises");
    }

    @Override
    public void onEndPromise(LockCommand.EndPromise command) {
        throw new UnsupportedOperationException("PromisesTest has its own model of promises");
    }

    @Override
    public void onResume(LockCommand.Resume command) {
        throw new UnsupportedOperationException("PromisesTest has its own model of promises");
    }

    @Override
    public void onCountOutage(LockCommand.CountOutage command) {
        leases.countOutage(command.outageMicros());
    }

    @Override
    public void onRecover(LockCommand.Recover command) {
        state.nextToken = Math.max(state.nextToken, state.nowMicros);
        leases.revokeAll();
    }

    @Override
    public void onAcquire(LockCommand.Acquire command) {
        state.arrivals.onRequest(numberedSession(command), command.number(), command.request());
    }

    @Override
    public void onRelease(LockCommand.Release command) {
        release(numberedSession(command), command.resource(), command.rollback());
    }

    private Session numberedSession(LockCommand.SessionCommand command) {
        Session session = state.openSession(command.session());
        session.lastNumber = command.number();
        return session;
    }

    /** Returns the client's IPv4 address or the first 64 bits of its IPv6 address, or null for a local client. */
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

    private void release(Session session, ResourceName name, boolean rollback) {
        ReferenceResource resource = state.resource(name);
        ReferenceRequest awaiting = state.creationWait(session.id, name);
        ReferenceCompound whole = state.compounds.find(session, name);
        if (whole != null) {
            state.compounds.release(whole, rollback);
        } else if (resource != null && session.attached.contains(resource)) {
            releaseAttached(session, resource, name, rollback);
        } else if (awaiting != null) {
            state.endWait(awaiting);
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
            // A child lock cannot be released by its internal name.
            if (held.get(0).request().whole() == null) {
                state.releaseAndWalk(held.get(0), rollback);
            }
        } else if (name.type() == ResourceType.SEQUENCE) {
            state.close(session, SessionEnd.RELEASED_SEQUENCE_NOT_HELD, name, null);
        } else if (!waiting.isEmpty() && waiting.get(0).whole() == null) {
            state.endWait(waiting.get(0));
            state.walk(resource);
        }
    }
}
