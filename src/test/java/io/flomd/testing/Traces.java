package io.flomd.testing;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Generates random traces with frequent conflicts: few sessions, few names, and time that rarely advances. The traces
 * also include misbehavior: repeated or skipped command numbers, releases of names that were never requested, commands
 * for closed sessions, reopened sessions, and clocks that go backwards. Operators change the limits and the time zone.
 */
public final class Traces {
    private static final int FEW_SESSIONS = 4;
    private static final int MANY_SESSIONS = 20;
    private static final int NODES = 2;

    private static final Map<ResourceType, List<String>> NAMES = Map.of(
            ResourceType.SIMPLE, List.of("a", "b", "_RESOURCE"),
            ResourceType.NUMERIC, List.of("n[3]", "n[5]", "m[1]", "n[0]"),
            ResourceType.SET, List.of("r.g.b", "x.x", "x.y.x.z"),
            ResourceType.HIERARCHICAL, List.of("/a", "/a/b", "/a/b/c", "/a/bc", "/a/c", "/ab"),
            ResourceType.SEQUENCE, List.of("_S_x[2]", "_s_x[2]", "_S_x[3]", "_s_y[1]", "_S_y[0]"),
            ResourceType.TIMESTAMP,
                    List.of(
                            "_t_%S[1]",
                            "_t_%Y%m%d%H%M%S[2]",
                            "_t_%S#f[1]",
                            "_t_%H%M[1]",
                            "_t_%s[3]",
                            "_t_%H[2]",
                            "_t_%Y%m%d%H%M%z[3]"));
    private static final List<String> ODD_NAMES = List.of(
            "x." + "y".repeat(401),
            "_t_%d[1]",
            "_t_%s[0]",
            "_t_" + "%S".repeat(65) + "[1]",
            "nobody",
            "/x/y/z",
            "/x" + "/y".repeat(64));
    private static final int[] LIFESPANS_MILLIS = {-1, 0, 0, 1, 500, 3_000};
    private static final int[] OVERTAKES = {16, -1, 0, 1, 2};
    /** Task names, some of them nested. An empty name stands for an unknown task. */
    private static final List<String> TASKS = List.of("", "", "1", "1:2", "1:3", "2");

    /** Start times of traces. The second is ten seconds before daylight saving time ends in central Europe. */
    private static final List<Instant> STARTS =
            List.of(Instant.parse("2023-11-14T22:13:20Z"), Instant.parse("2024-10-27T00:59:50Z"));

    /** Client addresses. Two of the IPv6 addresses are in the same network. */
    private static final List<String> SOURCES = List.of(
            "192.0.2.7:4711",
            "192.0.2.8:4711",
            "[2001:db8:0:1:0:0:0:7]:4711",
            "[2001:db8:0:1:ffff:0:0:8]:4712",
            "[2001:db8:0:2:0:0:0:7]:4711",
            "unknown");

    private static final List<ZoneId> ZONES =
            List.of(ZoneId.of("UTC"), ZoneId.of("Asia/Kolkata"), ZoneId.of("Europe/Rome"));

    /**
     * Traces start before this time, because the lock table's time zone data has no offset transitions in the far
     * future.
     */
    private static final long LAST_START_SECOND =
            Instant.parse("2090-01-01T00:00:00Z").getEpochSecond();

    private final Random random;
    private final Kind kind;
    private final List<ResourceName> names;
    /** The session that each client has now. */
    private final SessionId[] sessions;

    private final Map<SessionId, List<ResourceName>> asked = new HashMap<>();
    private final List<LockCommand> commands = new ArrayList<>();
    private long nowMicros;
    private long lastCounter;
    private long lastVersion;
    private boolean hasOptions;

    /**
     * The parameters of one trace generator.
     *
     * @param limits creates the initial limits and those of each later reconfiguration
     * @param zones the time zones from which the table's zone is chosen
     * @param commands adds the commands
     */
    private record Kind(
            int sessions, Function<Random, LockLimits> limits, List<ZoneId> zones, Consumer<Traces> commands) {}

