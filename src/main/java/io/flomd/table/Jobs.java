package io.flomd.table;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobPeriod;
import io.flomd.resource.JobSchedule;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.resource.TwinNames;
import io.flomd.table.collection.Items;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.EndedRun;
import io.flomd.table.model.JobAgenda;
import io.flomd.table.model.JobAnswer;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobLoss;
import io.flomd.table.model.JobPause;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.JobRun.Outcome;
import io.flomd.table.model.JobStatus;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The records of scheduled jobs. {@link JobRules} decides from them whether a caller runs its job.
 *
 * <p>Callers exclude each other with an ordinary lock. The holder asks to begin an attempt, and reports the outcome
 * before it releases the lock. If the lock ends first, the attempt is recorded as lost in the same command, so the next
 * holder always sees an outcome.
 *
 * <p>Calendars need the time of day, which the table's own time follows only slowly and never backwards. Each message
 * therefore comes with the time of the server that received it. The public methods only read.
 */
public final class Jobs {
    /** Maximum number of jobs. Together they may also use at most half of {@link TableLimit#TABLE_BYTES}. */
    public static final int MAX_JOBS = 10_000;

    /** A full history with the longest texts. It is counted from the start, so that a known job is never refused. */
    static final long JOB_BYTES = 1_000 + 600L * JobHistory.MAX_RUNS;

    /** The longest expression with all its times, and the times that it adds to the attempts. */
    static final long SCHEDULE_BYTES = 3_000;

    /** A gap with the longest run IDs and reason. */
    private static final long GAP_BYTES = 1_100;

    final JobWaiters waiters;
    final JobRunIds runIds;
    final JobPauses pauses;

    private final LockTable table;
    private final JobMemory memory;
    private final NavigableMap<ResourceName, JobHistory> byName = new TreeMap<>();
    private final JobExpiries expiries = new JobExpiries();
    private final Map<SessionId, Set<ResourceName>> runningByLease = new TreeMap<>();
    private final List<EndedRun> justEnded = new ArrayList<>();

    Jobs(LockTable table) {
        this.table = table;
        this.memory = new JobMemory(table);
        this.waiters = new JobWaiters(table);
        this.runIds = new JobRunIds(memory);
        this.pauses = new JobPauses(memory);
    }

    /** Returns the job with this name or else with a twin of it. Returns null if it is unknown or has expired. */
    public @Nullable JobHistory find(ResourceName name, long nowMillis) {
        JobHistory job = recordOf(name);
        return job == null || job.isExpired(nowMillis) ? null : job;
    }

    private @Nullable JobHistory recordOf(ResourceName name) {
        JobHistory own = byName.get(name);
        List<JobHistory> records = own == null ? recordsOf(name) : List.of(own);
        return records.isEmpty() ? null : records.get(0);
    }

    /** Returns the records that a call with this name can read or change, its own first. */
    public List<JobHistory> recordsOf(ResourceName name) {
        List<JobHistory> records = new ArrayList<>(1);
        records.add(byName.get(name));
        if (table.state.rules.twinsShareJobs()) {
            TwinNames.of(name).forEach(twin -> records.add(byName.get(twin)));
        }
        records.removeIf(Objects::isNull);
        return records;
    }

    public JobPauses pauses() {
        return pauses;
    }

    /** Returns the jobs that have not expired, in the order of their names. */
    public List<JobHistory> list(long nowMillis) {
        List<JobHistory> jobs = new ArrayList<>(byName.values());
        jobs.removeIf(job -> job.isExpired(nowMillis));
        return jobs;
    }

    /** Returns which share of the room for jobs is in use, by their number or their memory, whichever is greater. */
    public double usage() {
        return Math.max((double) byName.size() / MAX_JOBS, memory.usage());
    }

    /** Whether the job has run IDs beyond its history, and is close to a limit at which new ones are refused. */
    public boolean isNearlyFull(ResourceName name, long nowMillis) {
        return runIds.isNearlyFull(name, nowMillis);
    }

    /** Returns what the alerts say about a job. While it is paused, nobody expects it to run. */
    public JobStatus statusOf(JobHistory job, long nowMillis) {
        JobPause pause = pauses.covering(job.name(), nowMillis);
        return new JobStatus(
                job.hasFailed(nowMillis),
                pause == null && job.isOverdue(nowMillis),
                isNearlyFull(job.name(), nowMillis),
                pause);
    }

