package io.flomd.table;

import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.StopTraces;
import io.flomd.testing.Wish;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/**
 * Generates traces in which a table is upgraded, clients crash, and servers stop, make promises and return. It applies
 * each command to a table, so that most commands refer to a session, lock or promise that exists. Times are whole
 * seconds, so that ticks often hit a deadline exactly.
 */
final class RestartTraces {
    private static final long SECOND = 1_000_000;
    private static final int COMMANDS_BEFORE_UPGRADE = 40;
    private static final int COMMANDS = 900;
    private static final int SESSIONS = 6;
    private static final List<String> LOCKS = List.of("a", "a PR", "b", "/t/a", "/t/b PR", "/t PR", "n[3]", "_S_x[2]");

    private final Random random;
    private final LockTable table;
    private final List<LockCommand> commands = new ArrayList<>();
    private long nowMicros;
    private long lastClient;

    private RestartTraces(Random random, int firstLevel) {
        this.random = random;
        this.table = new LockTable(firstLevel, LockLimits.INITIAL, TableZone.UTC, 1);
    }

    /** Returns a trace that starts one below this table level, which must be at least 5. */
    static List<LockCommand> generate(Random random, int level) {
        RestartTraces trace = new RestartTraces(random, level - 1);
        trace.add(new LockCommand.Configure(1, 0, LockLimits.INITIAL.with(TableLimit.LEASES, 100), TableZone.UTC));
        trace.fillUpTo(COMMANDS_BEFORE_UPGRADE);
        trace.add(new LockCommand.RaiseLevel(level, trace.nowMicros));
        trace.fillUpTo(COMMANDS);
        return trace.commands;
    }

    private void fillUpTo(int length) {
        while (commands.size() < length) {
            List<Session> sessions = table.sessions.all().stream()
                    .filter(session -> !session.id.isKept())
                    .toList();
            if (sessions.size() < SESSIONS) {
                openClient();
            } else if (oneIn(5)) {
                actAsServer();
            } else {
                act(anyOf(sessions));
            }
        }
    }

    private void openClient() {
        if (oneIn(3)) {
            LeaseKey key = new LeaseKey(++lastClient << 5, 1);
            add(new LeaseCommand.Open(key, nowMicros, info(), seconds(10)));
        } else {
            add(new LockCommand.Acquire(connect(), 1, nowMicros, request()));
        }
    }

    private SessionId connect() {
        SessionId id = new SessionId(1 + random.nextInt(2), ++lastClient);
        add(new LockCommand.OpenSession(id, nowMicros, info()));
        return id;
    }

    private SessionInfo info() {
        return new SessionInfo("tcp", "c" + lastClient, null, 0);
    }

    private void act(Session session) {
        LeaseKey key = table.leaseKey(session.id);
        Promise promise = session.promise;
        if (promise != null && oneIn(6)) {
            add(new LockCommand.EndPromise(session.id, nowMicros, roughly(promise.number), boot()));
        } else if (promise != null && promise.key != null && oneIn(promise.isAbsent ? 2 : 6)) {
            resume(promise.key, promise);
        } else if (session.id.isAbsent()) {
            passTime();
        } else if (table.rules().hasStopTimes() && session.stopTime.micros() == 0 && oneIn(2)) {
            add(new LockCommand.StateStopTime(session.id, nowMicros, StopTraces.stopTime(random)));
        } else if (table.stoppingLocks() > 0 && oneIn(6)) {
            add(new LockCommand.EndStopTime(anyOf(stoppingClients()), nowMicros));
        } else if (hasLevel6() && oneIn(4)) {
            LeaseKey secret = key == null || oneIn(10) ? new LeaseKey(random.nextInt(12), 2) : key;
            add(new LockCommand.MakePromise(
                    session.id, nowMicros, secret, seconds(table.level() >= 7 && oneIn(3) ? 90 : 15), boot()));
        } else if (key == null) {
            actAsConnection(session.id, session.lastNumber + 1);
        } else if (hasLevel6() && oneIn(8)) {
            handOver(key);
        } else {
            actAsLease(key);
        }
    }

    /** Grants a lock with a keep time to a waiting lease, which may give it up at any stage of the delivery. */
    private void handOver(LeaseKey key) {
        long number = commands.size();
        AcquireRequest request = Wish.of("h" + number).request();
        SessionId holder = connect();
        add(new LockCommand.Acquire(holder, 1, nowMicros, request));
        add(new LeaseCommand.Acquire(
                key, number, nowMicros, request, new LockTimes(0, 0, seconds(10), Delivery.PENDING)));
        add(new LockCommand.CloseSession(holder, 2, nowMicros));
        if (!oneIn(3)) {
            add(new LeaseCommand.Deliver(key, number, nowMicros, oneIn(4) ? Delivery.RECEIVED : Delivery.SENT));
        }
        if (!oneIn(3)) {
            add(
                    oneIn(3)
                            ? new LeaseCommand.End(key, nowMicros)
                            : new LeaseCommand.Release(key, number, nowMicros, false));
        }
    }

