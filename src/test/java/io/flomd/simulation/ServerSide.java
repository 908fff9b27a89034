package io.flomd.simulation;

import io.flomd.engine.EffectSink;
import io.flomd.engine.EngineDecorator;
import io.flomd.engine.LateEngine;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.engine.SlewingClock;
import io.flomd.engine.StandaloneEngine;
import io.flomd.engine.ZoneTables;
import io.flomd.server.PlayedConnection;
import io.flomd.table.LockTable;
import io.flomd.table.WholeTable;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.testing.LockInvariants;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A simulated standalone server. It runs the production engine and protocol code with a virtual clock, timer and
 * network, and checks the table's invariants after every command.
 */
final class ServerSide implements Servers {
    private static final ZoneId ZONE = ZoneOffset.UTC;
    private static final long START_MICROS = 1_700_000_000_000_000L;
    private static final int NOT_READY_MICROS = 500_000;

    private final Scheduler scheduler;
    private final Random random;
    private final LockLimits limits;
    private final boolean late;
    private final int maxUnansweredRequests;
    private final Map<String, SimulatedLink> links = new LinkedHashMap<>();
    private final Set<SimulatedLink> revoked = new HashSet<>();
    private final List<String> log = new ArrayList<>();
    private final Map<SessionId, String> peers = new HashMap<>();
    private LockInvariants invariants;
    private LockTable table;
    private LockView view;
    private SlewingClock clock;
    private LockEngine engine;
    private boolean ready = true;
    private @Nullable Throwable failure;
    private long clockErrorMicros;
    private long accepted;

    ServerSide(Scheduler scheduler, Random random, LockLimits limits) {
        this.scheduler = scheduler;
        this.random = random;
        this.limits = limits;
        this.late = random.nextBoolean();
        this.maxUnansweredRequests = random.nextBoolean() ? 64 : 1;
        start();
    }

    private long monotonicNanos() {
        return TimeUnit.MICROSECONDS.toNanos(scheduler.nowMicros());
    }

    private void start() {
        SlewingClock clock = new SlewingClock(this::wallMicros, this::monotonicNanos);
        this.clock = clock;
        invariants = new LockInvariants(limits, ZONE);
        table = new LockTable(limits, ZoneTables.of(ZONE), StandaloneEngine.firstToken(clock));
        view = WholeTable.view(table);
        peers.clear();
        StandaloneEngine standalone = new StandaloneEngine(
                table,
                clock,
                new SimulatedTimer(scheduler::after, clock),
                0,
                this::onApplied,
                (where, cause) -> failure = cause);
        LockEngine maybeReady = new EngineDecorator(standalone) {
            @Override
            public @Nullable LockSession open(SessionInfo info, EffectSink sink) {
                return ready ? super.open(info, sink) : null;
            }
        };
        engine = late ? new LateEngine(maybeReady, random, scheduler::after) : maybeReady;
    }

    @Override
    public SimulatedLink.End accept(SimulatedLink link) {
        String peer = "client " + ++accepted;
        PlayedConnection connection = PlayedConnection.accept(
                engine,
                new SessionInfo("tcp", peer, null, clock.nowMicros()),
                maxUnansweredRequests,
                new PlayedConnection.Transport() {
                    @Override
                    public void send(byte[] bytes) {
                        link.toClient().send(bytes);
                    }

                    @Override
                    public void finish() {
                        links.remove(peer);
                        link.toClient().finish();
                    }

                    @Override
                    public void after(long delayMicros, Runnable action) {
                        scheduler.after(delayMicros, action);
                    }
                });
        if (connection == null) {
            scheduler.after(0, () -> link.toClient().finish());
            return SimulatedLink.NOBODY;
        }
        links.put(peer, link);
        return new Server(peer, connection);
    }

    private void onApplied(LockCommand command, List<LockEffect> effects) {
        view = WholeTable.view(table);
        log.add(command + " -> " + effects);
        if (command instanceof LockCommand.OpenSession open) {
            peers.put(open.session(), open.info().peerAddress());
        }
        invariants.check(command, effects, view);
    }

