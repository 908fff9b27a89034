package io.flomd.requests;

import static io.flomd.requests.TableText.HOUR_MICROS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.requests.Ask.By;
import io.flomd.requests.Ask.Flag;
import io.flomd.requests.Ask.Part;
import io.flomd.requests.ReferenceRequests.Client;
import io.flomd.requests.ReferenceRequests.Request;
import io.flomd.requests.ReferenceRequests.State;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Parent;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Translates the steps of a script into commands of the reference table. It shares no code with the clients or the
 * server, so if they drop or change an option, the real table differs from the reference table.
 */
final class ReferenceClients {
    private static final SessionInfo INFO = new SessionInfo("tcp", "127.0.0.1:1", null, 0);
    private static final long SECOND_MICROS = 1_000_000;

    /** Extra time that the flom command allows for killing its child process, in addition to {@code --kill-after}. */
    private static final int KILL_SECONDS = 5;

    private final ReferenceRequests requests = new ReferenceRequests();
    private final Map<Integer, Client> clients = new HashMap<>();
    private long lastId;
    private boolean isDraining;

    List<String> lines() {
        return requests.lines();
    }

    boolean hasRace() {
        return requests.hasRace;
    }

    /** Returns the result that each client is expected to see, by request id. */
    Map<Integer, Result> results() {
        Map<Integer, Result> results = new TreeMap<>();
        requests.byId.forEach((id, request) -> {
            if (request.result != null) {
                results.put(id, request.result);
            }
        });
        return results;
    }

    List<Integer> waitingCommands() {
        return requests.byId.values().stream()
                .filter(request -> request.ask.via().isCommand() && request.state == State.WAITING)
                .map(request -> request.ask.id())
                .toList();
    }

    /** Returns the requests whose state has changed since the last call. An HTTP client must now query them. */
    List<Integer> takeChanged() {
        List<Integer> changed = new ArrayList<>();
        for (Request request : requests.byId.values()) {
            if (request.isChanged && request.result != null && request.state != State.WAITING) {
                changed.add(request.ask.id());
                if (request.ask.via() == Via.HTTP && request.wanted != null) {
                    requests.apply(new LeaseCommand.Renew(request.client.key, now()));
                }
            }
            request.isChanged = false;
        }
        return changed;
    }

    void advance(long micros) {
        requests.nowMicros += micros;
        requests.apply(new LockCommand.Tick(now(), now(), true));
        react();
    }

    /**
     * Whether a new client must be created for the request, because the client that it names does not exist yet or is
     * already closed.
     */
    boolean needsNewClient(Ask ask) {
        Client client = clients.get(ask.client());
        return client == null || client.isOver;
    }

    /** Returns the locks that were granted to the request, even if it has ended since. */
    List<Result.Lock> locks(int id) {
        Request request = requests.byId.get(id);
        return request == null ? List.of() : request.locks;
    }

    boolean isPossible(Step step) {
        if (step instanceof Ask ask) {
            boolean isThreadBusy =
                    ask.has(Flag.OWNED) && !ofThread(ask, State.WAITING).isEmpty();
            boolean isUnpredictable = ScriptServer.denies(ask) && (isDraining || ask.has(Flag.TAKE_OVER));
            return !isThreadBusy
                    && !isUnpredictable
                    && (ask.under() == null || !locks(ask.under().request()).isEmpty());
        } else if (step instanceof Step.OfRequest about) {
            Request request = requests.byId.get(about.request());
            return request != null && isPossible(about, request);
        }
        // Allow a drain only if no flom --take is waiting. If such a command were granted its lock during the drain, it
        // could not leave the lock held when it exits.
        return step instanceof Step.Advance
                || requests.byId.values().stream()
                        .noneMatch(request -> request.ask.via() == Via.TAKE && request.state == State.WAITING);
    }

