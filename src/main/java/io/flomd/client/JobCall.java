package io.flomd.client;

import static io.flomd.client.JobSender.verdictOf;

import io.flomd.client.connection.Losses;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.Refusals;
import io.flomd.client.failover.WaitRule;
import io.flomd.client.lease.LeaseDriver;
import io.flomd.client.transport.Times;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobMessage.Step;
import io.flomd.resource.JobPeriod;
import io.flomd.resource.JobSchedule;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.LockMode;
import io.flomd.text.EscapedText;
import io.flomd.text.TimeWithUnit;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a scheduled job. It asks whether the run is due, acquires an ordinary lock, begins an attempt, and
 * reports the outcome before the lock is released. A caller that waits in the lock's queue learns the outcome when its
 * turn comes. The server makes all decisions. Not thread-safe.
 *
 * <p><b>Internal:</b> public only for the {@code flom} command and the Spring Boot starter.
 */
public final class JobCall {
    /** The exit status that is recorded for work that has thrown an exception. */
    public static final int THROWN = 1;

    /** The exit status that is recorded for work that has outlasted its hold time. */
    public static final int HOLD_EXPIRED = 95;

    /** The lease of a job whose caller states none. It outlasts a crash and prompt restart of the server. */
    public static final Duration DEFAULT_LEASE = Duration.ofMinutes(2);

    /** How long a due run of a framework waits for a busy lock if the application states no time. */
    public static final Duration DEFAULT_WAIT = Duration.ofMinutes(1);

    /** How often a caller that waits between attempts renews its host's place, and looks for a success. */
    private static final long RETRY_CHECK_MILLIS = 10_000;

    /** How long the report of an earlier run may take after the last sign of an outage. */
    private static final long LATE_REPORT_MILLIS = 10_000;

    private static final long LATE_REPORT_CHECK_MILLIS = 500;
    private static final long FIRST_ATTEMPT_CHECK_MILLIS = 100;
    private static final long LAST_ATTEMPT_CHECK_MILLIS = 1_000;

    /** The time during which a thread's requests belong to the lease of its job. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private final FlomClient client;
    private final LeaseDriver lease;
    private final JobSender sender;
    private final LockRequest request;
    private final Consumer<FlomException> onOutage;
    private final JobCaller caller;
    private final Supplier<JobMessage> newCaller;
    private final JobWait wait;
    /** Null for the {@code flom} command, whose output cron would mail although the job then runs. */
    private final @Nullable SilentHolder silentHolder;

    private final Set<String> warnings = new LinkedHashSet<>();

    /** Identifies the run and the caller. The server allows each caller one attempt. */
    private JobMessage first;

    /** The server's latest description of the run. */
    private String state = "";

    /** What the questions add to {@link #first}. */
    private final JobMessage.Details details;

    /** Until this time of the call, an earlier run may only seem to be going, because its report is late. */
    private long lateReportUntilMillis;

    private final boolean needsOutcome;

    private boolean hasDefaultWait;
    private boolean hasStartedOver;
    private JobVerdict verdict = JobVerdict.DUE;
    private long retryInMillis;
    private @Nullable String holder;

    /**
     * Begins a call, which fixes its period.
     *
     * @param onOutage is called after each failed attempt to reach a server
     * @throws IllegalArgumentException if the client has no lease, or the request is not {@linkplain #requireSuitable
     *     suitable}
     */
    public JobCall(FlomClient client, LockRequest request, OncePer once, Consumer<FlomException> onOutage) {
        this(client, request, once, onOutage, JobCaller.LIBRARY);
    }