    /** Returns the attempts that received an outcome from the last command. They are not part of a snapshot. */
    public List<EndedRun> justEnded() {
        return justEnded.isEmpty() ? List.of() : List.copyOf(justEnded);
    }

    /** Whether the lease has the place of its host among the waiters of some job. */
    public boolean hasPlace(SessionId lease) {
        return !waiters.of(lease).isEmpty();
    }

    /** Whether a request waits only to learn the outcome of a run that is under way or has succeeded. */
    public boolean awaitsOutcome(SessionId lease, List<ResourceName> requested) {
        for (JobWaiters.Place place : waiters.of(lease)) {
            JobHistory job = recordOf(place.job());
            if (job != null && Items.any(requested, name -> place.job().isSameOrBelow(name))) {
                JobRun last = job.lastAttempt(place.run());
                return (last != null && last.isRunning()) || job.success(place.run()) != null;
            }
        }
        return false;
    }

    /** Whether a request belongs to the caller of a job, and needs a lock under which some job's attempt is running. */
    public boolean waitsBehindAttempt(SessionId lease, List<ResourceName> requested) {
        if (!Items.any(waiters.of(lease), place -> Items.any(requested, place.job()::isSameOrBelow))) {
            return false;
        }
        for (Set<ResourceName> names : runningByLease.values()) {
            for (ResourceName name : names) {
                JobRun run = Objects.requireNonNull(
                        Objects.requireNonNull(byName.get(name)).running());
                if (Items.any(
                        locksOf(run.holder()),
                        held -> Items.any(
                                requested, wanted -> wanted.isSameOrBelow(held) || held.isSameOrBelow(wanted)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private List<ResourceName> locksOf(JobRun.Holder holder) {
        Session session = table.sessions.get(holder.lease());
        Lease.Request request =
                session == null || session.lease == null ? null : session.lease.requests.get(holder.request());
        List<ResourceName> names = new ArrayList<>();
        if (request != null) {
            table.leases.views.statusOf(request).locks().forEach(lock -> names.add(lock.name()));
        }
        return names;
    }

    /** Returns the answer to a message that the table has applied. It stays valid if other commands came in between. */
    public JobAnswer answer(LeaseKey key, JobMessage message, long nowMillis) {
        JobHistory job = find(message.job(), nowMillis);
        JobRun own = job == null ? null : ownAttempt(job, key, message);
        if (message.step().isReport()) {
            return own == null
                    ? JobAnswer.refused("it has no record of the start of this run")
                    : new JobAnswer(JobVerdict.RECORDED, own);
        } else if (own != null) {
            return new JobAnswer(own.isRunning() ? JobVerdict.STARTED : JobVerdict.FAILED, own);
        }
        String refusal = refusalOf(message, nowMillis);
        if (refusal != null) {
            return JobAnswer.refused(refusal);
        } else if (job != null && !hasRoomForSchedule(job, message, nowMillis)) {
            return new JobAnswer(
                    JobVerdict.AT_LIMIT,
                    "it has no room for another cron expression of this job; the limits are " + JobAgenda.MAX_SCHEDULES
                            + " for each job and half of flom.locking.max-table-bytes; flom --forget removes the old ones",
                    null);
        } else if (job == null && !hasRoomFor(message)) {
            return new JobAnswer(
                    JobVerdict.AT_LIMIT,
                    "it has " + byName.size() + " jobs and no room for another; the limits are " + MAX_JOBS
                            + " jobs and half of flom.locking.max-table-bytes",
                    null);
        }
        JobRun last = job == null ? null : outcomeOf(job, job.runOf(message));
        if (job != null
                && last == null
                && message.run().isNamed()
                && table.state.rules.remembersRunIds()
                && !runIds.hasRoomForAnother(job)) {
            return new JobAnswer(
                    JobVerdict.AT_LIMIT,
                    "it has no room for another run ID of this job; the limits are " + RunIdMemory.MAX_IDS + " IDs in "
                            + RunIdMemory.RETENTION.toDays() + " days and half of flom.locking.max-table-bytes",
                    null);
        }
        Lease lease = table.leases.find(key);
        JobAnswer answer = JobRules.decide(
                job == null ? JobHistory.empty(message.job(), nowMillis) : job,
                last,
                pauses.covering(message.job(), nowMillis),
                message,
                lease == null || !table.state.rules.noticesChangedZones()
                        ? null
                        : SessionInfo.hostIn(lease.session.info.displayName()),
                nowMillis);
        return lease != null && mustWait(message, answer) && waiters.otherWaiter(lease.session, message) != null
                ? new JobAnswer(
                        JobVerdict.HOST_WAITS,
                        "another caller on this host is already waiting, and " + answer.reason(),
                        answer.holder())
                : answer;
    }

    /** Returns the success of the run or of its make-up, or else the run's newest attempt that counts, or null. */
    private @Nullable JobRun outcomeOf(JobHistory job, RunId id) {
        JobRun own = runIds.outcome(job, id);
        JobRun makeUp = id.isNamed() || !table.state.rules.countsMakeUps() ? null : runIds.outcome(job, id.makeUp());
        return makeUp != null && makeUp.outcome() == Outcome.SUCCEEDED && job.success(id) == null ? makeUp : own;
    }

    /** Returns why the table level does not allow this message, or null. No log may contain such a message. */
    public @Nullable String refusalOfLevel(JobMessage message) {
        return message.isScheduled() && !table.state.rules.hasJobAgendas()
                ? table.state.rules.needsLevel8("a cron expression")
                : null;
    }

    private @Nullable String refusalOf(JobMessage message, long nowMillis) {
        String tooOld = refusalOfLevel(message);
        return tooOld != null ? tooOld : JobRules.checkTime(message, nowMillis);
    }

    /**
     * Whether a caller is held up by a client that may be dead: the holder of its own or an earlier run, or the waiter
     * of the caller's host. Its lease will be renewed or expire, so the caller should ask again.
     *
     * @param outageMicros the monotonic time of the latest outage. No earlier renewal shows that a client is alive
     */
    public boolean isBlockedBySilentClient(LeaseKey key, JobMessage message, JobVerdict verdict, long outageMicros) {
        JobHistory job = recordOf(message.job());
        JobRun running = job == null ? null : job.running();
        Lease caller = table.leases.find(key);
        SessionId blocker = null;
        if (verdict.meetsAttempt() && running != null) {
            blocker = running.holder().lease();
        } else if (verdict == JobVerdict.HOST_WAITS && caller != null) {
            blocker = waiters.otherWaiter(caller.session, message);
        }
        Session session = blocker == null ? null : table.sessions.get(blocker);
        return session != null
                && session.lease != null
                && session.lease.isSilent(table.state.monotonicMicros, outageMicros);
    }

    private static boolean mustWait(JobMessage message, JobAnswer answer) {
        return message.step() == JobMessage.Step.WAIT
                && (answer.verdict() == JobVerdict.DUE
                        || answer.verdict() == JobVerdict.RUNNING
                        || answer.retryInMillis() > 0);
    }

    private static @Nullable JobRun ownAttempt(JobHistory job, LeaseKey key, JobMessage message) {
        return job.latest(run -> run.holder().caller() == message.caller()
                && run.holder().lease().equals(key.session()));
    }

    void apply(LeaseCommand.TellJob command) {
        JobMessage message = command.message();
        long nowMillis = command.wallMillis();
        if (message.step().isReport()) {
            report(command);
            return;
        }
        JobHistory job = refusalOf(message, nowMillis) == null ? noteCall(command.key(), message, nowMillis) : null;
        JobPause pause = pauses.covering(message.job(), nowMillis);
        if (job != null
                && pause != null
                && answer(command.key(), message, nowMillis).verdict() == JobVerdict.PAUSED) {
            job = update(job, job.pausedAt(message, pause, nowMillis));
        }
        Lease lease = table.leases.find(command.key());
        if (job == null || lease == null) {
            return;
        }
        if (table.state.rules.leaseWaitsForSeveralJobs()) {
            waiters.remove(lease.session.id, message.job());
        } else {
            waiters.removeAll(lease.session.id);
        }
        JobAnswer answer = answer(command.key(), message, nowMillis);
        if (mustWait(message, answer)) {
            waiters.add(lease.session, message.job(), message.run());
        } else if (message.step() == JobMessage.Step.BEGIN
                && answer.verdict() == JobVerdict.DUE
                && job.running() == null) {
            begin(job, lease, message, nowMillis);
        }
    }

    /** Returns the updated job, or null if it or its expression is new and gets no record. */
    private @Nullable JobHistory noteCall(LeaseKey key, JobMessage message, long nowMillis) {
        dropTwins(message.job());
        JobHistory known = find(message.job(), nowMillis);
        if (known == null) {
            expireAll(nowMillis);
            if (!hasRoomFor(message) || isBareQuestion(key, message, nowMillis)) {
                return null;
            }
        } else if (!hasRoomForSchedule(known, message, nowMillis)) {
            return null;
        } else if (message.run().isNamed()
                && table.state.rules.remembersRunIds()
                && !runIds.hasBytesForAnother(known)) {
            expireAll(nowMillis);
        } else {
            runIds.expire(known, nowMillis);
        }
        JobHistory job = known == null ? JobHistory.empty(message.job(), nowMillis) : known;
        Lease lease = table.state.rules.recordsJobCallers() ? table.leases.find(key) : null;
        return update(
                job,
                job.calledBy(message, nowMillis, table.state.rules.recordsJobDetails())
                        .withClient(lease == null ? job.calls().client() : lease.session.info.displayName()));
    }

    /**
     * Whether a message leaves an unknown job unknown. A caller that has a lease, must wait or is paused gets a record,
     * so that the job becomes overdue if it never runs.
     */
    private boolean isBareQuestion(LeaseKey key, JobMessage message, long nowMillis) {
        return !table.state.rules.recordsBareQuestions()
                && table.leases.find(key) == null
                && pauses.covering(message.job(), nowMillis) == null
                && table.obstacle(new AcquireRequest(message.job(), LockMode.EX, 0, false, true, 0), session -> false)
                        == null;
    }

    /**
     * Twins that got separate records below table level 8 continue with the one that has run last, if they have the
     * same period. Otherwise that record would not say what the other twin has done.
     */
    private void dropTwins(ResourceName name) {
        List<JobHistory> records = recordsOf(name);
        if (records.size() > 1) {
            records.sort(Comparator.comparing((JobHistory job) -> job.running() != null)
                    .thenComparingLong(
                            job -> job.runs().isEmpty() ? 0 : job.runs().get(0).startMillis()));
            JobPeriod period = records.remove(records.size() - 1).calls().period();
            records.removeIf(job -> period == null || !period.equals(job.calls().period()));
            records.forEach(job -> forget(job.name()));
        }
    }

    /** Stores a change. If the memory is used up, a new gap takes the place of the oldest. */
    private JobHistory update(JobHistory before, JobHistory after) {
        int gaps = before.agenda().gaps().size();
        JobHistory stored = after.agenda().gaps().size() > gaps && !memory.hasRoomFor(GAP_BYTES)
                ? after.with(after.agenda().withGaps(gaps))
                : after;
        put(stored);
        return stored;
    }

    private void expireAll(long nowMillis) {
        for (ResourceName name : expiries.before(nowMillis)) {
            if (Objects.requireNonNull(byName.get(name)).isExpired(nowMillis)) {
                forget(name);
            }
        }
        runIds.jobs().forEach(name -> runIds.expire(Objects.requireNonNull(byName.get(name)), nowMillis));
    }

    private void begin(JobHistory job, Lease lease, JobMessage message, long nowMillis) {
        for (Lease.Request request : lease.requests.descendingMap().values()) {
            if (request.status() == LeaseStatus.HELD
                    && Items.any(
                            table.leases.views.statusOf(request).locks(),
                            lock -> lock.mode() == LockMode.EX && message.job().isSameOrBelow(lock.name()))) {
                RunId id = job.runOf(message);
                JobRun last = runIds.outcome(job, id);
                JobRun.Holder holder = new JobRun.Holder(
                        lease.session.info.displayName(),
                        lease.session.id,
                        request.number(),
                        message.caller(),
                        table.state.nowMicros);
                JobRun dropped = job.toDrop(nowMillis, table.state.rules.remembersRunIds());
                if (dropped != null && table.state.rules.remembersRunIds()) {
                    runIds.remember(job, dropped);
                }
                put(job.with(
                        new JobRun(
                                id,
                                last == null ? 1 : last.attempt() + 1,
                                holder,
                                table.state.rules.recordsJobDetails()
                                        ? JobRules.originOf(message)
                                        : JobRun.Origin.UNKNOWN,
                                nowMillis,
                                0,
                                Outcome.RUNNING,
                                0),
                        dropped));
                return;
            }
        }
    }

    /** Stores an outcome. A holder that was taken for lost may still report, because only it knows what happened. */
    private void report(LeaseCommand.TellJob command) {
        JobMessage message = command.message();
        JobHistory job = recordOf(message.job());
        JobRun own = job == null ? null : ownAttempt(job, command.key(), message);
        if (job != null && own != null && (own.isRunning() || own.outcome() == Outcome.LOST)) {
            Outcome byStatus = message.status() == 0 ? Outcome.SUCCEEDED : Outcome.FAILED;
            end(
                    job,
                    own,
                    message.step() == JobMessage.Step.CANCEL
                            ? own.ended(Outcome.NOT_STARTED, 0, command.wallMillis())
                            : own.ended(byStatus, message.status(), command.wallMillis()));
        }
    }

    /** Notices the holders and waiters that a command has removed. */
    void onEffects(List<LockEffect> effects) {
        for (int i = 0; (!runningByLease.isEmpty() || !waiters.isEmpty()) && i < effects.size(); i++) {
            LockEffect effect = effects.get(i) instanceof LockEffect.OfPart part ? part.effect() : effects.get(i);
            if (effect instanceof LockEffect.Released released) {
                onLockEnded(released.session(), released.request(), effects);
            } else if (effect instanceof LockEffect.Kept kept) {
                onLockEnded(kept.session(), kept.request(), effects);
            } else if (effect instanceof LockEffect.WaitEnded ended) {
                waiters.remove(ended.session(), ended.resource());
            } else if (effect instanceof LockEffect.SessionEnded ended) {
                waiters.removeAll(ended.session());
            }
        }
    }

    private void onLockEnded(SessionId lease, long request, List<LockEffect> effects) {
        for (ResourceName name : List.copyOf(runningByLease.getOrDefault(lease, Set.of()))) {
            JobHistory job = Objects.requireNonNull(byName.get(name));
            JobRun run = Objects.requireNonNull(job.running());
            if (run.holder().request() == request) {
                long elapsedMillis = (table.state.nowMicros - run.holder().sinceMicros()) / 1_000;
                JobLoss loss = table.state.rules.recordsJobLosses() ? JobLoss.in(effects, lease, request) : null;
                end(
                        job,
                        run,
                        run.ended(Outcome.LOST, 0, run.startMillis() + elapsedMillis)
                                .with(loss));
            }
        }
    }

    private void end(JobHistory job, JobRun before, JobRun after) {
        put(job.replacing(before, after));
        justEnded.add(new EndedRun(job.name(), after));
    }

    void beforeCommand() {
        justEnded.clear();
    }

    /** Removes a job, unless it is running. */
    void forget(ResourceName name) {
        JobHistory job = byName.get(name);
        if (job != null && job.running() == null) {
            byName.remove(name);
            expiries.remove(job);
            runIds.forget(name);
            memory.add(-bytesOf(job));
        }
    }

    void put(JobHistory job) {
        JobHistory before = byName.put(job.name(), job);
        if (before != null) {
            expiries.remove(before);
        }
        expiries.add(job);
        memory.add(bytesOf(job) - (before == null ? 0 : bytesOf(before)));
        JobRun ended = before == null ? null : before.running();
        if (ended != null) {
            runningByLease.computeIfPresent(ended.holder().lease(), (lease, names) -> {
                names.remove(job.name());
                return names.isEmpty() ? null : names;
            });
        }
        JobRun running = job.running();
        if (running != null) {
            runningByLease
                    .computeIfAbsent(running.holder().lease(), lease -> new TreeSet<>())
                    .add(job.name());
        }
    }

    Collection<JobHistory> all() {
        return byName.values();
    }

    private boolean hasRoomFor(JobMessage first) {
        long more = JOB_BYTES + first.job().bytesAsText().length() + (first.schedule() == null ? 0 : SCHEDULE_BYTES);
        return byName.size() < MAX_JOBS && memory.hasRoomFor(more);
    }

    private boolean hasRoomForSchedule(JobHistory job, JobMessage message, long nowMillis) {
        JobSchedule schedule = message.schedule();
        return schedule == null
                || job.agenda().find(schedule.key()) != null
                || (job.agenda().watched(nowMillis).size() < JobAgenda.MAX_SCHEDULES
                        && memory.hasRoomFor(SCHEDULE_BYTES));
    }

    private static long bytesOf(JobHistory job) {
        return JOB_BYTES
                + job.name().bytesAsText().length()
                + SCHEDULE_BYTES * job.agenda().schedules().size()
                + GAP_BYTES * job.agenda().gaps().size();
    }
}
