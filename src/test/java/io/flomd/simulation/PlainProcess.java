package io.flomd.simulation;

import io.flomd.client.ClientSettings;
import io.flomd.client.JobLocks;
import io.flomd.client.LockLoss;
import io.flomd.client.ServerAddress;
import io.flomd.client.connection.PlayedConnectionSession;
import io.flomd.client.failover.PlayedHost;
import io.flomd.simulation.SimulatedApplication.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;

/**
 * A process without a lease that works under one or two locks on one connection, and judges the real client by the rows
 * of guarantees.md. Its work ignores the loss of a lock for up to its time to stop.
 */
final class PlainProcess implements PlayedConnectionSession.Caller {
    private static final long SECOND = 1_000_000;

    private static final long RESET_NOTICE_MICROS = 3 * SECOND;
    private static final String SHARED = "/plain";

    final ClientHost host;
    final PlayedConnectionSession session;

    private final Scheduler scheduler;
    private final Random random;
    private final ClientSimulation world;
    private final Queue<String> wanted = new ArrayDeque<>();
    private final List<Work> works = new ArrayList<>();

    private final List<Eviction> evictions = new ArrayList<>();
    private final Duration stopTime;

    private boolean hasEnded;
    /** Work that was paused cannot stop in time, so only what it believes is judged. */
    private boolean wasPaused;

    private long servedSinceMicros;

    private static final class Work {
        final String name;
        final Hold hold;
        long endMicros = Long.MAX_VALUE;

        Work(Hold hold) {
            this.name = hold.name;
            this.hold = hold;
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
        this.stopTime = Hold.someStopTime(random);
        // The time to stop of the command also applies after the end of its process.
        boolean isCommand = random.nextBoolean();
        ClientSettings.Builder settings = ClientSettings.builder(new ServerAddress.Tcp("simulated", 1))
                .stopTime(stopTime)
                .peerId(null)
                .program(null);
        this.session = new PlayedConnectionSession(
                (isCommand ? JobLocks.forChildProcesses(settings) : settings).build(), host, this);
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
    public void onGranted(long token) {
        Work work = new Work(new Hold(wanted.remove(), token, host, stopTime, evictions, false));
        require(!isProtected(work) || !world.isWorkingOn(work.name), work.name + " overlaps with another job");
        works.add(work);
        world.onGranted(work.hold);
        host.time.after(
                random.nextLong((random.nextInt(4) == 0 ? 2 : 150) * SECOND),
                () -> end(work, Outcome.FINISHED_WITHOUT_LEASE));
        if (!wanted.isEmpty()) {
            session.acquire(wanted.element());
        }
    }

    @Override
    public void onFailed() {
        wanted.clear();
        closeIfIdle();
    }

    @Override
    public void onResumed() {
        world.outcomes.add(Outcome.RESUMED);
        // A promise has overtaken the end of the former connection.
        evictions.removeIf(eviction -> !eviction.isRevocation);
    }

    @Override
    public void onEnded(LockLoss loss, long nanosToStop) {
        hasEnded = true;
        for (Work work : works) {
            if (work.isRunning()) {
                require(!world.isOrdinaryDay, work.name + " has noticed a restart: " + loss);
                require(
                        host.mayLoseConnections || work.hold.isRevoked(),
                        work.name + " was lost after harmless faults: " + loss);
                require(
                        work.hold.isRevoked() || nanosToStop <= 29_000 * SECOND,
                        work.name + " may go on for " + nanosToStop + " ns");
                host.after(
                        work.hold.onLost(scheduler.nowMicros(), nanosToStop, random),
                        () -> end(work, outcomeOfLoss(work)));
            }
        }
    }

    private Outcome outcomeOfLoss(Work work) {
        if (!isProtected(work)) {
            return Outcome.UNPROTECTED;
        } else if (work.hold.isRevoked()) {
            return Outcome.REVOKED_WITHOUT_LEASE;
        }
        return evictions.isEmpty() ? Outcome.LOST_WITHOUT_LEASE : Outcome.CLOSED_BY_PROXY;
    }

    /**
     * Called when something between the client and its server has closed this socket.
     *
     * @param delayMicros how long the server may need to notice that
     */
    void onClosed(PlayedHost.Socket socket, long delayMicros) {
        if (!session.uses(socket)) {
            return;
        }
        if (!hasEnded && !session.isSuspended()) {
            evictions.add(world.evict(false, host, delayMicros));
        }
        long resetMicros = scheduler.nowMicros();
        scheduler.after(
                RESET_NOTICE_MICROS,
                () -> require(
                        hasEnded || servedSinceMicros > resetMicros || !session.uses(socket) || session.isSuspended(),
                        this + " has not noticed the end of its connection"));
    }

    /** Checks that nothing here relies on a lock that the table has released. */
    void onFreed(Hold hold) {
        for (Work work : works) {
            if (work.hold == hold && work.isRunning()) {
                require(!isProtected(work), work.name + " was released while its job works");
                require(
                        hold.hasMissedLoss() || wasPausedWhileEvicted() || host.time.isAsleep() || !session.isTrusted(),
                        work.name + " was released while its client trusts it");
            }
        }
    }

    /** A paused process reads the news of an eviction only when it resumes. */
    private boolean wasPausedWhileEvicted() {
        return wasPaused && !evictions.isEmpty();
    }

    /** Whether the guarantees rule out that another job overlaps with this work. */
    private boolean isProtected(Work work) {
        return !wasPaused && !work.hold.hasMissedLoss();
    }

    /** Records whether this client could reach a working server at this moment, and checks its releases. */
    void observe(boolean isServed) {
        long now = scheduler.nowMicros();
        wasPaused |= host.time.isFrozen();
        servedSinceMicros = isServed && host.isHealthy() && !host.isStranded() ? servedSinceMicros : now;
        for (Work work : works) {
            if (world.hasOnlyStops
                    && !work.hold.isFree()
                    && now - Math.max(work.endMicros, servedSinceMicros) > ClientSimulation.DELIVERY_MICROS) {
                world.requireFree(work.hold, "after its release");
            }
        }
    }

    boolean isWorkingOn(String name) {
        return works.stream().anyMatch(work -> work.isRunning() && work.name.equals(name) && isProtected(work));
    }

    boolean isOver() {
        return wanted.isEmpty() && works.stream().noneMatch(Work::isRunning);
    }

    private void end(Work work, Outcome outcome) {
        if (work.isRunning()) {
            work.endMicros = scheduler.nowMicros();
            work.hold.onWorkEnded(work.endMicros);
            world.outcomes.add(outcome);
            session.release(work.name);
            closeIfIdle();
        }
    }

    private void closeIfIdle() {
        if (isOver()) {
            // The locks of a revoked connection pass on together.
            works.forEach(work -> work.hold.onReleased(scheduler.nowMicros()));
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