    /** Returns the server's wall clock in microseconds since the epoch. It may jump backwards. */
    private long wallMicros() {
        return START_MICROS + scheduler.nowMicros() + clockErrorMicros;
    }

    void stepClock(long byMicros) {
        clockErrorMicros += byMicros;
    }

    /** Restarts the server, which loses all locks and connections. */
    void restart() {
        engine.close();
        links.values().forEach(SimulatedLink::cut);
        links.clear();
        start();
    }

    /** Rejects all connections for a while. */
    void becomeUnready() {
        ready = false;
        scheduler.after(random.nextInt(NOT_READY_MICROS), () -> ready = true);
    }

    /** Revokes a random session, lock or waiting request, as an administrator would. */
    void revokeOne() {
        boolean waiter = random.nextBoolean();
        for (LockView.Resource resource : view.resources()) {
            if (waiter && !resource.waiters().isEmpty()) {
                LockView.Waiter revokee = resource.waiters().get(0);
                // Record the session as revoked even though it is only waiting, because it may be granted the lock just
                // before the revocation takes effect.
                note(revokee.session());
                engine.revoke(revokee.session(), revokee.name(), revokee.request(), "played");
                return;
            } else if (!waiter && !resource.holders().isEmpty()) {
                revoke(resource.holders().get(0));
                return;
            }
        }
    }

    private void revoke(LockView.Holder holder) {
        note(holder.session());
        if (random.nextBoolean()) {
            engine.revoke(holder.session(), "played");
        } else {
            engine.revoke(holder.session(), holder.name(), holder.request(), "played");
        }
    }

    private void note(SessionId session) {
        SimulatedLink link = links.get(peers.get(session));
        if (link != null) {
            revoked.add(link);
        }
    }

    /** Breaks the connection of a random client. */
    void cutOne() {
        List<SimulatedLink> open = List.copyOf(links.values());
        if (!open.isEmpty()) {
            open.get(random.nextInt(open.size())).cut();
        }
    }

    @Override
    public boolean holds(SimulatedLink link, String name) {
        return revoked.contains(link)
                || view.resources().stream()
                        .flatMap(resource -> resource.holders().stream())
                        .filter(holder -> holder.name().text().equals(name))
                        .anyMatch(holder -> links.get(peers.get(holder.session())) == link);
    }

    /** Returns every command so far, with its effects. */
    List<String> log() {
        return log;
    }

    /** @throws AssertionError if the engine has reported a fatal error */
    void check() {
        if (failure != null) {
            throw new AssertionError("the engine is broken: " + failure.getMessage(), failure);
        }
    }

    /** @throws AssertionError if a table restored from a snapshot differs from the current table */
    void checkSnapshot() {
        LockView restored = WholeTable.view(WholeTable.restore(WholeTable.snapshot(table)));
        if (!view.equals(restored)) {
            throw new AssertionError("the restored table has " + restored + ", not " + view);
        }
    }

    /** @throws AssertionError if a connection, session or lock remains after the last client has finished */
    void checkEnd() {
        if (!links.isEmpty()) {
            throw new AssertionError("connections are left: " + links.keySet());
        }
        LockInvariants.checkEmpty(view);
        if (!engine.isIdle()) {
            throw new AssertionError("sessions are left");
        }
    }

    private final class Server implements SimulatedLink.End {
        private final String peer;
        private final PlayedConnection connection;

        Server(String peer, PlayedConnection connection) {
            this.peer = peer;
            this.connection = connection;
        }

        @Override
        public void onBytes(byte[] bytes) {
            connection.onBytes(bytes);
        }

        @Override
        public void onFinished() {
            connection.onConnectionClosed();
        }

        @Override
        public void onCut() {
            links.remove(peer);
            connection.onConnectionClosed();
        }
    }
}
