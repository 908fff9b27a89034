package io.flomd.simulation;

import io.flomd.client.ClientSettings;
import io.flomd.client.LockLoss;
import io.flomd.client.ServerAddress;
import io.flomd.client.connection.PlayedConnectionSession;
import io.flomd.client.failover.PlayedHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;

/**
 * A process without a lease that works under one or two locks on one connection, and judges the real client by the rows
 * of guarantees.md. Its work ignores the loss of a lock for as long as the client allows.
 */
final class PlainProcess implements PlayedConnectionSession.Caller {
    private static final long SECOND = 1_000_000;

    private static final long RESET_NOTICE_MICROS = 3 * SECOND;
    private static final String SHARED = "/plain";
    private static final ClientSettings SETTINGS = ClientSettings.builder(new ServerAddress.Tcp("simulated", 1))
            .peerId(null)
            .program(null)
            .build();

    final ClientHost host;
    final PlayedConnectionSession session;

    private final Scheduler scheduler;
    private final Random random;
    private final ClientSimulation world;
    private final Queue<String> wanted = new ArrayDeque<>();
    private final List<Work> works = new ArrayList<>();

    private boolean hasEnded;
    /** Work that was paused cannot stop in time, so only what it believes is judged. */
    private boolean wasPaused;
    /** Whether a proxy or a reset has closed the socket. A server takes that as a release, so fencing is needed. */
    private boolean wasReset;

    private long servedSinceMicros;

    private static final class Work {
        final String name;
        long endMicros = Long.MAX_VALUE;
        boolean isFree;

        Work(String name) {
            this.name = name;
        }

        boolean isRunning() {
            return endMicros == Long.MAX_VALUE;
        }
    }

    PlainProcess(String name, ClientHost host, Scheduler scheduler, Random random, ClientSimulation world) {
        this.host = host;
        this.scheduler = scheduler;
        this.random = random;
        this.world = world;
        this.session = new PlayedConnectionSession(SETTINGS, host, this);
        wanted.add(name);
        if (random.nextBoolean()) {
            wanted.add(random.nextBoolean() ? SHARED : name + "b");
        }
    }

    @Override
    public void onConnected() {
        session.acquire(wanted.element());
    }

    @Override
    public void onDecided(boolean isGranted) {
        if (isGranted) {
            Work work = new Work(wanted.remove());
            require(wasPaused || wasReset || !world.isWorkingOn(work.name), work.name + " overlaps with another job");
            works.add(work);
            host.time.after(
                    random.nextLong((random.nextInt(4) == 0 ? 2 : 150) * SECOND),
                    () -> end(work, SimulatedApplication.Outcome.FINISHED_WITHOUT_LEASE));
        } else {
            wanted.clear();
        }
        if (wanted.isEmpty()) {
            closeIfIdle();
        } else {
            session.acquire(wanted.element());
        }
    }

    @Override
    public void onResumed() {
        world.outcomes.add(SimulatedApplication.Outcome.RESUMED);
    }

    @Override
    public void onEnded(LockLoss loss, long nanosToStop) {
        hasEnded = true;
        for (Work work : works) {
            if (work.isRunning()) {
                require(!world.isOrdinaryDay, work.name + " has noticed a restart: " + loss);
                require(host.mayLoseConnections, work.name + " was lost after harmless faults: " + loss);
                require(nanosToStop <= 29_000 * SECOND, work.name + " may go on for " + nanosToStop + " ns");
                host.after(
                        Math.max(0, nanosToStop - 2_000),
                        () -> end(
                                work,
                                wasReset
                                        ? SimulatedApplication.Outcome.RESET
                                        : SimulatedApplication.Outcome.LOST_WITHOUT_LEASE));
            }
        }
    }

    /** Called when something between the client and its server has closed this socket. */
    void onReset(PlayedHost.Socket socket) {
        if (!session.uses(socket)) {
            return;
        }
        wasReset = true;
        long resetMicros = scheduler.nowMicros();
        scheduler.after(
                RESET_NOTICE_MICROS,
                () -> require(
                        hasEnded || servedSinceMicros > resetMicros || !session.uses(socket) || session.isSuspended(),
                        this + " has not noticed the end of its connection"));
    }

    /** Checks that nothing here relies on a lock that the table has released. A shared name identifies no holder. */
    void onReleased(String name) {
        for (Work work : works) {
            if (work.name.equals(name) && !name.equals(SHARED)) {
                work.isFree = true;
                require(!isWorkingOn(name), name + " was released while its job works");
                require(
                        !work.isRunning() || wasReset || host.time.isAsleep() || !session.isTrusted(),
                        name + " was released while its client trusts it");
            }
        }
    }

    /** Records whether this client could reach a working server at this moment, and checks its releases. */
    void observe(boolean isServed) {
        long now = scheduler.nowMicros();
        wasPaused |= host.time.isFrozen();
        servedSinceMicros = isServed && host.isHealthy() && !host.isStranded() ? servedSinceMicros : now;
        for (Work work : works) {
            if (world.hasOnlyStops
                    && !isSettled(work)
                    && now - Math.max(work.endMicros, servedSinceMicros) > ClientSimulation.DELIVERY_MICROS) {
                world.fail(work.name + " stays taken after its release");
            }
        }
    }

    boolean isWorkingOn(String name) {
        return !wasPaused && !wasReset && works.stream().anyMatch(work -> work.isRunning() && work.name.equals(name));
    }

    boolean isOver() {
        return wanted.isEmpty() && works.stream().noneMatch(Work::isRunning);
    }

    private static boolean isSettled(Work work) {
        return work.isFree || work.name.equals(SHARED);
    }

    private void end(Work work, SimulatedApplication.Outcome outcome) {
        if (work.isRunning()) {
            work.endMicros = scheduler.nowMicros();
            world.outcomes.add(outcome);
            session.release(work.name);
            closeIfIdle();
        }
    }

    private void closeIfIdle() {
        if (isOver()) {
            session.close();
        }
    }

    private void require(boolean condition, String violation) {
        if (!condition) {
            world.fail(violation);
        }
    }

    @Override
    public String toString() {
        return "the process with " + works.stream().map(work -> work.name).toList() + " that wants " + wanted;
    }
}
