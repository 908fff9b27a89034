package io.flomd.testing;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Parent;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.model.ViewQuery;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Generates random traces that combine all request options, for both connections and leases. The generator applies each
 * command to a table, so that later requests can refer to locks that are really held.
 */
public final class CompoundTraces {
    private static final long SECOND = 1_000_000;
    private static final List<List<String>> NAMES = List.of(
            List.of("a", "b", "c"),
            List.of("/t", "/t/a", "/t/a/x", "/t/a/y", "/t/b"),
            List.of("/t", "/t/a", "/t/b", "a", "n[3]"),
            List.of("a", "n[3]", "r.g.b", "_S_x[2]", "/t/a"),
            List.of("/t/a", "/t/a/x", "/u", "_t_%s[2]", "r.g.b", "_t_%d[1]"));
    private static final List<String> TASKS = List.of("", "1", "1:2", "1:3", "2", "3");
    private static final int[] OVERTAKES = {16, -1, 0, 1, 2};
    private static final int[] TIMES_SECONDS = {0, 0, 0, 2, 5, 30};

    private final Random random;
    private final List<ResourceName> names;
    private final boolean hasDeadlocks;
    private final boolean isPlain;
    private final boolean hasSmallLimits;
    private final List<Client> clients = new ArrayList<>();
    private final List<LockCommand> steps = new ArrayList<>();
    private final Set<SessionId> ended = new HashSet<>();
    private final Numbering numbering = new Numbering();
    private final Trace start;
    private final LockTable table;
    private long nowMicros = 1_700_000_000L * SECOND;
    private long monotonicMicros;
    private long lastClient;
    private long lastVersion;
    private boolean hasFailed;

    /** A simulated client. It uses a lease if {@code key} is not null, and a connection otherwise. */
    private record Client(SessionId id, @Nullable LeaseKey key, String task, List<AcquireRequest> asked) {}

    private CompoundTraces(Random random, boolean hasDeadlocks, boolean isPlain) {
        this.isPlain = isPlain;
        this.random = random;
        this.hasDeadlocks = hasDeadlocks;
        this.hasSmallLimits = random.nextInt(5) == 0;
        this.names = anyOf(NAMES).stream().map(ResourceName::of).toList();
        this.start = new Trace(limits(), ZoneId.of("UTC"), 1, List.of());
        this.table = start.newTable();
    }

    /** Returns a trace that the reference table can apply. */
    public static Trace of(Random random) {
        return new CompoundTraces(random, false, false).generate();
    }

    /** Returns a trace that also searches for deadlocks. */
    public static Trace withDeadlocks(Random random) {
        return new CompoundTraces(random, true, false).generate();
    }

    /** Returns a trace that searches for deadlocks and uses only the commands that table level 3 supports. */
    public static Trace plain(Random random) {
        return new CompoundTraces(random, true, true).generate();
    }

    private Trace generate() {
        for (int left = 3 + random.nextInt(8); left > 0; left--) {
            clients.add(newClient());
        }
        for (int length = 40 + random.nextInt(160); steps.size() < length && !hasFailed; ) {
            int index = random.nextInt(clients.size());
            Client client = clients.get(index);
            if (ended.contains(client.id)) {
                clients.set(index, newClient());
            } else {
                act(client);
            }
        }
        return new Trace(start.limits(), start.zone(), start.firstToken(), steps);
    }