    /** Begins a call of the {@code flom} command. */
    public JobCall(
            FlomClient client,
            LockRequest request,
            OncePer schedule,
            Consumer<FlomException> onOutage,
            JobCaller caller) {
        OncePer once = caller.zone() == null ? schedule : schedule.withOffsets(caller.zone());
        requireSuitable(request);
        if (client.settings().lease() == null) {
            throw new IllegalArgumentException(
                    "a job that runs " + once + " requires a client with a lease (ClientSettings.Builder.lease)");
        }
        long nowMillis = client.wallMillis.getAsLong();
        this.client = client;
        this.lease = leaseOf(client, request, once);
        this.sender = new JobSender(client, lease);
        this.request = request;
        this.onOutage = onOutage.andThen(outage -> noteOutage());
        this.newCaller =
                () -> once.firstMessage(request.resource(), UUID.randomUUID().getLeastSignificantBits(), nowMillis);
        this.first = newCaller.get();
        this.caller = caller;
        this.needsOutcome = once.needsOutcome();
        this.details = once.details(caller.program(), nowMillis);
        this.wait = new JobWait(
                caller.isLibrary() ? once.libraryWaitMillis(nowMillis) : once.waitMillis(nowMillis), request);
        this.silentHolder = caller.isLibrary() ? new SilentHolder(subject()) : null;
        addWarning(once.advice(nowMillis));
    }

    /** A thread that already holds the job's name may reuse that lock, and only its lease can begin an attempt. */
    private static LeaseDriver leaseOf(FlomClient client, LockRequest request, OncePer once) {
        for (ThreadHold hold : ThreadHold.recordOf(client).overlapping(request.resource())) {
            LeaseDriver ofHold = hold.covers(request) ? hold.held().lease() : null;
            if (ofHold != null) {
                return ofHold;
            }
        }
        return client.leases.ofJob(once);
    }

    /** Gives the locks that the current thread takes the job's lease, until the result is closed. */
    public Scope enter() {
        return client.leases.use(lease);
    }

    /**
     * Declares that the request's wait is a framework's default. The call then skips a run that is under way, or that
     * begins during its wait. If it {@linkplain OncePer#needsOutcome needs the outcome}, it waits for that instead,
     * until its period ends.
     */
    public void useDefaultWait() {
        hasDefaultWait = true;
    }

    /** Throws an {@link IllegalArgumentException} if the request cannot guard a scheduled job. */
    public static void requireSuitable(LockRequest request) {
        if (!request.resource().type().hasModes() || request.mode() != LockMode.EX || !request.mayCreate()) {
            throw new IllegalArgumentException(
                    "resource '" + request.resource()
                            + "': a job that runs once needs an exclusive lock on a plain name that it may create, such as /nightly");
        } else if (request.keepMillis() > 0 || request.group() != null) {
            throw new IllegalArgumentException(
                    "resource '" + request.resource()
                            + "': a job that runs once cannot have a keep time or a group, because other callers wait for its outcome");
        }
    }

    /** Implements {@link FlomClient#runOnce}. */
    <E extends Exception> boolean run(ScheduledWork<E> work) throws E, InterruptedException {
        Scope scope = enter();
        try (scope;
                HeldLock lock = acquire()) {
            if (lock == null) {
                return false;
            }
            try {
                work.run(lock);
            } catch (Throwable failure) {
                endAfter(failure, isHoldExpired(lock.loss()) ? HOLD_EXPIRED : THROWN);
                throw failure;
            }
            // Work that has lost its lock may have returned early, so it is no success.
            if (lock.loss() != null) {
                if (isHoldExpired(lock.loss())) {
                    end(HOLD_EXPIRED);
                }
                return true;
            } else if (Thread.interrupted()) {
                InterruptedException interrupted = new InterruptedException(describeInterruption());
                endAfter(interrupted, THROWN);
                throw interrupted;
            }
            end(0);
            return true;
        }
    }

    /** Whether work that has ended after this loss has failed. The server records any other loss itself. */
    public static boolean isHoldExpired(@Nullable LockLoss loss) {
        return loss != null && Losses.isEndOfHoldTime(loss);
    }

    /** Acquires the lock and begins an attempt. Returns null if the run has succeeded elsewhere or is paused. */
    public @Nullable HeldLock acquire() throws InterruptedException {
        JobLock.Plain lock = new JobLock.Plain(client);
        return begin(lock) ? lock.held() : null;
    }

