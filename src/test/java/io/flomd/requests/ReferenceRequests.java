package io.flomd.requests;

import io.flomd.requests.Ask.Flag;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.testing.ReferenceLockTable;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Applies commands to the reference table, and derives the state of each request of a script from their effects. */
final class ReferenceRequests {
    enum State {
        WAITING,
        HELD,
        LOST,
        OVER
    }

    /** The reference model of one client, which has one lease and one thread. */
    static final class Client {
        final LeaseKey key;
        long lastNumber;

        /** The number of locks that the client's thread has lost. After each loss, the thread uses a new task name. */
        int losses;

        /** Whether the client is closed or its lease has ended. */
        boolean isOver;

        Client(LeaseKey key) {
            this.key = key;
        }
    }

    static final class Request {
        final Client client;
        final SessionId session;
        final long number;
        Ask ask;

        @Nullable
        AcquireRequest wanted;

        /** The sequence number of the last command that was sent on this request's connection. */
        long lastCommand;

        State state = State.WAITING;
        List<Result.Lock> locks = List.of();

        /** The result that the client is expected to see, or null if the client no longer watches the request. */
        @Nullable
        Result result = Result.WAITING;

        /** Whether the state has changed since the last comparison. */
        boolean isChanged;

        Request(Ask ask, Client client, SessionId session, long number) {
            this.ask = ask;
            this.client = client;
            this.session = session;
            this.number = number;
        }

        void become(State next, @Nullable Result known) {
            state = next;
            result = result == null ? null : known;
            isChanged = true;
        }
    }

    private final ReferenceLockTable table =
            new ReferenceLockTable(ScriptServer.LIMITS, ZoneOffset.UTC, ScriptServer.FIRST_TOKEN);
    private final TableText text = new TableText();
    private final Map<SessionId, Request> ownersOfKept = new HashMap<>();

    /** Pending actions that clients and the server take automatically after a command. */
    private final Deque<Runnable> reactions = new ArrayDeque<>();

    final Map<Integer, Request> byId = new TreeMap<>();
    long nowMicros = TableText.START_MICROS;

    /**
     * Whether a request was granted its lock and lost it again within one step. In that case, the client may or may not
     * have seen the grant.
     */
    boolean hasRace;

    List<LockEffect> apply(LockCommand command) {
        List<LockEffect> effects = table.apply(command);
        text.onApplied(command, effects);
        effects.forEach(this::onEffect);
        return effects;
    }

    void react() {
        while (!reactions.isEmpty()) {
            reactions.remove().run();
        }
    }

    /** Closes the connection of the request, or ends its lease. */
    void disconnect(Request request) {
        apply(
                request.session.isLease()
                        ? new LeaseCommand.End(request.client.key, nowMicros)
                        : new LockCommand.CloseSession(request.session, ++request.lastCommand, nowMicros));
    }

    LockView view() {
        return table.view();
    }

    List<String> lines() {
        return text.lines(table.view(), table::lease);
    }

    boolean belongsTo(TableText.Claim claim, Request request) {
        return request.equals(ownersOfKept.get(claim.session()))
                || request.equals(find(claim.session(), claim.request()));
    }

    private @Nullable Request find(SessionId session, long number) {
        for (Request request : byId.values()) {
            if (request.session.equals(session) && request.number == number) {
                return request;
            }
        }
        return null;
    }

    private void onEffect(LockEffect effect) {
        if (effect instanceof LockEffect.Granted one) {
            onGranted(
                    find(one.session(), one.request()),
                    List.of(new Result.Lock(one.resource().text(), one.token(), one.element())));
        } else if (effect instanceof LockEffect.AllGranted all) {
            onGranted(
                    find(all.session(), all.request()),
                    all.locks().stream()
                            .map(lock -> new Result.Lock(lock.name().text(), lock.token(), lock.element()))
                            .toList());
        } else if (effect instanceof LockEffect.Refused refused) {
            onRefused(find(refused.session(), refused.request()), "refused " + refused.refusal());
        } else if (effect instanceof LockEffect.Lost lost) {
            onLost(find(lost.session(), lost.request()), Result.of(lost.reason(), "lost " + lost.loss()));
        } else if (effect instanceof LockEffect.Expired expired) {
            onLost(find(expired.session(), expired.request()), Result.of("lost EXPIRED"));
        } else if (effect instanceof LockEffect.Revoked revoked) {
            Request request = find(revoked.session(), revoked.request());
            onLost(request, Result.of(revoked.reason(), "lost REVOKED"));
            if (request != null && !request.session.isLease()) {
                reactions.add(() -> disconnect(request));
            }
        } else if (effect instanceof LockEffect.Kept kept) {
            ownersOfKept.put(kept.keeper(), Objects.requireNonNull(find(kept.session(), kept.request())));
        } else if (effect instanceof LockEffect.SessionEnded ended) {
            onSessionEnded(ended);
        }
    }

    private void onGranted(@Nullable Request request, List<Result.Lock> locks) {
        if (request == null || request.state != State.WAITING) {
            return;
        }
        request.locks = locks;
        List<String> elements = new ArrayList<>();
        for (Result.Lock lock : locks) {
            elements.addAll(
                    lock.element() == null ? List.of() : List.of(lock.element().split(" ")));
        }
        request.become(State.HELD, request.ask.via() == Via.TAKE ? Result.taken(elements) : Result.held(locks));
    }

    private void onRefused(@Nullable Request request, String state) {
        if (request != null && request.state == State.WAITING) {
            request.become(State.OVER, Result.of(state));
            if (request.ask.via().isCommand() || !request.session.isLease()) {
                reactions.add(() -> disconnect(request));
            }
        }
    }

    private void onLost(@Nullable Request request, Result loss) {
        if (request != null && request.state == State.HELD) {
            hasRace |= request.isChanged;
            request.client.losses += request.ask.has(Flag.OWNED) ? 1 : 0;
            // flom --take has already exited, so no client sees the loss and the expected result stays the same.
            request.become(State.LOST, request.ask.via() == Via.TAKE ? request.result : loss);
        }
    }

    private void onSessionEnded(LockEffect.SessionEnded ended) {
        for (Request request : byId.values()) {
            if (request.session.equals(ended.session())) {
                request.client.isOver |= request.session.isLease();
                String reason = request.session.isLease() ? null : ended.reason();
                onLost(request, Result.of(reason == null ? "" : reason, Result.CUT_OFF));
                onRefused(request, Result.CUT_OFF);
                Result result = request.result;
                if (request.ask.via() == Via.HTTP && request.isChanged && result != null) {
                    // An HTTP client asks for the state only after the step. By then the server has forgotten the
                    // requests of the ended lease, so CUT_OFF is also a valid result.
                    Set<String> states = new HashSet<>(result.states());
                    states.add(Result.CUT_OFF);
                    request.result = new Result(states, "");
                }
            }
        }
    }
}
