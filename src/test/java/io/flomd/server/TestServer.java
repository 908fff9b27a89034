package io.flomd.server;

import io.flomd.access.AccessControl;
import io.flomd.access.AccessRules;
import io.flomd.access.IpNetwork;
import io.flomd.cluster.SingleNode;
import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.DeadlockDetector;
import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineObserver;
import io.flomd.engine.EngineObservers;
import io.flomd.engine.FatalErrorHandler;
import io.flomd.engine.LateEngine;
import io.flomd.engine.LeaseBounds;
import io.flomd.engine.LockEngine;
import io.flomd.engine.StandaloneEngine;
import io.flomd.engine.ZoneTables;
import io.flomd.observability.LockTraces;
import io.flomd.observability.RequestTraces;
import io.flomd.table.LockTable;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.model.ViewQuery;
import io.flomd.testing.FreePorts;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** A lock server for tests, which runs on a free port and records its events. */
public final class TestServer implements AutoCloseable, FatalErrorHandler {
    public static final String PEER_ID = "5f0c1e2d3b4a59687766554433221100";

    /** Default limits for leases. */
    public static final LeaseBounds LEASES = settings("127.0.0.1").leases();

    public final List<String> seen = new CopyOnWriteArrayList<>();
    /** Whether the draining server has sent its refusals to all clients. */
    public volatile boolean endIsKnown;
    /** Commands that the table has applied, in order. */
    public final List<LockCommand> applied = new CopyOnWriteArrayList<>();

    /** The deadlocks that the server has resolved or reported. */
    public final List<Deadlock> deadlocks = new CopyOnWriteArrayList<>();

    private final DeadlockDetector watch = new DeadlockDetector(DeadlockDetector.Action.END);
    public final LockEngine engine;
    public final FlomServer server;

    public TestServer() {
        this(settings("127.0.0.1"), EngineClock.WALL);
    }

    public TestServer(ServerSettings settings, EngineClock clock) {
        this(settings, clock, LockLimits.INITIAL, ZoneId.systemDefault(), (command, effects) -> {});
    }

    public TestServer(ServerSettings settings, EngineClock clock, String zone) {
        this(settings, clock, LockLimits.INITIAL, ZoneId.of(zone), (command, effects) -> {});
    }

    public TestServer(
            ServerSettings settings, EngineClock clock, LockLimits limits, ZoneId zone, EngineObserver observer) {
        this(settings, clock, limits, zone, observer, engine -> engine);
    }

    /** Creates a server whose table has these limits. */
    public TestServer(LockLimits limits) {
        this(settings("127.0.0.1"), EngineClock.WALL, limits, ZoneOffset.UTC, (command, effects) -> {});
    }

    /** @param decorator wraps the engine that the server's connections use */
    public TestServer(UnaryOperator<LockEngine> decorator) {
        this(
                settings("127.0.0.1"),
                EngineClock.WALL,
                LockLimits.INITIAL,
                ZoneOffset.UTC,
                (command, effects) -> {},
                decorator);
    }

    /** @param decorator wraps the engine that the server's connections use */
    public TestServer(
            ServerSettings settings,
            EngineClock clock,
            LockLimits limits,
            ZoneId zone,
            EngineObserver observer,
            UnaryOperator<LockEngine> decorator) {
        this(settings, clock, limits, zone, observer, decorator, AccessRules.of(List.of()), RequestTraces.NONE);
    }

    /** @param traces tracer that receives all requests and commands */
    public TestServer(LockTraces traces) {
        this(
                settings("127.0.0.1"),
                EngineClock.WALL,
                LockLimits.INITIAL.with(TableLimit.LEASES, 100),
                ZoneId.systemDefault(),
                traces,
                engine -> engine,
                AccessRules.of(List.of()),
                traces);
    }

    /** @param access access rules; a final built-in rule lets loopback clients shut the server down */
    public TestServer(ServerSettings settings, AccessRules access) {
        this(
                settings,
                EngineClock.WALL,
                LockLimits.INITIAL,
                ZoneId.systemDefault(),
                (command, effects) -> {},
                engine -> engine,
                access,
                RequestTraces.NONE);
    }

    /** @param access access rules; a final built-in rule lets loopback clients shut the server down */
    public TestServer(LockLimits limits, AccessRules access, EngineObserver observer) {
        this(EngineClock.WALL, limits, access, observer);
    }

    public TestServer(EngineClock clock, LockLimits limits, AccessRules access, EngineObserver observer) {
        this(
                settings("127.0.0.1"),
                clock,
                limits,
                ZoneId.of("UTC"),
                EngineObservers.of(List.of(observer)),
                engine -> engine,
                access,
                RequestTraces.NONE);
    }