    private void add(LockCommand step) {
        steps.add(step);
        try {
            for (LockEffect effect : table.apply(numbering.of(step))) {
                if (effect instanceof LockEffect.SessionEnded over) {
                    ended.add(over.session());
                }
            }
        } catch (RuntimeException e) {
            // Do not rethrow here. The test will hit the same failure when it replays the trace, and will then shrink
            // the trace.
            hasFailed = true;
        }
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private LockLimits limits() {
        int overtakes = OVERTAKES[random.nextInt(OVERTAKES.length)];
        LockLimits limits = hasSmallLimits
                ? TestLimits.of(
                                2 + random.nextInt(5),
                                1 + random.nextInt(4),
                                2 + random.nextInt(4),
                                overtakes,
                                1_000,
                                Long.MAX_VALUE,
                                2 + random.nextInt(3))
                        .with(TableLimit.RESOURCES_PER_SOURCE, random.nextInt(5))
                : TestLimits.of(100, 100, 100, overtakes, 1_000);
        // Limit the memory only in traces with deadlock detection. The other traces also run on the reference table,
        // which has no memory limit.
        boolean isSmall = hasDeadlocks && oneIn(8);
        return limits.with(TableLimit.LEASES, 100)
                .with(TableLimit.TABLE_BYTES, isSmall ? 20_000 + random.nextInt(40_000) : Long.MAX_VALUE);
    }

    private Client newClient() {
        long number = ++lastClient;
        SessionInfo info = new SessionInfo("tcp", "192.0.2." + number % 3 + ":" + number, null, 0);
        if (random.nextBoolean()) {
            SessionId id = new SessionId((int) (number % 2), number);
            add(new LockCommand.OpenSession(id, nowMicros, info));
            return new Client(id, null, anyOf(TASKS), new ArrayList<>());
        }
        LeaseKey key = new LeaseKey(number << 5, number);
        add(new LeaseCommand.Open(key, nowMicros, info, oneIn(4) ? 10 * SECOND : 600 * SECOND));
        return new Client(key.session(), key, anyOf(TASKS), new ArrayList<>());
    }

    private void act(Client client) {
        int dice = random.nextInt(100);
        if (dice < 46 || client.asked.isEmpty()) {
            acquire(client, request(client));
        } else if (dice < 68) {
            release(client);
        } else if (dice < 75) {
            repeatOrDowngrade(client);
        } else if (dice < 80) {
            end(client);
        } else if (dice < 85) {
            revoke();
        } else if (dice < 88) {
            rare(client);
        } else {
            passTime();
        }
        List<LockView.Waiter> waiters = hasDeadlocks && oneIn(2) ? waiters() : List.of();
        if (!waiters.isEmpty()) {
            LockView.Waiter waiter = anyOf(waiters);
            add(new LockCommand.EndDeadlock(waiter.session(), waiter.name(), waiter.request(), nowMicros));
        }
    }

    private List<LockView.Resource> resources() {
        return table.view(ViewQuery.all(Integer.MAX_VALUE)).view().resources();
    }

    private List<LockView.Holder> holders() {
        return resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .toList();
    }

    private List<LockView.Waiter> waiters() {
        return resources().stream()
                .flatMap(resource -> resource.waiters().stream())
                .toList();
    }

    private AcquireRequest request(Client client) {
        int kind = isPlain ? 9 : random.nextInt(10);
        boolean isUnder = kind < 3;
        List<LockView.Holder> own = holders().stream()
                .filter(holder -> holder.session().equals(client.id) || oneIn(15))
                .toList();
        boolean isBeside = kind == 3 && !own.isEmpty();
        boolean mayWait = !oneIn(8);
        AcquireOptions options = new AcquireOptions(
                oneIn(4) ? random.nextInt(AcquireOptions.MAX_PRIORITY + 1) : 0,
                oneIn(7) ? "group" : null,
                null,
                oneIn(5) ? "a reason" : null,
                !isUnder && !isBeside && oneIn(15),
                oneIn(4) ? random.nextInt(5_000) : 0);
        List<RequestPart> parts = new ArrayList<>();
        for (int left = 1 + random.nextInt(kind < 4 ? 2 : 4); left > 0; left--) {
            RequestPart part = part(client, isUnder && (parts.isEmpty() || oneIn(2)), mayWait);
            if (parts.stream().noneMatch(other -> StatelessRules.related(other.resource(), part.resource()))) {
                parts.add(part);
            }
        }
        String task = oneIn(8) ? anyOf(TASKS) : client.task;
        if (kind >= 7) {
            RequestPart only = parts.get(0);
            return new AcquireRequest(
                    only.resource(),
                    only.mode(),
                    only.quantity(),
                    mayWait,
                    only.mayCreate(),
                    0,
                    task,
                    new AcquireOptions(
                            options.priority(),
                            options.group(),
                            only.element(),
                            options.reason(),
                            options.takesOver(),
                            options.waitedMillis()));
        }
        List<Long> beside = isBeside ? own.stream().map(LockView.Holder::token).toList() : List.of();
        return AcquireRequest.of(new Compound(parts, beside, false), mayWait, task, options);
    }

    private RequestPart part(Client client, boolean isUnder, boolean mayWait) {
        List<LockView.Holder> held = isUnder
                ? holders().stream()
                        .filter(holder -> names.contains(holder.name()))
                        .toList()
                : List.of();
        LockView.Holder lock = held.isEmpty() ? null : anyOf(held);
        ResourceName name = lock == null || oneIn(10)
                ? anyOf(names)
                : anyOf(names.stream()
                        .filter(below -> StatelessRules.contains(lock.name(), below))
                        .toList());
        LockMode mode = lock != null && oneIn(2) ? lock.mode() : mode();
        return new RequestPart(
                name,
                mode,
                oneIn(2) ? 1 : random.nextInt(oneIn(8) ? 5 : 3),
                name.type() == ResourceType.SET && oneIn(3) ? anyOf(List.of("r", "g", "g", "z")) : null,
                (client.key != null && mayWait) || !oneIn(5),
                oneIn(3) ? 3_000 : 0,
                lock == null ? null : parent(lock));
    }

    private LockMode mode() {
        return oneIn(2) ? anyOf(List.of(LockMode.EX, LockMode.PR)) : LockMode.ofCode(random.nextInt(6));
    }

    private Parent parent(LockView.Holder lock) {
        LeaseKey key = oneIn(2) ? table.leaseKey(lock.session()) : null;
        return new Parent(key == null ? lock.token() : 0, key, oneIn(4));
    }

    private void acquire(Client client, AcquireRequest request) {
        client.asked.add(request);
        add(
                client.key == null
                        ? new LockCommand.Acquire(client.id, 0, nowMicros, request)
                        : new LeaseCommand.Acquire(
                                client.key, client.asked.size(), nowMicros, request, times(request)));
    }

    private LockTimes times(AcquireRequest request) {
        long hold = someTime();
        boolean canKeep = request.parts().stream().allMatch(part -> LeaseCommand.Acquire.canKeep(part.resource()));
        long keep = canKeep ? someTime() : 0;
        return new LockTimes(someTime(), hold, hold == 0 ? keep : Math.min(keep, hold));
    }

    private long someTime() {
        return TIMES_SECONDS[random.nextInt(TIMES_SECONDS.length)] * SECOND;
    }

    /** Returns the index of one of the client's latest requests. */
    private int recent(Client client) {
        return client.asked.size() - 1 - random.nextInt(Math.min(client.asked.size(), oneIn(3) ? 10 : 3));
    }

    private void release(Client client) {
        int index = recent(client);
        ResourceName name = anyOf(client.asked.get(index).parts()).resource();
        add(
                client.key == null
                        ? new LockCommand.Release(client.id, 0, nowMicros, name, random.nextBoolean())
                        : new LeaseCommand.Release(client.key, index + 1, nowMicros, random.nextBoolean()));
    }

    private void repeatOrDowngrade(Client client) {
        int index = recent(client);
        AcquireRequest old = client.asked.get(index);
        List<RequestPart> parts = old.parts().stream()
                .map(part -> new RequestPart(
                        part.resource(),
                        oneIn(3) ? part.mode() : LockMode.ofCode(random.nextInt(5)),
                        part.quantity(),
                        part.element(),
                        part.mayCreate(),
                        part.lifespanMillis(),
                        client.key == null ? null : part.parent()))
                .toList();
        Compound compound = old.compound();
        if (client.key == null && isPlain) {
            return;
        } else if (client.key == null) {
            AcquireRequest request =
                    AcquireRequest.of(new Compound(parts, List.of(), true), false, null, AcquireOptions.NONE);
            add(new LockCommand.Acquire(client.id, 0, nowMicros, request));
            return;
        }
        AcquireRequest again = compound == null
                ? new AcquireRequest(
                        old.resource(),
                        parts.get(0).mode(),
                        old.quantity(),
                        old.mayWait(),
                        old.mayCreate(),
                        0,
                        old.task(),
                        old.options())
                : AcquireRequest.of(
                        new Compound(parts, compound.beside(), false), old.mayWait(), old.task(), old.options());
        add(new LeaseCommand.Acquire(client.key, index + 1, nowMicros, again, times(again)));
    }

    private void end(Client client) {
        boolean drains = oneIn(3);
        if (client.key != null) {
            add(drains ? new LeaseCommand.Retire(client.key, nowMicros) : new LeaseCommand.End(client.key, nowMicros));
        } else if (drains) {
            add(new LockCommand.RetireSession(client.id, 0, nowMicros));
        } else {
            add(new LockCommand.CloseSession(client.id, 0, nowMicros));
        }
    }

    private void revoke() {
        List<LockView.Holder> holders = holders();
        List<LockView.Waiter> waiters = waiters();
        if (!waiters.isEmpty() && oneIn(4)) {
            LockView.Waiter waiter = anyOf(waiters);
            revoke(waiter.session(), waiter.name(), waiter.request());
        } else if (!holders.isEmpty()) {
            LockView.Holder holder = anyOf(holders);
            revoke(holder.session(), holder.name(), holder.request());
        }
    }

    private void revoke(SessionId session, ResourceName name, long request) {
        if (oneIn(4)) {
            add(new LockCommand.RevokeSession(session, nowMicros, "a session of the trace"));
        } else {
            add(new LockCommand.RevokeLock(
                    session, name, numbering.stepFor(session, request), nowMicros, "a lock of the trace"));
        }
    }

    private void rare(Client client) {
        int dice = random.nextInt(6);
        if (dice == 0) {
            add(new LockCommand.Recover(nowMicros));
        } else if (dice == 1) {
            add(new LockCommand.LoseNode(random.nextInt(2), random.nextLong(lastClient + 1), nowMicros));
        } else if (dice == 2) {
            add(new LockCommand.Configure(++lastVersion, nowMicros, limits(), Zones.table(start.zone())));
        } else if (client.key != null) {
            SessionInfo info = new SessionInfo("http", "unknown", null, 0);
            add(new LeaseCommand.Open(
                    client.key, nowMicros, info, (1 + random.nextInt(20)) * SECOND, oneIn(2) && !isPlain));
        }
    }

    private void passTime() {
        long micros = random.nextLong(oneIn(10) ? 30 * SECOND : 3 * SECOND);
        nowMicros += micros;
        monotonicMicros += micros;
        add(new LockCommand.Tick(nowMicros, monotonicMicros, !oneIn(8)));
    }
}