    private boolean isPossible(Step.OfRequest step, Request request) {
        Via via = request.ask.via();
        if (step instanceof Step.Revoke revoke) {
            return claimOf(revoke) >= 0;
        } else if (via == Via.TAKE && !request.locks.isEmpty()) {
            return !isDraining || !request.client.isOver;
        } else if (step instanceof Step.Release) {
            return request.state != State.OVER && (!request.client.isOver || via.hasChild());
        } else if (request.client.isOver || request.wanted == null || via.isCommand()) {
            return false;
        } else if (step instanceof Step.Downgrade downgrade) {
            LockMode weaker = LockMode.valueOf(downgrade.mode());
            return request.state == State.HELD
                    && request.ask.parts().stream()
                            .allMatch(part -> LockMode.valueOf(part.mode()).covers(weaker));
        } else if (step instanceof Step.Disconnect) {
            // A library client releases its locks in an unpredictable order when it is closed, so it may disconnect
            // only if this is its only active request.
            return via == Via.HTTP || unended(request.client).equals(List.of(request));
        }
        if (step instanceof Step.Leave) {
            return !isDraining && unended(request.client).stream().allMatch(own -> own.ask.under() == null);
        }
        return step instanceof Step.SetTtl
                || request.state == State.HELD
                || (step instanceof Step.Cut && request.state == State.WAITING);
    }

    private List<Request> unended(Client client) {
        return requests.byId.values().stream()
                .filter(request -> request.client.equals(client) && request.state != State.OVER)
                .toList();
    }

    private List<Request> ofThread(Ask ask, State state) {
        return needsNewClient(ask)
                ? List.of()
                : unended(Objects.requireNonNull(clients.get(ask.client()))).stream()
                        .filter(request -> request.ask.has(Flag.OWNED) && request.state == state)
                        .toList();
    }

    /** If the request is an upgrade, returns the ids of the requests whose locks its thread already holds. */
    List<Integer> beside(Ask ask) {
        return ask.has(Flag.BESIDE)
                ? ofThread(ask, State.HELD).stream().map(own -> own.ask.id()).toList()
                : List.of();
    }

    void ask(Ask ask) {
        boolean isDeadlock = waitsForOwnThread(ask);
        AcquireRequest wanted = wanted(ask);
        if (needsNewClient(ask)) {
            clients.put(ask.client(), new Client(new LeaseKey(++lastId << 8, 0)));
        }
        Client client = Objects.requireNonNull(clients.get(ask.client()));
        Request request = ask.via().hasLease()
                ? new Request(ask, client, client.key.session(), ++client.lastNumber)
                : new Request(ask, client, new SessionId(0, ++lastId), 1);
        requests.byId.put(ask.id(), request);
        if (isDeadlock || isDraining) {
            request.become(
                    State.OVER,
                    isDeadlock ? Result.of("refused DEADLOCK") : Result.of("", "refused RETIRED", Result.CUT_OFF));
            return;
        }
        if (ScriptServer.denies(ask)) {
            request.become(State.OVER, Result.of("refused DENIED"));
            if (ask.via() == Via.LEASED_LIBRARY) {
                setTtl(client, ask.ttlHours());
            }
            return;
        }
        request.wanted = wanted;
        if (ask.via().hasLease()) {
            requests.apply(new LeaseCommand.Open(client.key, now(), INFO, ask.ttlHours() * HOUR_MICROS));
            requests.apply(new LeaseCommand.Acquire(client.key, request.number, now(), wanted, times(ask)));
        } else {
            requests.apply(new LockCommand.OpenSession(request.session, now(), INFO));
            requests.apply(new LockCommand.Acquire(request.session, ++request.lastCommand, now(), wanted));
        }
        react();
    }

    /**
     * Whether the library refuses the request without sending it, because a lock that the same thread holds would block
     * the request forever.
     */
    private boolean waitsForOwnThread(Ask ask) {
        if (!ask.has(Flag.OWNED) || ask.has(Flag.BESIDE) || ask.waitHours() == 0) {
            return false;
        }
        return ofThread(ask, State.HELD).stream()
                .flatMap(own -> own.ask.parts().stream())
                .anyMatch(held -> ask.parts().stream()
                        .anyMatch(part -> parent(ask, part) == null
                                && part.hasModes()
                                && part.overlaps(held)
                                && !LockMode.valueOf(part.mode()).isCompatibleWith(LockMode.valueOf(held.mode()))));
    }