    private Traces(Random random, Kind kind, List<String> names) {
        this.random = random;
        this.kind = kind;
        this.sessions = new SessionId[kind.sessions];
        this.names = names.stream().map(ResourceName::of).toList();
    }

    /** Returns a trace with one to three names of the given type, or more names for paths. */
    public static Trace of(ResourceType type, Random random) {
        int names = type == ResourceType.HIERARCHICAL ? 3 + random.nextInt(4) : 1 + random.nextInt(3);
        Kind kind = new Kind(FEW_SESSIONS, Traces::limits, ZONES, Traces::someCommands);
        return generate(random, kind, some(names, NAMES.get(type), random));
    }

    /** Returns a trace with two to four resource names of any type. */
    public static Trace mixed(Random random) {
        Kind kind = new Kind(FEW_SESSIONS, Traces::limits, ZONES, Traces::someCommands);
        return generate(random, kind, some(2 + random.nextInt(3), allNames(), random));
    }

    /**
     * Returns a trace with long queues: many sessions request one resource or, in half of the traces, paths of one
     * tree.
     */
    public static Trace crowded(Random random) {
        ResourceType[] types = ResourceType.values();
        ResourceType type = random.nextBoolean() ? ResourceType.HIERARCHICAL : types[random.nextInt(types.length)];
        List<String> names = type == ResourceType.HIERARCHICAL ? NAMES.get(type) : some(1, NAMES.get(type), random);
        Kind kind =
                new Kind(MANY_SESSIONS, Traces::wideLimits, ZONES, traces -> traces.commands(50 + random.nextInt(150)));
        return generate(random, kind, names);
    }