    private void resume(LeaseKey key, Promise promise) {
        SessionId id = connect();
        long number = 1;
        if (oneIn(8)) {
            add(new LockCommand.Acquire(id, number++, nowMicros, request()));
        }
        LeaseKey secret = oneIn(12) ? new LeaseKey(key.high(), 3) : key;
        add(new LockCommand.Resume(
                id, number, nowMicros, secret, roughly(promise.number), roughly(promise.attempt + 1)));
    }

    private void actAsConnection(SessionId id, long number) {
        add(
                switch (random.nextInt(10)) {
                    case 0, 1 -> new LockCommand.CloseSession(id, number, nowMicros);
                    case 2 -> new LockCommand.RetireSession(id, number, nowMicros);
                    case 3 -> new LockCommand.Identify(id, number, nowMicros, null, "job");
                    case 4, 5 ->
                        new LockCommand.Release(id, number, nowMicros, request().resource(), oneIn(2));
                    default -> new LockCommand.Acquire(id, number, nowMicros, request());
                });
    }

    private void actAsLease(LeaseKey key) {
        List<Long> open = List.copyOf(
                Objects.requireNonNull(table.leases.find(key)).requests.keySet());
        long number = open.isEmpty() ? 1 : anyOf(open);
        add(
                switch (random.nextInt(hasLevel6() ? 15 : 12)) {
                    case 0 -> oneIn(3) ? new LeaseCommand.Retire(key, nowMicros) : new LeaseCommand.End(key, nowMicros);
                    case 1 -> new LeaseCommand.Renew(key, nowMicros);
                    case 2, 3 -> new LeaseCommand.Attach(key, random.nextLong(1, 3), nowMicros);
                    case 4, 5 -> new LeaseCommand.Abandon(key, random.nextLong(1, 3), nowMicros, seconds(3) - SECOND);
                    case 6, 7 -> new LeaseCommand.Release(key, number, nowMicros, false);
                    case 8, 9, 10, 11 -> acquire(key);
                    default ->
                        new LeaseCommand.Deliver(key, number, nowMicros, oneIn(3) ? Delivery.RECEIVED : Delivery.SENT);
                });
    }

    private LockCommand acquire(LeaseKey key) {
        AcquireRequest request = request();
        boolean canKeep = request.parts().stream().allMatch(part -> LeaseCommand.Acquire.canKeep(part.resource()));
        LockTimes times = canKeep && !oneIn(4)
                ? new LockTimes(0, 0, seconds(10), hasLevel6() ? Delivery.PENDING : Delivery.RECEIVED)
                : LockTimes.NONE;
        return new LeaseCommand.Acquire(key, commands.size(), nowMicros, request, times);
    }

    private AcquireRequest request() {
        List<LockView.Holder> holders = holders();
        if (!holders.isEmpty() && oneIn(6)) {
            LockView.Holder parent = anyOf(holders);
            return Wish.of(parent.name().text()).under(parent.token()).request();
        }
        return (oneIn(5) ? Wish.of("c PR", anyOf(LOCKS)) : Wish.of(anyOf(LOCKS))).request();
    }

    private void actAsServer() {
        int node = 1 + random.nextInt(2);
        switch (random.nextInt(16)) {
            case 0 -> add(new LockCommand.LoseNode(node, table.lastSessionOf(node), nowMicros));
            case 1 ->
                add(new LockCommand.LoseSessions(
                        node, Math.max(1, lastClient - 6), lastClient - random.nextInt(2), nowMicros));
            case 2 -> add(new LockCommand.CountOutage(seconds(5), nowMicros));
            case 3 ->
                add(oneIn(3) ? new LockCommand.Recover(nowMicros) : new LockCommand.Tick(nowMicros, nowMicros, true));
            case 4, 5, 6, 7 -> revoke();
            default -> passTime();
        }
    }

    private void revoke() {
        List<LockView.Holder> holders = holders();
        if (!holders.isEmpty()) {
            LockView.Holder holder = anyOf(holders);
            add(
                    oneIn(4)
                            ? new LockCommand.RevokeSession(holder.session(), nowMicros, "test")
                            : new LockCommand.RevokeLock(
                                    holder.session(), holder.name(), holder.request(), nowMicros, "test"));
        }
    }

    private void passTime() {
        nowMicros += seconds(2);
        add(new LockCommand.Tick(nowMicros, nowMicros, !oneIn(6)));
    }

    private List<LockView.Holder> holders() {
        return WholeTable.view(table).resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .toList();
    }

    private long boot() {
        return table.level() >= 7 ? random.nextInt(3) : 0;
    }

    private boolean hasLevel6() {
        return table.level() >= 6;
    }

    /** Returns the number, or sometimes one of its neighbours. */
    private long roughly(long number) {
        return oneIn(4) ? Math.max(0, number + random.nextInt(-1, 2)) : number;
    }

    private long seconds(int max) {
        return (1 + random.nextInt(max)) * SECOND;
    }

    private List<SessionId> stoppingClients() {
        return table.sessions.all().stream()
                .filter(session -> session.stoppingFor != null)
                .map(session -> session.stoppingFor.session())
                .toList();
    }

    private void add(LockCommand step) {
        LockCommand command = table.rules().hasStopTimes() ? StopTraces.varied(step, random) : step;
        commands.add(command);
        table.apply(command);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