    private AcquireRequest wanted(Ask ask) {
        // A takeover from the library or the flom command never waits in the queue. Only a takeover over HTTP can wait.
        boolean queues = !ask.has(Flag.TAKE_OVER) || ask.via() == Via.HTTP;
        boolean mayWait = queues && ask.waitHours() != 0;
        AcquireOptions options = new AcquireOptions(
                queues ? ask.priority() : 0,
                ask.group(),
                ask.parts().get(0).element(),
                ask.reason(),
                ask.has(Flag.TAKE_OVER));
        List<RequestPart> parts =
                ask.parts().stream().map(part -> part(part, parent(ask, part))).toList();
        List<Long> beside = new ArrayList<>();
        for (int own : beside(ask)) {
            locks(own).stream()
                    .filter(lock -> ResourceName.of(lock.name()).type().hasModes())
                    .forEach(lock -> beside.add(lock.token()));
        }
        RequestPart first = parts.get(0);
        if (parts.size() > 1 || first.parent() != null || !beside.isEmpty()) {
            return AcquireRequest.of(new Compound(parts, beside, false), mayWait, task(ask), options);
        }
        return new AcquireRequest(
                first.resource(),
                first.mode(),
                first.quantity(),
                mayWait,
                first.mayCreate(),
                first.lifespanMillis(),
                task(ask),
                options);
    }

    private static RequestPart part(Part part, @Nullable Parent parent) {
        return new RequestPart(
                ResourceName.of(part.name()),
                LockMode.valueOf(part.mode()),
                part.quantity(),
                part.element(),
                part.creates(),
                part.lifespanHours() == 0 && part.name().matches("_[sS]_.*")
                        ? Integer.MAX_VALUE
                        : part.lifespanHours() * 3_600_000,
                parent);
    }

    private @Nullable Parent parent(Ask ask, Part part) {
        Ask.Under under = ask.under();
        if (under == null) {
            return null;
        }
        Request parent = Objects.requireNonNull(requests.byId.get(under.request()));
        if (under.by() != By.TOKEN) {
            return new Parent(0, parent.client.key, under.by() == By.KEY_IF_HELD);
        }
        Party.Relatives relatives = new Party.Relatives(parent.locks, "", List.of(), List.of());
        boolean isOrdinary = ask.via().isLibrary() && !relatives.isAbove(part);
        return isOrdinary ? null : new Parent(relatives.tokenFor(part), null, false);
    }

    private @Nullable String task(Ask ask) {
        if (ask.has(Flag.OWNED)) {
            Client client = needsNewClient(ask) ? null : clients.get(ask.client());
            return "thread-" + (client == null ? (lastId + 1) << 8 : client.key.high()) + "."
                    + (client == null ? 0 : client.losses);
        }
        return ask.via().isCommand() && !ask.has(Flag.TAKE_OVER) ? "command-" + ask.id() : null;
    }

    private static LockTimes times(Ask ask) {
        // The wait limit that the library sends to the server is one second longer than the library's own limit.
        long wait = ask.waitHours() * HOUR_MICROS + (ask.via() == Via.HTTP ? 0 : SECOND_MICROS);
        // The flom command keeps its lock while it terminates its child process and, if necessary, kills it.
        long killing = ask.has(Flag.TERMINATE) ? (Ask.KILL_AFTER_SECONDS + KILL_SECONDS) * SECOND_MICROS : 0;
        return new LockTimes(
                ask.waitHours() > 0 ? wait : 0,
                ask.holdHours() > 0 ? ask.holdHours() * HOUR_MICROS + killing + marginOf(ask) : 0,
                ask.has(Flag.KEEP_IF_SUCCESS) ? 0 : ask.keepHours() * HOUR_MICROS);
    }

    /** The library adds a fifth of the hold time, because its lease is longer than every hold time of a script. */
    private static long marginOf(Ask ask) {
        return ask.via() == Via.LEASED_LIBRARY ? ask.holdHours() * HOUR_MICROS / 5 : 0;
    }

