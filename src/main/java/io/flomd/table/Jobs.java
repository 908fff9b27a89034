package io.flomd.table;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.table.collection.Items;
import io.flomd.table.model.EndedRun;
import io.flomd.table.model.JobAnswer;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.JobRun.Outcome;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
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

    /** From this share of a limit on, a job with run IDs needs attention. */
    private static final double NEARLY_FULL = 0.9;

    final JobWaiters waiters;

    private final LockTable table;
    private final NavigableMap<ResourceName, JobHistory> byName = new TreeMap<>();
    private final Map<ResourceName, RunIdMemory> runIds = new TreeMap<>();
    private final Map<SessionId, Set<ResourceName>> runningByLease = new TreeMap<>();
    private final List<EndedRun> justEnded = new ArrayList<>();
    private long bytes;

    Jobs(LockTable table) {
        this.table = table;
        this.waiters = new JobWaiters(table);
    }

    /** Returns the job, or null if it is unknown or has expired. */
    public @Nullable JobHistory find(ResourceName name, long nowMillis) {
        JobHistory job = byName.get(name);
        return job == null || job.isExpired(nowMillis) ? null : job;
    }

    /** Returns the jobs that have not expired, in the order of their names. */
    public List<JobHistory> list(long nowMillis) {
        List<JobHistory> jobs = new ArrayList<>(byName.values());
        jobs.removeIf(job -> job.isExpired(nowMillis));
        return jobs;
    }

    /** Whether the job has run IDs beyond its history, and is close to a limit at which new ones are refused. */
    public boolean isNearlyFull(ResourceName name, long nowMillis) {
        RunIdMemory ids = runIds.get(name);
        return ids != null
                && (bytes >= NEARLY_FULL * maxBytes()
                        || (ids.size() >= NEARLY_FULL * RunIdMemory.MAX_IDS
                                && ids.countRecent(nowMillis) >= NEARLY_FULL * RunIdMemory.MAX_IDS));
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
            JobHistory job = byName.get(place.job());
            if (job != null && Items.any(requested, name -> place.job().isSameOrBelow(name))) {
                JobRun last = job.lastAttempt(place.run());
                return (last != null && last.isRunning()) || job.success(place.run()) != null;
            }
        }
        return false;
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
        String wrongTime = JobRules.checkTime(message, nowMillis);
        if (wrongTime != null) {
            return JobAnswer.refused(wrongTime);
        } else if (job == null && !hasRoomFor(message.job())) {
            return new JobAnswer(
                    JobVerdict.AT_LIMIT,
                    "it has " + byName.size() + " jobs and no room for another; the limits are " + MAX_JOBS
                            + " jobs and half of flom.locking.max-table-bytes",
                    null);
        }
        JobRun last = job == null ? null : outcome(job, message.run());
        if (job != null && last == null && message.run().isNamed() && !hasRoomForRunId(job)) {
            return new JobAnswer(
                    JobVerdict.AT_LIMIT,
                    "it has no room for another run ID of this job; the limits are " + RunIdMemory.MAX_IDS + " IDs in "
                            + RunIdMemory.RETENTION.toDays() + " days and half of flom.locking.max-table-bytes",
                    null);
        }
        JobAnswer answer = JobRules.decide(
                job == null ? JobHistory.empty(message.job(), nowMillis) : job, last, message, nowMillis);
        Lease lease = table.leases.find(key);
        return lease != null && mustWait(message, answer) && waiters.otherWaiter(lease.session, message) != null
                ? new JobAnswer(
                        JobVerdict.HOST_WAITS,
                        "another caller on this host is already waiting, and " + answer.reason(),
                        answer.holder())
                : answer;
    }

    /**
     * Whether a caller is turned away because of a client that may be dead: the holder of an earlier run, or the waiter
     * of the caller's host. Its lease will be renewed or expire, so the caller should ask again.
     *
     * @param outageMicros the monotonic time of the latest outage. No earlier renewal shows that a client is alive
     */
    public boolean isBlockedBySilentClient(LeaseKey key, JobMessage message, JobVerdict verdict, long outageMicros) {
        JobHistory job = byName.get(message.job());
        JobRun running = job == null ? null : job.running();
        Lease caller = table.leases.find(key);
        SessionId blocker = null;
        if (verdict == JobVerdict.OVERRUN && running != null) {
            blocker = running.holder().lease();
        } else if (verdict == JobVerdict.HOST_WAITS && caller != null) {
            blocker = waiters.otherWaiter(caller.session, message);
        }
        Session session = blocker == null ? null : table.sessions.get(blocker);
        return session != null
                && session.lease != null
                && session.lease.isSilent(table.state.monotonicMicros, outageMicros);
    }

    /** Returns the success of a run, or else its newest attempt that counts, or null. */
    private @Nullable JobRun outcome(JobHistory job, RunId id) {
        JobRun listed = job.outcome(id);
        RunIdMemory ids = id.isNamed() ? runIds.get(job.name()) : null;
        return decisive(listed, ids == null ? null : ids.find(id));
    }

    private static @Nullable JobRun decisive(@Nullable JobRun one, @Nullable JobRun other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.outcome() == Outcome.SUCCEEDED
                        || (other.outcome() != Outcome.SUCCEEDED && one.attempt() >= other.attempt())
                ? one
                : other;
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
        JobHistory job = JobRules.checkTime(message, nowMillis) == null ? noteCall(message, nowMillis) : null;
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

    /** Returns the updated job, or null if it is new and does not fit. */
    private @Nullable JobHistory noteCall(JobMessage message, long nowMillis) {
        JobHistory known = find(message.job(), nowMillis);
        if (known == null) {
            expireAll(nowMillis);
            if (!hasRoomFor(message.job())) {
                return null;
            }
        } else if (message.run().isNamed() && !hasBytesForRunId(known)) {
            expireAll(nowMillis);
        } else {
            expireRunIds(known, nowMillis);
        }
        JobHistory job = (known == null ? JobHistory.empty(message.job(), nowMillis) : known)
                .calledBy(message, nowMillis, table.state.rules.recordsJobDetails());
        put(job);
        return job;
    }

    private void expireAll(long nowMillis) {
        for (JobHistory job : List.copyOf(byName.values())) {
            if (job.isExpired(nowMillis)) {
                forget(job.name());
            } else {
                expireRunIds(job, nowMillis);
            }
        }
    }

    /** The latest IDs never expire, so that they stay known however many attempts at periods follow them. */
    private void expireRunIds(JobHistory job, long nowMillis) {
        if (runIds.containsKey(job.name())) {
            Set<String> listed = new TreeSet<>();
            for (JobRun run : job.runs()) {
                if (run.id().isNamed()) {
                    listed.add(run.id().name());
                }
            }
            changeRunIds(job.name(), ids -> ids.expire(nowMillis, JobHistory.MAX_RUNS - listed.size()));
        }
    }

    /** Changes the run IDs of a job, and counts their memory. */
    void changeRunIds(ResourceName name, Consumer<RunIdMemory> change) {
        RunIdMemory ids = runIds.computeIfAbsent(name, absent -> new RunIdMemory());
        long before = RunIdMemory.bytesOf(ids.size());
        change.accept(ids);
        count(RunIdMemory.bytesOf(ids.size()) - before);
        if (ids.size() == 0) {
            runIds.remove(name);
        }
    }

    /** Returns null if the job has no run IDs beyond its history. */
    @Nullable
    RunIdMemory runIdsOf(ResourceName name) {
        return runIds.get(name);
    }

    /** Keeps the outcome of a named run whose attempt leaves the history. */
    private void remember(JobHistory job, JobRun dropped) {
        if (dropped.id().isNamed() && dropped.equals(outcome(job, dropped.id()))) {
            changeRunIds(job.name(), ids -> ids.put(dropped));
        }
    }

    private void begin(JobHistory job, Lease lease, JobMessage message, long nowMillis) {
        for (Lease.Request request : lease.requests.descendingMap().values()) {
            if (request.status() == LeaseStatus.HELD
                    && Items.any(
                            table.leases.views.statusOf(request).locks(),
                            lock -> lock.mode() == LockMode.EX && job.name().isSameOrBelow(lock.name()))) {
                JobRun last = outcome(job, message.run());
                JobRun.Holder holder = new JobRun.Holder(
                        lease.session.info.displayName(),
                        lease.session.id,
                        request.number(),
                        message.caller(),
                        table.state.nowMicros);
                JobRun dropped = job.toDrop(nowMillis, table.state.rules.remembersRunIds());
                if (dropped != null && table.state.rules.remembersRunIds()) {
                    remember(job, dropped);
                }
                put(job.with(
                        new JobRun(
                                message.run(),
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
        JobHistory job = byName.get(message.job());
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
                onLockEnded(released.session(), released.request());
            } else if (effect instanceof LockEffect.Kept kept) {
                onLockEnded(kept.session(), kept.request());
            } else if (effect instanceof LockEffect.WaitEnded ended) {
                waiters.remove(ended.session(), ended.resource());
            } else if (effect instanceof LockEffect.SessionEnded ended) {
                waiters.removeAll(ended.session());
            }
        }
    }

    private void onLockEnded(SessionId lease, long request) {
        for (ResourceName name : List.copyOf(runningByLease.getOrDefault(lease, Set.of()))) {
            JobHistory job = Objects.requireNonNull(byName.get(name));
            JobRun run = Objects.requireNonNull(job.running());
            if (run.holder().request() == request) {
                long elapsedMillis = (table.state.nowMicros - run.holder().sinceMicros()) / 1_000;
                end(job, run, run.ended(Outcome.LOST, 0, run.startMillis() + elapsedMillis));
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
            RunIdMemory ids = runIds.remove(name);
            count(-bytesOf(name) - RunIdMemory.bytesOf(ids == null ? 0 : ids.size()));
        }
    }

    void put(JobHistory job) {
        JobHistory before = byName.put(job.name(), job);
        count(before == null ? bytesOf(job.name()) : 0);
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

    private boolean hasRoomFor(ResourceName name) {
        return byName.size() < MAX_JOBS && hasBytes(bytesOf(name));
    }

    private boolean hasRoomForRunId(JobHistory job) {
        return countRunIds(job) < RunIdMemory.MAX_IDS && hasBytesForRunId(job);
    }

    /** A new ID needs memory only if its attempt pushes another one out of the history. */
    private boolean hasBytesForRunId(JobHistory job) {
        long more = RunIdMemory.bytesOf(countRunIds(job) + 1) - RunIdMemory.bytesOf(countRunIds(job));
        return !table.state.rules.remembersRunIds()
                || job.runs().size() < JobHistory.MAX_RUNS
                || more == 0
                || hasBytes(more);
    }

    private int countRunIds(JobHistory job) {
        RunIdMemory ids = runIds.get(job.name());
        return ids == null ? 0 : ids.size();
    }

    private boolean hasBytes(long more) {
        return bytes + more <= maxBytes() && table.memory.hasRoomFor(more);
    }

    private long maxBytes() {
        return table.state.limits.get(TableLimit.TABLE_BYTES) / 2;
    }

    private static long bytesOf(ResourceName name) {
        return JOB_BYTES + name.bytesAsText().length();
    }

    private void count(long change) {
        bytes += change;
        table.memory.add(change);
    }
}