    private TestServer(
            ServerSettings settings,
            EngineClock clock,
            LockLimits limits,
            ZoneId zone,
            EngineObserver observer,
            UnaryOperator<LockEngine> decorator,
            AccessRules access,
            RequestTraces traces) {
        EngineObserver everything = (command, effects) -> {
            observer.onApplied(command, effects);
            watch.onApplied(command, effects);
            applied.add(command);
        };
        engine = Boolean.getBoolean("replicated")
                ? SingleNode.start(limits, ZoneTables.of(zone), clock, everything, this)
                : new StandaloneEngine(
                        new LockTable(limits, ZoneTables.of(zone), StandaloneEngine.firstToken(clock)),
                        clock,
                        new DeadlineTimer(clock),
                        0,
                        everything,
                        this);
        watch.start(engine, new DeadlockDetector.Listener() {
            @Override
            public void onEnded(Deadlock deadlock) {
                deadlocks.add(deadlock);
            }

            @Override
            public void onReported(Deadlock deadlock) {
                deadlocks.add(deadlock);
            }

            @Override
            public void onTooManySteps() {}
        });
        Long late = Long.getLong("late");
        LockEngine served = decorator.apply(late == null ? engine : new LateEngine(engine, late));
        // Take the port from FreePorts instead of binding to port 0. The operating system could give a port that it
        // chose itself to another test's server as soon as this server is closed.
        ServerSettings placed = settings.port() == 0 ? with(settings, "port", FreePorts.one()) : settings;
        server = new FlomServer(
                Boolean.getBoolean("io_uring") ? with(placed, "transport", SocketTransport.IO_URING) : placed,
                served,
                clock,
                new RecordingListener(seen),
                traces,
                control(access),
                this::shutDown,
                this,
                "",
                false);
        server.start();
    }

    /** Returns settings whose timeout for a client's first message is long enough for a busy machine. */
    public static ServerSettings settings(String address) {
        return settings(address, "", new ServerSettings.Keepalive(60, 10, 6), 1000, Duration.ofMinutes(2));
    }

    public static ServerSettings settings(
            String address,
            String socketPath,
            ServerSettings.Keepalive keepalive,
            int maxConnections,
            Duration firstMessageTimeout) {
        return new ServerSettings(
                address,
                0,
                socketPath,
                "rwx------",
                PEER_ID,
                4096,
                maxConnections,
                firstMessageTimeout,
                65_536,
                64,
                Long.MAX_VALUE,
                keepalive,
                null,
                ServerSettings.PerSource.UNBOUNDED,
                4,
                SocketTransport.preferred(),
                new LeaseBounds(Duration.ofSeconds(1), Duration.ofDays(1), Duration.ofDays(7)));
    }

    /** Returns a copy of the settings in which the named record component has another value. */
    public static ServerSettings with(ServerSettings base, String component, Object value) {
        try {
            List<Class<?>> types = new ArrayList<>();
            List<Object> values = new ArrayList<>();
            for (RecordComponent each : ServerSettings.class.getRecordComponents()) {
                types.add(each.getType());
                values.add(
                        each.getName().equals(component)
                                ? value
                                : each.getAccessor().invoke(base));
            }
            return ServerSettings.class
                    .getDeclaredConstructor(types.toArray(Class<?>[]::new))
                    .newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a copy of the settings with TLS enabled. */
    public static ServerSettings withTls(ServerSettings base, ServerSettings.Tls tls) {
        return with(base, "tls", tls);
    }

    public InetSocketAddress address() {
        return Objects.requireNonNull(server.address());
    }

    /** Returns all locks and waiters. */
    public LockView view() {
        return engine.view(ViewQuery.all(Integer.MAX_VALUE)).view();
    }

    /** Makes the engine apply the deadlines that became due when the test advanced the clock. */
    public void letTimePass() {
        if (server.isRunning()) {
            engine.open(new SessionInfo("test", "clock", null, 0), effect -> {}).close();
        }
    }

    /** Returns the recorded protocol violations: messages that were malformed or arrived in the wrong state. */
    public List<String> violations() {
        return seen.stream()
                .filter(text -> text.startsWith("offence") || text.startsWith("malformed"))
                .toList();
    }

    public TestClient connect() {
        return new TestClient(address());
    }

    @Override
    public void onFatalError(String where, Throwable cause) {
        seen.add("broken " + where + ": " + cause);
    }

    private AccessControl control(AccessRules access) {
        AccessRules always = AccessRules.ofShutdown("shutdown-from", List.of(IpNetwork.parse("127.0.0.1")));
        return new AccessControl(
                access,
                always,
                false,
                (request, rule, isDryRun) ->
                        seen.add("denied " + request.action().word() + " by " + rule));
    }

    public void shutDown(boolean immediate) {
        seen.add("shut down " + (immediate ? "at once" : "in order"));
        if (immediate) {
            Thread stopper = new Thread(server::stop, "stop");
            stopper.setDaemon(true);
            stopper.start();
        } else {
            server.drain().thenRun(() -> endIsKnown = true);
        }
    }

    @Override
    public void close() {
        watch.close();
        server.stop();
        engine.close();
    }
}