    /** Performs the step on the reference, and returns whether it is expected to succeed. */
    boolean perform(Step.OfRequest step) {
        Request request = Objects.requireNonNull(requests.byId.get(step.request()));
        boolean succeeds = true;
        if (step instanceof Step.Release release) {
            succeeds = release(request, release);
        } else if (step instanceof Step.Downgrade downgrade) {
            succeeds = downgrade(request, downgrade.mode());
        } else if (step instanceof Step.Extend extend) {
            repeat(request, new LockTimes(0, extend.hours() * HOUR_MICROS + marginOf(request.ask), 0));
        } else if (step instanceof Step.SetTtl ttl) {
            succeeds = request.ask.via() == Via.HTTP || request.state == State.HELD;
            if (succeeds && !request.client.isOver) {
                setTtl(request.client, ttl.hours());
            }
        } else if (step instanceof Step.Leave) {
            leave(request.client);
        } else if (step instanceof Step.Disconnect) {
            disconnect(request);
        } else if (step instanceof Step.Revoke revoke) {
            revoke(revoke);
        }
        react();
        return succeeds;
    }

    private void setTtl(Client client, int hours) {
        requests.apply(new LeaseCommand.Open(client.key, now(), INFO, hours * HOUR_MICROS, true));
    }

    private boolean release(Request request, Step.Release step) {
        Ask ask = request.ask;
        State state = request.state;
        if (ask.via() == Via.TAKE && !request.locks.isEmpty()) {
            request.become(State.OVER, null);
            requests.disconnect(request);
            return state == State.HELD;
        }
        // flom fails if the loss of the lock prevents it from recording the success of its command.
        boolean recordsSuccess = !step.fails()
                && (ask.has(Flag.KEEP_IF_SUCCESS)
                        || ask.parts().stream()
                                .anyMatch(part -> ResourceName.of(part.name()).isTransactional()));
        boolean isAborted =
                state == State.WAITING || (state == State.LOST && (ask.has(Flag.TERMINATE) || recordsSuccess));
        request.become(
                State.OVER,
                ask.via().isCommand() ? Result.of("exit " + (isAborted ? 99 : step.fails() ? 1 : 0)) : null);
        int keepHours = ask.has(Flag.KEEP_IF_SUCCESS) && !step.fails() ? ask.keepHours() : step.keepHours();
        if (state == State.HELD && keepHours > 0) {
            repeat(request, new LockTimes(0, 0, keepHours * HOUR_MICROS));
        }
        if (state == State.HELD || ask.via() == Via.HTTP) {
            unlock(request, step.fails());
        } else if (ask.via() == Via.LEASED_LIBRARY || (ask.via().hasLease() && state == State.WAITING)) {
            unlock(request, true);
        }
        if (ask.via().isCommand() || !ask.via().hasLease()) {
            requests.disconnect(request);
        }
        return true;
    }

    private void unlock(Request request, boolean rollback) {
        ResourceName name = ResourceName.of(request.ask.parts().get(0).name());
        requests.apply(
                request.session.isLease()
                        ? new LeaseCommand.Release(request.client.key, request.number, now(), rollback)
                        : new LockCommand.Release(request.session, ++request.lastCommand, now(), name, rollback));
    }

    private List<LockEffect> repeat(Request request, LockTimes times) {
        return repeat(request, Objects.requireNonNull(request.wanted), times);
    }

    private List<LockEffect> repeat(Request request, AcquireRequest wanted, LockTimes times) {
        return requests.apply(new LeaseCommand.Acquire(request.client.key, request.number, now(), wanted, times));
    }

    private boolean downgrade(Request request, String mode) {
        Ask weaker = request.ask.withMode(mode);
        AcquireRequest before = Objects.requireNonNull(request.wanted);
        List<RequestPart> parts = weaker.parts().stream()
                .map(part -> part(part, parent(weaker, part)))
                .toList();
        Compound compound = before.compound();
        AcquireRequest wanted = compound == null
                ? new AcquireRequest(
                        before.resource(),
                        LockMode.valueOf(mode),
                        before.quantity(),
                        false,
                        before.mayCreate(),
                        before.lifespanMillis(),
                        before.task(),
                        before.options())
                : AcquireRequest.of(
                        new Compound(parts, compound.beside(), false), false, before.task(), before.options());
        boolean succeeds;
        if (request.session.isLease()) {
            succeeds = repeat(request, wanted, LockTimes.NONE).stream()
                    .anyMatch(effect ->
                            effect instanceof LockEffect.LeaseReply reply && reply.status() == LeaseStatus.HELD);
        } else {
            List<RequestPart> changed = weaker.parts().stream()
                    .filter(Part::hasModes)
                    .map(part -> part(part, null))
                    .toList();
            AcquireRequest change =
                    AcquireRequest.of(new Compound(changed, List.of(), true), false, null, AcquireOptions.NONE);
            succeeds =
                    requests
                            .apply(new LockCommand.Acquire(request.session, ++request.lastCommand, now(), change))
                            .stream()
                            .noneMatch(effect -> effect instanceof LockEffect.Refused refused
                                    && refused.session().equals(request.session));
        }
        if (succeeds) {
            request.ask = weaker;
            request.wanted = wanted;
        }
        return succeeds;
    }