    /**
     * Acquires the lock and begins an attempt. Returns false, without the lock, if the call must be skipped.
     *
     * @throws JobFailedException if this caller cannot make the run succeed
     */
    public boolean begin(JobLock lock) throws InterruptedException {
        Scope scope = enter();
        try (scope) {
            while (!attempt(lock)) {
                if (verdict == JobVerdict.FAILED) {
                    awaitRetry();
                } else if (verdict == JobVerdict.SUCCEEDED && !warnings.isEmpty()) {
                    // The success may not have done this caller's work.
                    throw new JobFailedException(String.join("; ", warnings));
                } else if (isSettled(verdict)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Waits without the locks, because other jobs may need them and a hold time would run out. */
    private void awaitRetry() throws InterruptedException {
        caller.onRetryWait().accept(describeRetry());
        while (announceWait() == JobVerdict.FAILED) {
            client.calls.pause(Math.min(retryInMillis, RETRY_CHECK_MILLIS));
            serverWait().connect(client);
        }
    }

    /** Returns false if the run is {@linkplain #isSettled settled}, or if the lock must be acquired again. */
    private boolean attempt(JobLock lock) throws InterruptedException {
        if (!isDue() || !take(lock)) {
            return false;
        }
        boolean hasBegun = false;
        try {
            hasBegun = beginUnder(lock);
        } finally {
            if (!hasBegun) {
                releaseUnused(lock);
            }
        }
        return hasBegun;
    }

    private boolean beginUnder(JobLock lock) throws InterruptedException {
        // Giving up at the end of the period could leave an attempt behind whose confirmation was merely lost.
        if (ask(Step.BEGIN, Long.MAX_VALUE) == JobVerdict.STARTED) {
            try {
                lock.requireHeld();
                return true;
            } catch (LockLostException lost) {
                cancel();
                if (!startOver()) {
                    throw lost;
                }
            }
        } else if (!isSettled(verdict) && !startOver()) {
            throw whyNotBegun();
        }
        return false;
    }

    /**
     * Lets a call that has lost its lock before any work continue as a new caller. Returns false if its time is up, or
     * after a second loss, whose cause may be permanent.
     */
    private boolean startOver() {
        if (hasStartedOver || wait.isOver()) {
            return false;
        }
        hasStartedOver = true;
        first = newCaller.get();
        return true;
    }

    private static void releaseUnused(JobLock lock) {
        try {
            lock.release();
        } catch (LockLostException harmless) {
            // Nothing has run under the lock.
        }
    }

    /** Returns false if the caller must ask again whether the run is due. */
    private boolean take(JobLock lock) throws InterruptedException {
        try {
            lock.acquire(request.notWaiting(), serverWait());
            return true;
        } catch (LockNotAcquiredException busy) {
            if (busy.reason() == LockNotAcquiredException.Reason.BUSY && request.mayWait()) {
                if (isSettled(announceWait())) {
                    return false;
                } else if (!wait.isOver()) {
                    return queueFor(lock);
                }
            }
            requireSettled(busy);
            return false;
        }
    }

    private boolean queueFor(JobLock lock) throws InterruptedException {
        RunWatch watch = new RunWatch();
        try {
            lock.acquire(
                    wait.isLimited() ? request.waitingAtMost(Duration.ofMillis(wait.forLockMillis())) : request,
                    waitInQueue(watch));
            if (hasDefaultWait && client.isShuttingDown) {
                releaseUnused(lock);
                throw cancelledByShutdown();
            }
            return true;
        } catch (FlomException refusal) {
            if (wait.isOver() && !wait.isPeriodOver() && client.calls.failover.outage() != null) {
                noteOutage();
            } else if (!watch.hasLeft) {
                requireSettled(refusal);
            }
            return false;
        }
    }

    private ServerWait waitInQueue(RunWatch watch) {
        if (hasDefaultWait) {
            return new ServerWait(serverWait().rule.watchedBy(watch));
        } else if (silentHolder == null) {
            return serverWait();
        }
        return new ServerWait(serverWait()
                .rule
                .watchedBy(silentHolder.watch(() -> sender.askThroughLease(message(Step.CHECK, 0)))));
    }

    private void noteSilence(FlomMessage.@Nullable LockAnswer answer) {
        if (silentHolder != null) {
            silentHolder.onAnswer(answer, System.nanoTime());
        }
    }

    /** A job that began now would be cut off, and its failure would use up the period. */
    private CancellationException cancelledByShutdown() {
        return new CancellationException(
                subject() + "the application is shutting down, so the call has left the queue; " + state);
    }

    /** Throws the refusal, unless the run was settled meanwhile, or the call goes on waiting for an outcome. */
    private void requireSettled(FlomException refusal) throws InterruptedException {
        boolean wasRunning = verdict == JobVerdict.RUNNING;
        if (!(refusal instanceof LockNotAcquiredException busy && busy.isConflict())) {
            throw refusal;
        } else if (!isDue()) {
            return;
        } else if (busy instanceof DeadlockException) {
            throw busy;
        } else if (hasDefaultWait
                && (wasRunning || verdict == JobVerdict.RUNNING)
                && wait.isOver()
                && !wait.isPeriodOver()) {
            wait.beginAnew();
        } else {
            throw busy.adding(
                    "; " + state + (hasDefaultWait && !wait.isPeriodOver() ? "; set waitFor to wait longer" : ""));
        }
    }

    /** Takes this host's place among the waiters. An application's workers need none, because they cannot pile up. */
    private JobVerdict announceWait() throws InterruptedException {
        JobVerdict answer = ask(Step.WAIT, wait.forServerMillis());
        return answer == JobVerdict.HOST_WAITS ? ask(Step.CHECK, wait.forServerMillis()) : answer;
    }

    /** Withdraws the waiting request as soon as another caller has begun an attempt, or a shutdown begins. */
    private final class RunWatch implements LongSupplier {
        private long pauseMillis = FIRST_ATTEMPT_CHECK_MILLIS;
        private long nextNanos = System.nanoTime() + Times.nanosOfMillis(pauseMillis);
        private boolean hasLeft;

        @Override
        public long getAsLong() {
            if (Times.hasPassed(nextNanos, System.nanoTime())) {
                FlomMessage.LockAnswer answer = sender.askThroughLease(message(Step.CHECK, 0));
                noteSilence(answer);
                hasLeft = answer != null && isSettled(verdictOf(answer));
                if (hasLeft) {
                    throw busy();
                } else if (client.isShuttingDown) {
                    throw cancelledByShutdown();
                }
                pauseMillis = Math.min(2 * pauseMillis, LAST_ATTEMPT_CHECK_MILLIS);
                nextNanos = System.nanoTime() + Times.nanosOfMillis(pauseMillis);
            }
            return nextNanos;
        }
    }

    /**
     * Returns false if the run is {@linkplain #isSettled settled}.
     *
     * @throws JobFailedException if this caller cannot make it succeed
     */
    private boolean isDue() throws InterruptedException {
        // Opening the lease first also rules out the original server, which would exit on a long message.
        serverWait().connect(client);
        return !isSettled(ask(Step.CHECK, wait.forServerMillis()));
    }

    /** Whether the caller does not need the lock now: it skips the run, or may not repeat it yet. */
    private boolean isSettled(@Nullable JobVerdict answer) {
        return answer == JobVerdict.SUCCEEDED
                || answer == JobVerdict.FAILED
                || answer == JobVerdict.PAUSED
                || (answer == JobVerdict.RUNNING && hasDefaultWait && !needsOutcome);
    }

    /**
     * Returns whether the run is under way or has succeeded, for a caller that has found the lock busy.
     *
     * @param patience how long to wait, because another caller holds the lock for a moment before its attempt begins
     */
    public boolean isRunElsewhere(Duration patience) throws InterruptedException {
        long end = elapsedMillis() + patience.toMillis();
        try {
            for (long pause = FIRST_ATTEMPT_CHECK_MILLIS;
                    verdict != JobVerdict.RUNNING && ask(Step.CHECK, 1) == JobVerdict.DUE && elapsedMillis() < end;
                    pause *= 2) {
                client.calls.pause(Math.min(pause, end - elapsedMillis()));
            }
        } catch (FlomException | IllegalStateException failedOrUnknown) {
            return false;
        }
        return verdict == JobVerdict.RUNNING || verdict == JobVerdict.SUCCEEDED;
    }

    private FlomException whyNotBegun() {
        return verdict == JobVerdict.RUNNING
                ? busy()
                : new FlomException(
                        ReturnCode.LOCK_CANT_LOCK,
                        subject() + "the lock was lost before the job could start; " + state);
    }

    /**
     * Returns what the user should know about an attempt that has begun, or about the success that made this call skip.
     */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Whether the call was skipped because an operator has paused the job. */
    public boolean isPaused() {
        return verdict == JobVerdict.PAUSED;
    }

    /** Says which period a success of this call uses up. Returns null for a named run. */
    public @Nullable String describePeriod() {
        JobPeriod period = first.period();
        JobSchedule schedule = first.schedule();
        if (schedule != null && !first.run().isNamed()) {
            return subject() + "this is the run for " + first.run() + "; the next one is " + schedule.run(1);
        }
        return period == null || first.run().isNamed()
                ? null
                : subject() + "this is the run for " + first.run() + "; its success uses up the period "
                        + period.span(first.run().boundary());
    }

    /** Says that this caller's attempt has failed. */
    public String describeFailure(int status) {
        return subject() + "the run for " + first.run() + " failed with status " + status;
    }

    /** Says why work that has returned normally counts as a failure. */
    public String describeInterruption() {
        return subject() + "the run for " + first.run() + " was interrupted, so it is no success";
    }

    private String describeRetry() {
        return describe() + "; the next attempt may begin in " + TimeWithUnit.of((retryInMillis + 999) / 1_000 * 1_000);
    }

    /** Returns the server's latest description of the run. */
    public String describe() {
        return subject() + stateWithHolder();
    }

    /**
     * Reports the outcome, and waits until a server has stored it.
     *
     * @param status 0 for success
     * @throws FlomException if none does within the reconnect timeout or the rest of the lease, whichever is longer
     */
    public void end(int status) {
        report(Step.END, status);
    }

    /** Reports that the work has thrown. A failure to do so is added to that exception. */
    private void endAfter(Throwable failure, int status) {
        try {
            end(status);
        } catch (FlomException unrecorded) {
            failure.addSuppressed(unrecorded);
        }
    }

    /** Like {@link #end}, but gives the attempt back because the work could not be started. */
    public void cancel() {
        report(Step.CANCEL, 0);
    }

    private void report(Step step, int status) {
        try {
            Duration time = Collections.max(List.of(
                    client.settings().reconnectTimeout(),
                    client.settings().nodeTimeout(),
                    Objects.requireNonNullElse(lease.left(), Duration.ZERO)));
            WaitRule rule =
                    ServerWait.of(time, time, time, this::onReportOutage).rule.finishingWork();
            read(sender.send(
                    () -> message(step, status),
                    Call.begin(client.settings(), false).waiting(rule)));
            client.calls.failover.releaseWait.onOutcomeStored();
        } catch (FlomException | IllegalStateException | InterruptedException e) {
            throw new FlomException(
                    ReturnCode.CONNECTION_CLOSED,
                    subject() + "the outcome of the run for " + first.run()
                            + " was not stored, so it may count as lost: " + e.getMessage(),
                    e);
        }
    }

    /** Lets a current or later report fail if it finds no server within a few seconds. Any thread may call this. */
    public void stopWaiting() {
        client.stopStaying();
    }

    private void onReportOutage(FlomException why) {
        if (Times.hasPassed(client.calls.failover.releaseWait.leaveByNanos(), System.nanoTime())) {
            throw why;
        }
        onOutage.accept(why);
    }

    private JobVerdict ask(Step step, long limitMillis) throws InterruptedException {
        long start = elapsedMillis();
        FlomMessage.LockAnswer answer = question(step, limitMillis);
        for (long pause = pauseAfter(answer);
                pause > 0 && pause < Math.min(wait.forLockMillis(), limitMillis - (elapsedMillis() - start));
                pause = pauseAfter(answer)) {
            client.calls.pause(pause);
            serverWait().connect(client);
            answer = question(step, wait.forServerMillis());
        }
        return read(answer);
    }

    /**
     * Returns when to ask again, or 0 if the answer is final. It is not final if the client that turns this call away
     * may have died, or may have finished during an outage.
     */
    private long pauseAfter(FlomMessage.LockAnswer answer) {
        LeaseReplyAttributes reply = answer.lease();
        boolean isOverrun = verdictOf(answer) == JobVerdict.OVERRUN && !mayFollowEarlierRun();
        // Calls with different run IDs would wait side by side, and then run in a random order.
        boolean mayAskAgain = (isOverrun && !first.run().isNamed())
                || (verdictOf(answer) == JobVerdict.HOST_WAITS && !caller.isLibrary());
        if (mayAskAgain && reply != null && reply.leftMillis() > 0 && request.mayWait()) {
            allowForLateReport();
            if (hasDefaultWait && !client.isShuttingDown) {
                // The lease of a silent holder can outlast the default wait.
                wait.beginAnew();
            }
            return reply.leftMillis();
        }
        return isOverrun && elapsedMillis() < lateReportUntilMillis ? LATE_REPORT_CHECK_MILLIS : 0;
    }

    /** A caller that states a wait queues behind an earlier run, as it does behind any other holder. */
    private boolean mayFollowEarlierRun() {
        return wait.isStated() && !hasDefaultWait && !wait.isOver();
    }

    private void noteOutage() {
        wait.onOutage();
        allowForLateReport();
    }

    private void allowForLateReport() {
        lateReportUntilMillis = elapsedMillis() + LATE_REPORT_MILLIS;
    }

    private FlomMessage.LockAnswer question(Step step, long limitMillis) throws InterruptedException {
        // The server may have stored a beginning whose confirmation is missing.
        WaitRule rule =
                step == Step.BEGIN ? serverWait(limitMillis).rule.finishingWork() : serverWait(limitMillis).rule;
        FlomMessage.LockAnswer answer = sender.send(
                () -> message(step, 0), Call.begin(client.settings(), true).waiting(rule));
        wait.onAnswer();
        noteSilence(answer);
        if (verdictOf(answer) == JobVerdict.REFUSED && first.isScheduled()) {
            requireSchedules(answer);
        } else if (step == Step.CHECK && verdictOf(answer) == JobVerdict.REFUSED && acceptsPlainCheck(rule)) {
            throw serverTooOld();
        }
        return answer;
    }

    /** A server before 2.0.0 takes a schedule for a misspelt period, and quotes it. */
    private void requireSchedules(FlomMessage.LockAnswer refusal) {
        if (Refusals.why(Objects.requireNonNull(refusal.lease())).startsWith("'" + JobSchedule.PREFIX)) {
            throw new FlomException(
                    ReturnCode.PROTOCOL_LEVEL_MISMATCH,
                    subject()
                            + "the server cannot use a cron expression as a period; upgrade every server to flomd 2.0.0 or later, and let the table level rise to 8");
        }
    }

    /**
     * Finds out whether only the details were refused. A server below table level 7 refuses them with the same verdict
     * that it has for an access rule or a wrong clock.
     */
    private boolean acceptsPlainCheck(WaitRule rule) throws InterruptedException {
        FlomMessage.LockAnswer answer = sender.send(
                () -> first.next(Step.CHECK, elapsedMillis(), 0),
                Call.begin(client.settings(), true).waiting(rule));
        return verdictOf(answer) != JobVerdict.REFUSED;
    }

    private FlomException serverTooOld() {
        return new FlomException(
                ReturnCode.PROTOCOL_LEVEL_MISMATCH,
                subject() + "the server cannot run this job once per period or run ID; " + Refusals.UPGRADE
                        + ", and let its table level rise to 7");
    }

    private JobMessage message(Step step, int status) {
        // The time continues from the start of the call, so that the server checks the clock that chose the period.
        return first.with(details).next(step, elapsedMillis(), status);
    }

    /** Returns {@link JobVerdict#FAILED} only if this caller can wait for the next attempt. */
    private JobVerdict read(FlomMessage.LockAnswer answer) {
        LeaseReplyAttributes reply = answer.lease();
        JobVerdict latest = verdictOf(answer);
        if (reply == null || latest == null) {
            throw serverTooOld();
        }
        state = EscapedText.plain(Refusals.why(reply));
        holder = answer.holder() == null ? null : EscapedText.plain(answer.holder());
        verdict = latest;
        retryInMillis = reply.leftMillis();
        if (verdict == JobVerdict.SUCCEEDED) {
            // The earlier warnings concern an attempt, which this call will not make.
            warnings.clear();
            addWarning(answer.warning() == null ? null : stateWithHolder() + "; " + answer.warning());
        } else {
            addWarning(answer.warning());
        }
        return switch (verdict) {
            case DUE, RUNNING, STARTED, RECORDED, SUCCEEDED -> verdict;
            case FAILED -> {
                requireRetryInTime();
                yield verdict;
            }
            case OVERRUN -> {
                if (!mayFollowEarlierRun()) {
                    throw new JobFailedException(describe() + ", so the run for " + first.run() + " cannot start");
                }
                yield verdict;
            }
            case HOST_WAITS -> {
                if (!caller.isLibrary()) {
                    throw busy();
                }
                yield verdict;
            }
            case PAUSED -> {
                if (caller.isLibrary() && first.run().isNamed()) {
                    // No later call would do the work of this run ID.
                    throw busy();
                }
                warnings.clear();
                yield verdict;
            }
            case AT_LIMIT, REFUSED ->
                throw new FlomException(ReturnCode.INVALID_OPTION, subject() + "the server refuses the job: " + state);
        };
    }

    private void requireRetryInTime() {
        if (retryInMillis <= 0) {
            throw new JobFailedException(describe()
                    + (first.retries() == 0 ? "; it is not repeated without retries" : "; no retry is left"));
        } else if (!request.mayWait() || retryInMillis >= wait.forLockMillis()) {
            throw new JobFailedException(describeRetry() + ", which is longer than this call may wait");
        }
    }

    private LockNotAcquiredException busy() {
        return new LockNotAcquiredException(
                LockNotAcquiredException.Reason.BUSY, request.resource().text(), stateWithHolder(), holder);
    }

    private void addWarning(@Nullable String warning) {
        if (warning != null) {
            warnings.add(subject() + EscapedText.plain(warning));
        }
    }

    private ServerWait serverWait() {
        return serverWait(wait.forServerMillis());
    }

    /** Even a caller that does not queue waits for a server, because otherwise a restart would skip the period. */
    private ServerWait serverWait(long limitMillis) {
        return ServerWait.within(client.settings(), ServerWait.Scope.ANY_SERVER, limitMillis, 0, 0, onOutage);
    }

    private long elapsedMillis() {
        return wait.elapsedMillis();
    }

    private String stateWithHolder() {
        return holder == null ? state : state + " (" + holder + ")";
    }

    private String subject() {
        return "resource '" + request.resource() + "': ";
    }
}
