package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLoss;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.client.LockRequest;
import io.flomd.wire.ReturnCode;
import io.micrometer.observation.Observation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Acquires locks, and observes how long the application waits for them and holds them. Thread-safe. */
final class ObservedClient {
    private static final Logger LOG = LoggerFactory.getLogger(ObservedClient.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    /** Failures that may end when a server is available again. */
    private static final Set<ReturnCode> OUTAGES = EnumSet.of(
            ReturnCode.NETWORK_TIMEOUT,
            ReturnCode.CONNECTION_CLOSED,
            ReturnCode.CONNECTION_REFUSED,
            ReturnCode.CONNECT_ERROR,
            ReturnCode.GETADDRINFO_ERROR,
            ReturnCode.RECV_ERROR,
            ReturnCode.SEND_ERROR,
            ReturnCode.SOCKET_ERROR);

    /** The last loss that was logged. All locks of a lost lease share one loss. */
    private static final AtomicReference<@Nullable LockLoss> LOGGED = new AtomicReference<>();

    final FlomClient client;
    private final LockObservations observations;
    private final @Nullable RunningJobs jobs;
    private volatile boolean isOutage;

    ObservedClient(FlomClient client) {
        this(client, LockObservations.NONE, null);
    }

    /** @param jobs null if the locks do not delay the shutdown */
    ObservedClient(FlomClient client, LockObservations observations, @Nullable RunningJobs jobs) {
        this.client = client;
        this.observations = observations;
        this.jobs = jobs;
    }

    ObservedLock acquire(LockRequest request) throws InterruptedException {
        return acquire(request, true);
    }

    private ObservedLock acquire(LockRequest request, boolean interruptible) throws InterruptedException {
        if (jobs == null) {
            return acquireObserved(request, interruptible);
        }
        RunningJobs.Job job = jobs.begin();
        ObservedLock lock = null;
        boolean hasStarted = false;
        try {
            lock = acquireObserved(request, interruptible);
            jobs.onGranted(job, lock);
            hasStarted = true;
            return lock;
        } finally {
            if (!hasStarted) {
                jobs.end(job);
                if (lock != null) {
                    lock.releaseQuietly();
                }
            }
        }
    }

    private ObservedLock acquireObserved(LockRequest request, boolean interruptible) throws InterruptedException {
        Observation wait = observations.begin("wait", request);
        String outcome = "failed";
        try {
            HeldLock held = interruptible ? client.acquire(request) : client.acquireUninterruptibly(request);
            held.onLost(loss -> logLoss(request, loss));
            ObservedLock lock = new ObservedLock(client, held, observations.begin("hold", request));
            outcome = "acquired";
            isOutage = false;
            return lock;
        } catch (LockNotAcquiredException e) {
            outcome = e.reason().name().toLowerCase(Locale.ROOT);
            throw e;
        } catch (FlomException e) {
            noteFailure(e);
            throw e;
        } catch (InterruptedException e) {
            outcome = "interrupted";
            throw e;
        } finally {
            LockObservations.end(wait, outcome);
        }
    }

    /**
     * Removes the stack traces of all but the first exception of an outage, because schedulers log one for each job.
     */
    private void noteFailure(FlomException failure) {
        boolean wasOutage = isOutage;
        isOutage = OUTAGES.contains(failure.code());
        if (wasOutage && isOutage) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                cause.setStackTrace(new StackTraceElement[0]);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // equal details may describe different losses
    private static void logLoss(LockRequest request, LockLoss loss) {
        if (LOGGED.getAndSet(loss) != loss) {
            LOG.warn(
                    "The lock on resource '{}' is lost, and another client may get it: {}",
                    request.resource(),
                    loss.detail());
        }
    }

    Optional<ObservedLock> tryAcquire(LockRequest request) throws InterruptedException {
        return tryAcquire(request, true);
    }

    private Optional<ObservedLock> tryAcquire(LockRequest request, boolean interruptible) throws InterruptedException {
        try {
            return Optional.of(acquire(request, interruptible));
        } catch (LockNotAcquiredException e) {
            requireBusy(e);
            return Optional.empty();
        }
    }

    /** Logs the refusal if it means that the lock is busy, and otherwise throws it. */
    static void requireBusy(LockNotAcquiredException refusal) {
        Reason reason = refusal.reason();
        if (reason != Reason.BUSY && reason != Reason.TIMEOUT && reason != Reason.CANNOT_WAIT) {
            throw refusal;
        }
        LOG.debug("Not acquired: {}", refusal.getMessage());
    }

    Optional<ObservedLock> tryAcquireUninterruptibly(LockRequest request) {
        try {
            return tryAcquire(request, false);
        } catch (InterruptedException e) {
            throw new IllegalStateException("the wait cannot be interrupted", e);
        }
    }

    /** Acquires a lock without a time limit, even while there is no server. */
    ObservedLock acquirePatiently(LockRequest request) throws InterruptedException {
        return acquirePatiently(request, true);
    }

    /** Like {@link #acquirePatiently}, but an interrupt does not end the wait. */
    ObservedLock acquirePatientlyUninterruptibly(LockRequest request) {
        try {
            return acquirePatiently(request, false);
        } catch (InterruptedException e) {
            throw new IllegalStateException("the wait cannot be interrupted", e);
        }
    }

    private ObservedLock acquirePatiently(LockRequest request, boolean interruptible) throws InterruptedException {
        boolean wasInterrupted = false;
        try {
            for (boolean isFirst = true; true; isFirst = false) {
                try {
                    return acquire(request, interruptible);
                } catch (FlomException e) {
                    if (!OUTAGES.contains(e.code())) {
                        throw e;
                    } else if (isFirst) {
                        LOG.warn(
                                "The lock on resource '{}' waits for a server: {}", request.resource(), e.getMessage());
                    }
                    // Clears the interrupt, because an interrupted thread would not pause.
                    wasInterrupted |= !interruptible && Thread.interrupted();
                    LockSupport.parkNanos(this, RETRY_PAUSE.toNanos());
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