    /**
     * Returns a trace with hundreds of names. Sometimes more deadlines are due at once than a single command may
     * process.
     */
    public static Trace many(Random random) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            names.add(
                    switch (i % 6) {
                        case 0 -> "_t_%S." + i + "[2]";
                        case 1 -> "_t_%s." + i + "[2]";
                        default -> "r" + i;
                    });
        }
        Function<Random, LockLimits> limits =
                any -> TestLimits.of(1_000, 100, 1_000, OVERTAKES[any.nextInt(OVERTAKES.length)], 1_000);
        return generate(random, new Kind(FEW_SESSIONS, limits, ZONES, Traces::rounds), names);
    }

    /** Returns a trace in a random time zone and with small limits, in which half of the names are timestamps. */
    public static Trace anywhere(Random random) {
        List<String> names = some(2, allNames(), random);
        List<String> times = some(2, NAMES.get(ResourceType.TIMESTAMP), random);
        Kind kind = new Kind(FEW_SESSIONS, Traces::smallLimits, Zones.ALL, Traces::someCommands);
        return generate(random, kind, List.of(names.get(0), times.get(0), names.get(1), times.get(1)));
    }

    /** Returns a trace whose clients have five different addresses and a low limit of resources per source. */
    public static Trace ofSources(Random random) {
        Function<Random, LockLimits> limits = any -> limits(any).with(TableLimit.RESOURCES_PER_SOURCE, any.nextInt(3));
        Kind kind = new Kind(FEW_SESSIONS, limits, ZONES, Traces::someCommands);
        return generate(random, kind, some(5, allNames(), random)).from(SOURCES);
    }

    /** Returns a trace with long queues, in which half of the requests have options. */
    public static Trace withOptions(Random random) {
        ResourceType[] types = ResourceType.values();
        ResourceType type = types[random.nextInt(types.length)];
        List<String> names = type == ResourceType.HIERARCHICAL ? NAMES.get(type) : some(1, NAMES.get(type), random);
        Kind kind = new Kind(MANY_SESSIONS, Traces::wideLimits, ZONES, traces -> {
            traces.hasOptions = true;
            traces.commands(50 + random.nextInt(250));
        });
        return generate(random, kind, names);
    }

    private AcquireOptions options(ResourceName name) {
        String element = name.type() == ResourceType.SET && random.nextInt(3) == 0
                ? List.of("r", "x", "z").get(random.nextInt(3))
                : null;
        return new AcquireOptions(
                random.nextInt(3) == 0 ? random.nextInt(AcquireOptions.MAX_PRIORITY + 1) : 0,
                random.nextInt(5) == 0 ? "group " + random.nextInt(2) : null,
                element,
                random.nextInt(5) == 0 ? "a reason" : null,
                random.nextInt(20) == 0,
                random.nextInt(3) == 0 ? random.nextInt(10_000) : 0);
    }

    private static List<String> allNames() {
        List<String> all = new ArrayList<>(ODD_NAMES);
        NAMES.entrySet().stream().sorted(Map.Entry.comparingByKey()).forEach(entry -> all.addAll(entry.getValue()));
        return all;
    }

    private static List<String> some(int count, List<String> names, Random random) {
        return random.ints(count, 0, names.size()).mapToObj(names::get).toList();
    }

    private static Trace generate(Random random, Kind kind, List<String> names) {
        LockLimits limits = kind.limits.apply(random);
        ZoneId zone = kind.zones.get(random.nextInt(kind.zones.size()));
        Traces traces = new Traces(random, kind, names);
        traces.nowMicros = ChronoUnit.MICROS.between(Instant.EPOCH, start(zone, random)) + random.nextInt(2_000_000);
        kind.commands.accept(traces);
        return new Trace(limits, zone, random.nextInt(1_000), traces.commands);
    }

    /** Returns a random start time, often a few seconds before the zone changes its offset. */
    private static Instant start(ZoneId zone, Random random) {
        if (random.nextBoolean()) {
            Instant any = Instant.ofEpochSecond(random.nextLong(LAST_START_SECOND));
            ZoneOffsetTransition next = zone.getRules().nextTransition(any);
            if (next != null && next.toEpochSecond() < LAST_START_SECOND) {
                return next.getInstant().minusSeconds(10);
            }
        }
        return STARTS.get(random.nextInt(STARTS.size()));
    }

    private static LockLimits wideLimits(Random random) {
        return TestLimits.of(100, 100, 100, OVERTAKES[random.nextInt(OVERTAKES.length)], 1_000);
    }

    private static LockLimits smallLimits(Random random) {
        return TestLimits.of(
                1 + random.nextInt(3),
                random.nextInt(3),
                1 + random.nextInt(3),
                OVERTAKES[random.nextInt(OVERTAKES.length)],
                1_000,
                Long.MAX_VALUE,
                1 + random.nextInt(3));
    }

    /** Returns random limits, which are sometimes low enough to be reached. */
    private static LockLimits limits(Random random) {
        return random.nextInt(3) > 0 ? wideLimits(random) : smallLimits(random);
    }

    private void someCommands() {
        commands(10 + random.nextInt(70));
    }

    private void commands(int length) {
        for (int client = 0; client < sessions.length; client++) {
            begin(client, random.nextInt(8) > 0);
        }
        while (commands.size() < length) {
            passTime();
            anything(random.nextInt(sessions.length));
        }
    }

    /**
     * Adds rounds in which many names are requested at once, some sessions close, and the time advances beyond all
     * lifespans.
     */
    private void rounds() {
        for (int round = 0; round < 3; round++) {
            for (int client = 0; client < sessions.length; client++) {
                begin(client, true);
            }
            for (int i = 0; i < 500; i++) {
                acquire(sessions[random.nextInt(sessions.length)]);
            }
            for (SessionId session : sessions) {
                if (random.nextInt(4) > 0) {
                    commands.add(new LockCommand.CloseSession(session, 0, nowMicros));
                }
            }
            nowMicros += 8_000_000;
            for (int i = 0; i < 20; i++) {
                nowMicros += random.nextInt(200_000);
                anything(random.nextInt(sessions.length));
            }
        }
    }

    private void anything(int client) {
        SessionId session = sessions[client];
        int dice = random.nextInt(100);
        if (dice < 55) {
            acquire(session);
        } else if (dice < 78) {
            release(session);
        } else if (dice < 79) {
            commands.add(new LockCommand.RetireSession(session, number(), nowMicros));
        } else if (dice < 84) {
            commands.add(new LockCommand.CloseSession(session, number(), nowMicros));
            begin(client, random.nextInt(4) > 0);
        } else if (dice < 88) {
            commands.add(SessionCommands.open(session, nowMicros));
        } else if (dice < 92) {
            begin(client, true);
        } else if (dice < 96) {
            revoke(session);
        } else if (dice < 98) {
            configure();
        } else {
            commands.add(new LockCommand.Tick(nowMicros));
        }
    }

    /**
     * Gives the client a new session. If {@code open} is false, the session is not opened now, but a later step may
     * open it.
     */
    private void begin(int client, boolean open) {
        asked.remove(sessions[client]);
        sessions[client] = new SessionId(client % NODES, ++lastCounter);
        if (open) {
            commands.add(SessionCommands.open(sessions[client], nowMicros));
        }
    }

    private void acquire(SessionId session) {
        if (random.nextInt(4) == 0) {
            commands.add(SessionCommands.open(session, nowMicros));
        }
        ResourceName name = names.get(random.nextInt(names.size()));
        LockMode mode = LockMode.ofCode(random.nextInt(6));
        int quantity = random.nextInt(20) == 0 ? Integer.MAX_VALUE : random.nextInt(5);
        int lifespanMillis = LIFESPANS_MILLIS[random.nextInt(LIFESPANS_MILLIS.length)];
        AcquireRequest request =
                new AcquireRequest(name, mode, quantity, random.nextInt(4) > 0, random.nextInt(4) > 0, lifespanMillis);
        if (hasOptions && random.nextBoolean()) {
            request = request.with(options(name)).ofTask(TASKS.get(random.nextInt(TASKS.size())));
        }
        commands.add(new LockCommand.Acquire(session, number(), nowMicros, request));
        asked.computeIfAbsent(session, unknown -> new ArrayList<>()).add(name);
    }

    private void release(SessionId session) {
        List<ResourceName> known = asked.getOrDefault(session, List.of());
        if (known.isEmpty() && random.nextInt(10) > 0) {
            acquire(session);
            return;
        }
        boolean unknown = known.isEmpty() || random.nextInt(60) == 0;
        ResourceName name = unknown ? names.get(random.nextInt(names.size())) : known.get(random.nextInt(known.size()));
        commands.add(new LockCommand.Release(session, number(), nowMicros, name, random.nextBoolean()));
    }

    private void revoke(SessionId session) {
        List<ResourceName> known = asked.getOrDefault(session, List.of());
        if (random.nextInt(4) == 0) {
            commands.add(new LockCommand.RevokeSession(session, nowMicros, "a session of the trace"));
        } else if (!known.isEmpty()) {
            ResourceName name = known.get(random.nextInt(known.size()));
            commands.add(
                    new LockCommand.RevokeLock(session, name, random.nextInt(2), nowMicros, "a lock of the trace"));
        } else {
            commands.add(new LockCommand.Identify(session, number(), nowMicros, "a machine of the trace", "a process"));
        }
    }

    /** Adds a reconfiguration, usually with a new version and sometimes with an outdated one. */
    private void configure() {
        long version = random.nextInt(5) == 0 ? random.nextLong(lastVersion + 1) : ++lastVersion;
        ZoneId zone = kind.zones.get(random.nextInt(kind.zones.size()));
        commands.add(new LockCommand.Configure(version, nowMicros, kind.limits.apply(random), Zones.table(zone)));
    }

    /** Returns a relative command number: usually the next one, sometimes an earlier or a later one. */
    private long number() {
        int dice = random.nextInt(20);
        return dice == 0 ? -1 - random.nextInt(3) : dice == 1 ? 2 : 0;
    }

    private void passTime() {
        int dice = random.nextInt(100);
        if (dice < 45) {
            return;
        }
        if (dice < 65) {
            nowMicros += random.nextInt(150_000);
        } else if (dice < 85) {
            nowMicros += random.nextInt(2_000_000);
        } else if (dice < 94) {
            nowMicros += random.nextInt(6_000_000);
        } else if (dice < 98) {
            nowMicros -= random.nextInt(5_000_000);
        } else {
            nowMicros += random.nextInt(2) == 0 ? random.nextInt(70_000_000) : random.nextLong(3_700_000_000L);
        }
    }
}
