package io.flomd.client;

import io.flomd.client.failover.Call;
import io.flomd.client.transport.Times;
import io.flomd.cron.Timetable;
import java.time.Duration;
import java.time.ZoneId;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Operations for a framework that runs jobs in the client's process, and therefore knows when they end.
 *
 * <p><b>Internal:</b> public only for the {@code flom} command and the Spring Boot starter.
 */
public final class JobLocks {
    private JobLocks() {}

    /**
     * Like {@link FlomClient#acquire}, but a request of any size may have a hold time, a keep time or a group. The
     * client itself ends the hold time of a large request, so the locks must not {@linkplain FlomClient#leave outlive}
     * it.
     *
     * @param wait null if the client's settings say how long to wait for a server
     */
    public static HeldLock acquire(FlomClient client, LockRequest request, @Nullable ServerWait wait)
            throws InterruptedException {
        FlomClient.requireNoInterrupt(request);
        Call call = Call.begin(client.settings(), true);
        return client.router.acquireForJob(request, wait == null ? call : call.waiting(wait.rule));
    }

    /**
     * Like {@link LockRequest#holdFor}, but the server adds no margin. This is for a caller that has added its own, or
     * whose interface promises that the lock is free after exactly this time.
     */
    public static LockRequest holdExactly(LockRequest request, Duration time) {
        return request.holdFor(time, true);
    }

    /** Like {@link ClientSettings.Builder#lease}, but scheduled jobs keep their own default. */
    public static void setDefaultLease(ClientSettings.Builder settings, Duration time) {
        settings.defaultLease(time);
    }

    /**
     * Like {@link FlomClient#close}, but releases the locks only when their jobs have ended. The loss listeners run at
     * once. If the process exits first, the server treats that as a crash.
     *
     * @param stay for how long from now the releases wait for a server that has promised to return
     * @return a future that completes when the client is closed
     */
    public static CompletableFuture<Void> closeAfter(FlomClient client, CompletableFuture<?> endOfJobs, Duration stay) {
        long leaveByNanos = System.nanoTime() + Times.nanos(stay);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        client.close(release -> {
            CompletableFuture<Void> _ = endOfJobs.thenRun(() -> {
                try {
                    client.stayForPromise(leaveByNanos);
                    release.run();
                } finally {
                    closed.complete(null);
                }
            });
        });
        return closed;
    }

    /**
     * Makes {@link FlomClient#close} wait until a restarting server has stored the releases, or its promise ends. The
     * locks would otherwise block other clients for the grace time. Once the outcome of a scheduled job is stored, the
     * client also waits without a promise, for as long as its lease lasts.
     */
    public static void stayForServer(FlomClient client) {
        client.stayForPromise(Times.NEVER);
    }

    /** Declares that the jobs are processes of their own, which need their stop time even if this one is killed. */
    public static ClientSettings.Builder forChildProcesses(ClientSettings.Builder settings) {
        return settings.workOutlivesProcess();
    }

    /** Like {@link ClientSettings.Builder#maxOutageWaiters}, but the calls of other threads always wait. */
    public static void limitOutageWaiters(
            ClientSettings.Builder settings, int number, BooleanSupplier appliesToCurrentThread) {
        settings.maxOutageWaiters(number, appliesToCurrentThread);
    }

    /** Ends every wait for a restarting server within a few seconds. Call it only when all jobs have ended. */
    public static void stopStaying(FlomClient client) {
        client.stopStaying();
    }

    /**
     * Makes every call that waits for a server fail once the outage is 10 seconds old, unless the client holds a lock.
     * A scheduled job without a stated wait leaves its queue. Other requests that a server has queued, releases and the
     * reports of scheduled jobs continue.
     */
    public static void beginShutdown(FlomClient client) {
        client.beginShutdown();
    }

    /**
     * Returns the periods between the times of Spring's scheduler.
     *
     * @param next returns the first second since the epoch after a given one at which the expression fires in this
     *     zone, or {@link Long#MAX_VALUE}
     * @throws IllegalArgumentException if the expression can fire twice in a minute, or never does
     */
    public static OncePer oncePerSpringTime(String expression, ZoneId zone, LongUnaryOperator next) {
        return OncePer.of(Timetable.ofSpring(expression, next)).inZone(zone);
    }
}