    private void leave(Client client) {
        setTtl(client, Party.LEAVE_HOURS);
        client.isOver = true;
        List<Request> dropped = unended(client).stream()
                .filter(request -> request.state != State.HELD)
                .toList();
        unended(client).forEach(request -> request.become(request.state == State.HELD ? State.HELD : State.OVER, null));
        dropped.forEach(request -> unlock(request, true));
    }

    private void disconnect(Request request) {
        boolean releases = request.state == State.HELD && request.ask.via().isLibrary();
        unended(request.client).forEach(other -> other.become(State.OVER, null));
        request.client.isOver = true;
        if (releases) {
            unlock(request, false);
        }
        requests.disconnect(request);
    }

    /**
     * Returns the index in {@link TableText#claims} of the holder or waiter that the step revokes, or -1 if there is
     * none.
     */
    int claimOf(Step.Revoke step) {
        Request request = Objects.requireNonNull(requests.byId.get(step.request()));
        List<TableText.Claim> claims = TableText.claims(requests.view());
        List<TableText.Claim> own = claims.stream()
                .filter(claim -> requests.belongsTo(claim, request) && (step.endsSession() || claim.token() != 0))
                .toList();
        return own.isEmpty() ? -1 : claims.indexOf(own.get(step.part() % own.size()));
    }

    private void revoke(Step.Revoke step) {
        TableText.Claim claim = TableText.claims(requests.view()).get(claimOf(step));
        if (step.endsSession()) {
            requests.apply(new LockCommand.RevokeSession(claim.session(), now(), step.reason()));
            return;
        }
        LockView.Holder holder = requests.view().resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .filter(one -> one.token() == claim.token())
                .findFirst()
                .orElseThrow();
        requests.apply(
                new LockCommand.RevokeLock(claim.session(), holder.name(), claim.request(), now(), step.reason()));
    }

    /**
     * Drains the reference table in the same session order that the server used. The server may use any order, but the
     * order decides whether a waiter is granted or refused.
     *
     * @param order for each session in the server's order, the index of one of its {@link TableText#claims}
     */
    void drain(List<Integer> order) {
        isDraining = true;
        List<TableText.Claim> claims = TableText.claims(requests.view());
        for (int index : order) {
            requests.byId.values().stream()
                    .filter(request -> request.session.equals(claims.get(index).session()))
                    .findFirst()
                    .ifPresent(this::retire);
        }
        requests.byId.values().forEach(this::retire);
        react();
    }

    private void retire(Request request) {
        requests.apply(
                request.session.isLease()
                        ? new LeaseCommand.Retire(request.client.key, now())
                        : new LockCommand.RetireSession(request.session, ++request.lastCommand, now()));
    }

    private void react() {
        requests.react();
        if (isDraining) {
            // A drain ends each lease as soon as it has no locks.
            requests.byId.values().stream()
                    .filter(request -> request.session.isLease())
                    .forEach(this::retire);
        }
    }

    private long now() {
        return requests.nowMicros;
    }

    /** Refuses the waiter with this index in {@link TableText#claims}. */
    void refuseAsDeadlock(int index) {
        TableText.Claim victim = TableText.claims(requests.view()).get(index);
        assertThat(requests.byId.values())
                .as("a deadlock needs a thread that both holds and waits")
                .anyMatch(request -> request.state == State.WAITING
                        && request.ask.has(Flag.OWNED)
                        && !ofThread(request.ask, State.HELD).isEmpty());
        requests.view().resources().stream()
                .flatMap(resource -> resource.waiters().stream())
                .filter(waiter -> waiter.session().equals(victim.session()) && waiter.request() == victim.request())
                .forEach(waiter -> requests.apply(
                        new LockCommand.EndDeadlock(waiter.session(), waiter.name(), waiter.request(), now())));
        react();
    }
}
