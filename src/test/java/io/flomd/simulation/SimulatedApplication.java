package io.flomd.simulation;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.LockLoss;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.lease.PlayedSession;
import io.flomd.engine.LeaseSecret;
import io.flomd.table.model.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * An application that runs jobs through the real Java client, and judges what the client tells it. A job ignores the
 * loss of its lock for up to its time to stop.
 */
final class SimulatedApplication {
    private static final long SECOND = 1_000_000;
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(60);

    /** A renewal is due after at most 11 of the 24 trusted seconds. */
    private static final long RENEWAL_PERIOD_MICROS = 13 * SECOND;

    final ClientHost host;
    final PlayedSession session;
    /** The jobs that wait for their locks or work. */
    final List<Job> jobs = new ArrayList<>();

    private final Scheduler scheduler;
    private final Random random;
    private final ClientSimulation world;

    /** The leases that were given up and still exist, with the moments by which their jobs have stopped. */
    private final Map<SessionId, Long> lostLeases = new LinkedHashMap<>();

    private final Map<String, List<Eviction>> evictionsByLease = new HashMap<>();
    /** The jobs that have ended, but whose locks wait for the other jobs of a revoked lease. */
    private final List<Job> stopped = new ArrayList<>();

    private final Duration stopTime;

    private long servedSinceMicros;
    /** When the latest undisturbed period began that was long enough for a renewal. */
    private long chanceMicros = Long.MIN_VALUE;

    private long pausedMicros = -1;

    enum Outcome {
        FINISHED,
        LOST,
        BUSY,
        NO_SERVER,
        FINISHED_WITHOUT_LEASE,
        LOST_WITHOUT_LEASE,
        REVOKED,
        REVOKED_WITHOUT_LEASE,
        CLOSED_BY_PROXY,
        UNPROTECTED,
        RESUMED
    }

    SimulatedApplication(Scheduler scheduler, Random random, ClientSimulation world, boolean isDirect) {
        this.scheduler = scheduler;
        this.random = random;
        this.world = world;
        this.host = new ClientHost(scheduler, random, world, isDirect);
        this.stopTime = Hold.someStopTime(random);
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("simulated", 1))
                .lease(TTL)
                .stopTime(stopTime)
                .reconnectTimeout(RECONNECT_TIMEOUT)
                .peerId(null)
                .program(null)
                .build();
        this.session = new PlayedSession(settings, host, random);
    }

    void startJob() {
        LockRequest request = LockRequest.of("/" + random.nextInt(3));
        request = switch (random.nextInt(4)) {
            case 0 -> request.notWaiting();
            case 1 -> request.waitingAtMost(Duration.ofMillis(1 + random.nextInt(40_000)));
            default -> request;
        };
        request = random.nextInt(5) == 0 ? request.keepFor(Duration.ofSeconds(3)) : request;
        Job job = new Job(request);
        jobs.add(job);
        session.acquire(request, job);
    }

    /** Records whether this client could reach a working server at this moment. */
    void observe(boolean isServed) {
        long now = scheduler.nowMicros();
        pausedMicros = host.time.isFrozen() ? now : pausedMicros;
        if (!isServed || !host.isHealthy()) {
            servedSinceMicros = now;
        } else if (now - servedSinceMicros >= world.renewalMicros()) {
            chanceMicros = now - world.renewalMicros();
        }
        lostLeases.forEach((lease, stoppedMicros) -> require(
                !world.hasOnlyStops
                        || now - Math.max(stoppedMicros, servedSinceMicros) < ClientSimulation.DELIVERY_MICROS,
                lease + " stays taken after its release"));
    }

    /** Checks that nothing here relies on a lock that the table has released. */
    void onSessionEnded(SessionId ended) {
        lostLeases.remove(ended);
        for (Job job : jobs) {
            if (job.secret != null
                    && !job.hold.isRevoked()
                    && LeaseSecret.keyOf(job.secret).session().equals(ended)) {
                require(!job.isWorking(), job + " still works under a lease that has ended");
                require(host.time.isAsleep() || !session.trusts(job.secret), job + " trusts a lease that has ended");
            }
        }
    }

    /** Checks that the table has kept a revoked lock until its job has stopped. */
    void onFreed(Hold hold) {
        for (Job job : jobs) {
            if (job.hold == hold && hold.isRevoked()) {
                require(!job.isWorking(), hold.name + " was released while its job stops");
            }
        }
    }

    private void require(boolean condition, String violation) {
        if (!condition) {
            world.fail(violation);
        }
    }

    final class Job implements PlayedSession.Caller {
        final LockRequest request;
        private final long startMicros = scheduler.nowMicros();
        private final long startNanos = host.nanos();
        private @Nullable String secret;
        private @Nullable Hold hold;
        private Runnable release = () -> {};

        Job(LockRequest request) {
            this.request = request;
        }

        /** A job that was paused, or cut off from the news of a revocation, cannot stop in time. */
        boolean isWorking() {
            return hold != null && !wasPaused() && !hold.hasMissedLoss();
        }

        private boolean wasPaused() {
            return pausedMicros >= startMicros;
        }

        @Override
        public void onGranted(String lease, long token, Runnable release) {
            String name = request.resource().text();
            List<Eviction> evictions = evictionsByLease.computeIfAbsent(lease, none -> new ArrayList<>());
            Hold granted = new Hold(name, token, host, stopTime, evictions, true);
            require(
                    wasPaused() || granted.hasMissedLoss() || !world.isWorkingOn(request),
                    this + " overlaps with another job");
            secret = lease;
            hold = granted;
            world.onGranted(granted);
            this.release = release;
            host.time.after(
                    random.nextInt(random.nextBoolean() ? 120_000_000 : 2_000_000), () -> end(Outcome.FINISHED));
        }

        @Override
        public void onFailed(RuntimeException why) {
            require(why instanceof FlomException, this + " has failed with " + why);
            long millis = (host.nanos() - startNanos + 1_000) / 1_000_000;
            long limit =
                    request.waitsForever() ? Long.MAX_VALUE : request.mayWait() ? request.waitLimitMillis() : 5_000;
            // A keep time that may have started is neither repeated nor withdrawn.
            boolean isAccepting = String.valueOf(why.getMessage()).contains("before its keep time was confirmed");
            require(
                    wasPaused() || isAccepting || millis <= Math.max(limit, 250) + 10.0,
                    this + " has ended late: " + why);
            require(
                    !request.mayWait()
                            || isAccepting
                            || wasPaused()
                            || millis >= Math.min(limit, RECONNECT_TIMEOUT.toMillis()),
                    this + " has given up after " + millis + " ms: " + why);
            end(
                    why instanceof LockNotAcquiredException refusal && refusal.isConflict()
                            ? Outcome.BUSY
                            : Outcome.NO_SERVER);
        }

        @Override
        public void onLost(LockLoss loss, long nanosToStop) {
            require(!world.isOrdinaryDay, this + " has noticed a restart: " + loss);
            require(
                    wasPaused() || hold.isRevoked() || chanceMicros < scheduler.nowMicros() - RENEWAL_PERIOD_MICROS,
                    this + " has lost a lock that it could have renewed: " + loss);
            long now = scheduler.nowMicros();
            if (loss.kind() == LockLoss.Kind.CONNECTION_BROKEN) {
                long stoppedMicros = now + Math.min(nanosToStop, stopTime.toNanos()) / 1_000;
                lostLeases.put(LeaseSecret.keyOf(secret).session(), stoppedMicros);
            }
            host.after(
                    hold.onLost(now, nanosToStop, random),
                    () -> end(hold.isRevoked() && isWorking() ? Outcome.REVOKED : Outcome.LOST));
            if (random.nextInt(4) == 0) {
                // The network returns just too late, and another job begins while this one is still stopping.
                host.after(0, () -> {
                    observe(false);
                    host.heal();
                    startJob();
                });
            }
        }

        private void end(Outcome outcome) {
            if (jobs.remove(this)) {
                world.outcomes.add(outcome);
                if (hold != null) {
                    recordRelease();
                }
                release.run();
            }
        }

        /** The locks of a revoked lease pass on together, when its last job has stopped. */
        private void recordRelease() {
            hold.onWorkEnded(scheduler.nowMicros());
            stopped.add(this);
            if (hold.ofSession.isEmpty() || jobs.stream().noneMatch(other -> secret.equals(other.secret))) {
                List<Job> released = stopped.stream()
                        .filter(job -> secret.equals(job.secret))
                        .toList();
                released.forEach(job -> job.hold.onReleased(scheduler.nowMicros() + job.request.keepMillis() * 1_000));
                stopped.removeAll(released);
            }
        }

        @Override
        public String toString() {
            return "the job on " + request.resource() + " from " + startMicros / 1_000 + " ms";
        }
    }
}
