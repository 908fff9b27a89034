package io.flomd.table;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobMessage.Step;
import io.flomd.resource.JobPeriod;
import io.flomd.resource.JobSchedule;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobPause;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Wish;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates traces in which hosts call scheduled jobs. Most callers wait, lock, begin and report in that order. Others
 * crash, repeat or skip a step, have a wrong clock, or call for an old or future period.
 */
final class JobTraces {
    private static final long MINUTE_MILLIS = 60_000;
    private static final long SECOND_MICROS = 1_000_000;
    private static final int COMMANDS = 900;
    private static final int CALLERS = 3;

    /** The table has room for three of the four jobs. */
    private static final LockLimits LIMITS =
            LockLimits.INITIAL.with(TableLimit.LEASES, 100).with(TableLimit.TABLE_BYTES, 7 * Jobs.JOB_BYTES);

    /** Most calls are for this job, so that its history overflows. */
    private static final String FREQUENT_JOB = "/j/a";

    private static final List<String> RARE_JOBS = List.of("/j/b", "c", "d");

    private final Random random;
    private final LockTable table;
    private final List<LockCommand> commands = new ArrayList<>();
    private long wallMillis = 1_800_000_000_000L;
    private long nowMicros;

    private final class Caller {
        final LeaseKey key = new LeaseKey((long) commands.size() << 5, 1);
        final ResourceName job = ResourceName.of(oneIn(5) ? anyOf(RARE_JOBS) : FREQUENT_JOB);
        final @Nullable JobPeriod period = oneIn(12) ? null : new JobPeriod(oneIn(8) ? 1_440 : 60, 0);
        final RunId run = period == null ? RunId.named("r" + random.nextInt(2)) : someRun(period);
        final int retries = random.nextInt(3);
        final long overdueMillis = random.nextInt(3) * (table.level() < 7 ? 60L : 90L) * MINUTE_MILLIS;
        final long keepMicros = oneIn(8) ? 3 * SECOND_MICROS : 0;
        final JobMessage.Details details = someDetails();
        int stage;
        boolean isDone;

        Caller() {
            String process = anyOf(List.of("a@h", "b@h", "a@i")) + " " + random.nextInt(10);
            add(new LeaseCommand.Open(
                    key,
                    nowMicros,
                    new SessionInfo("tcp", oneIn(5) ? "y:1" : "x:1", null, null, process, 0),
                    10 * SECOND_MICROS));
        }

        void proceed() {
            LockEffect.LeaseReply lock = table.lease(key, 1);
            if (lock != null && lock.status() == LeaseStatus.WAITING && !oneIn(10)) {
                return;
            }
            switch (stage++) {
                case 0 -> tell(oneIn(4) ? Step.CHECK : Step.WAIT);
                case 1 -> lock(1, oneIn(8) ? anyOf(List.of("/j", job.text() + " PR", "other")) : job.text());
                case 2 -> tell(Step.BEGIN);
                case 3 -> {
                    if (keepMicros > 0 && oneIn(2)) {
                        add(new LeaseCommand.Release(key, 1, nowMicros, false));
                    }
                    tell(oneIn(4) ? Step.CANCEL : Step.END);
                }
                default -> {
                    add(new LeaseCommand.End(key, nowMicros));
                    isDone = true;
                }
            }
        }

        void misbehave() {
            switch (random.nextInt(8)) {
                case 0 -> add(new LockCommand.RevokeSession(key.session(), nowMicros, "test"));
                case 1 -> add(new LeaseCommand.Release(key, 1, nowMicros, false));
                case 2 -> {
                    long number = commands.size();
                    lock(number, "other");
                    add(new LeaseCommand.Release(key, number, nowMicros, false));
                }
                case 3 -> stage++;
                case 4 -> {
                    if (table.level() >= 8) {
                        add(new LeaseCommand.Withdraw(key, nowMicros, oneIn(2) ? List.of() : List.of(1L)));
                    } else {
                        tell(anyOf(List.of(Step.values())));
                    }
                }
                default -> tell(anyOf(List.of(Step.values())));
            }
        }

        void lock(long number, String lock) {
            Wish wish = oneIn(6) ? Wish.of(lock, "second") : Wish.of(lock);
            add(new LeaseCommand.Acquire(key, number, nowMicros, wish.request(), new LockTimes(0, 0, keepMicros)));
        }

        void tell(Step step) {
            long skewMillis = oneIn(12)
                    ? (JobRules.MAX_CLOCK_DIFFERENCE.toMillis() + random.nextInt(2)) * (oneIn(2) ? 1 : -1)
                    : 0;
            int status = step == Step.END ? random.nextInt(3) : 0;
            add(new LeaseCommand.TellJob(
                    key,
                    nowMicros,
                    wallMillis,
                    new JobMessage(
                            step,
                            job,
                            period,
                            run,
                            oneIn(20) ? 2 : 1,
                            wallMillis + skewMillis,
                            retries,
                            overdueMillis,
                            status,
                            details)));
        }
    }

    private JobTraces(Random random, int level) {
        this.random = random;
        this.table = new LockTable(level, LockLimits.INITIAL, TableZone.UTC, 1);
    }

    /** Returns a trace for this table level, which must be at least 6. */
    static List<LockCommand> generate(Random random, int level) {
        JobTraces trace = new JobTraces(random, level);
        trace.add(new LockCommand.Configure(1, 0, LIMITS, TableZone.UTC));
        if (level >= 7) {
            trace.shareOneName();
        }
        if (level >= 8) {
            trace.nameManyRuns();
            trace.followExpressions();
        }
        trace.callJobs();
        trace.letJobsExpire();
        return trace.commands;
    }

    /**
     * Retries an hourly run, and fills the history with shorter ones. Both happen in the last millisecond before a rule
     * changes, and in the first one after that.
     */
    private void shareOneName() {
        Caller caller = new Caller();
        add(new LeaseCommand.Acquire(
                caller.key, 1, nowMicros, Wish.of(FREQUENT_JOB).request(), LockTimes.NONE));
        long start = wallMillis;
        attempt(caller, 60, start, 1);
        attempt(caller, 60, start + MINUTE_MILLIS - 1, 1);
        attempt(caller, 60, start + MINUTE_MILLIS, random.nextInt(2));
        for (int run = 0; run < JobHistory.MAX_RUNS; run++) {
            attempt(caller, 1, wallMillis + MINUTE_MILLIS, 0);
        }
        attempt(caller, 1, start + 121 * MINUTE_MILLIS - 1, 0);
        attempt(caller, 1, wallMillis + 1, 0);
        add(new LeaseCommand.End(caller.key, nowMicros));
        add(new LockCommand.ForgetJob(ResourceName.of(FREQUENT_JOB), nowMicros));
    }

    private void attempt(Caller holder, int minutes, long atMillis, int status) {
        RunId run = new RunId(minutes, new JobPeriod(minutes, 0).boundaryOf(atMillis / MINUTE_MILLIS), "");
        attempt(holder, minutes, run, atMillis, status);
    }

    /**
     * Follows a daily run with more run IDs than the history holds. The first ones are called again in the last
     * millisecond of their retention time, and in the first one after that.
     */
    private void nameManyRuns() {
        Caller caller = new Caller();
        add(new LeaseCommand.Acquire(
                caller.key, 1, nowMicros, Wish.of(FREQUENT_JOB).request(), LockTimes.NONE));
        long start = wallMillis;
        attempt(caller, 1_440, start, 0);
        for (int id = 0; id < JobHistory.MAX_RUNS + 4; id++) {
            attempt(caller, 1_440, RunId.named("n" + id), start, random.nextInt(2));
        }
        attempt(caller, 1_440, start, 0);
        for (int late = 0; late < 4; late++) {
            long atMillis = start + RunIdMemory.RETENTION.toMillis() + late / 2;
            attempt(caller, 1_440, RunId.named("n" + late), atMillis, 0);
        }
        add(new LeaseCommand.End(caller.key, nowMicros));
    }

    private void attempt(Caller holder, int minutes, RunId run, long atMillis, int status) {
        wallMillis = atMillis;
        JobPeriod period = new JobPeriod(minutes, 0);
        JobMessage begin = new JobMessage(
                Step.BEGIN,
                ResourceName.of(FREQUENT_JOB),
                period,
                run,
                commands.size(),
                atMillis,
                1,
                0,
                0,
                new JobMessage.Details(minutes, 0, MINUTE_MILLIS, false));
        add(new LeaseCommand.TellJob(holder.key, nowMicros, atMillis, begin));
        add(new LeaseCommand.TellJob(holder.key, nowMicros, atMillis, begin.next(Step.END, 0, status)));
    }

    /**
     * Calls three expressions and the period {@code day} under twin names, with missed times, failures and pauses. The
     * times are made up here, because a trace must not depend on a calendar library.
     */
    private void followExpressions() {
        Caller caller = new Caller();
        add(new LeaseCommand.Acquire(
                caller.key, 1, nowMicros, Wish.of("/e", "e").request(), LockTimes.NONE));
        for (int round = 0; round < 60; round++) {
            wallMillis += random.nextInt(oneIn(8) ? 100 : 14) * 60L * MINUTE_MILLIS;
            if (oneIn(6)) {
                long until = wallMillis + random.nextInt(3) * 1_440L * MINUTE_MILLIS;
                add(new LockCommand.PauseJobs(
                        new JobPause(ResourceName.of(oneIn(2) ? "e" : "/e"), until, "why"), nowMicros, wallMillis));
            }
            JobPeriod day = oneIn(4) ? new JobPeriod(1_440, 0) : null;
            JobSchedule schedule = day == null ? daily(oneIn(3) ? 4 + random.nextInt(2) : 3, oneIn(4) ? 5 : 0) : null;
            RunId run = oneIn(8)
                    ? RunId.named("e" + round)
                    : day == null ? schedule.run(0) : day.runAt(wallMillis / MINUTE_MILLIS);
            JobMessage begin = new JobMessage(
                    Step.BEGIN,
                    ResourceName.of(oneIn(2) ? "e" : "/e"),
                    day,
                    run,
                    commands.size(),
                    wallMillis,
                    random.nextInt(2),
                    oneIn(20) ? MINUTE_MILLIS : 0,
                    0,
                    new JobMessage.Details(random.nextInt(3), 0, 0, oneIn(10)),
                    schedule);
            add(new LeaseCommand.TellJob(caller.key, nowMicros, wallMillis, begin));
            add(new LeaseCommand.TellJob(caller.key, nowMicros, wallMillis, begin.next(Step.END, 0, oneIn(4) ? 1 : 0)));
        }
        add(new LeaseCommand.End(caller.key, nowMicros));
        add(new LockCommand.ForgetJob(ResourceName.of("e"), nowMicros));
        add(new LockCommand.ForgetJob(ResourceName.of("/e"), nowMicros));
    }

    private JobSchedule daily(int hour, int hoursBehind) {
        long first =
                new JobPeriod(1_440, 60 * hour).boundaryOf(wallMillis / MINUTE_MILLIS - 60L * hoursBehind) + 60L * hour;
        List<JobSchedule.Time> times = new ArrayList<>();
        for (long minute = first; times.size() < JobSchedule.MIN_TIMES; minute += 1_440) {
            times.add(new JobSchedule.Time((minute + 60L * hoursBehind) * 60, minute, false));
        }
        return new JobSchedule("0 " + hour + " * * *", times);
    }

    private void callJobs() {
        List<Caller> callers = new ArrayList<>();
        while (commands.size() < COMMANDS) {
            callers.removeIf(caller -> caller.isDone);
            if (callers.size() < CALLERS) {
                callers.add(new Caller());
            } else if (oneIn(10)) {
                passTime();
            } else if (oneIn(10)) {
                anyOf(callers).misbehave();
            } else if (oneIn(30)) {
                add(new LockCommand.ForgetJob(ResourceName.of(anyOf(RARE_JOBS)), nowMicros));
            } else {
                anyOf(callers).proceed();
            }
        }
    }

    /** Calls jobs in the last millisecond before they expire, and in the first one after that. */
    private void letJobsExpire() {
        for (int round = 0; round < 6; round++) {
            Caller caller = new Caller();
            JobHistory job = table.jobs().find(caller.job, wallMillis);
            if (job != null) {
                wallMillis = job.calls().lastMillis()
                        + job.calls().overdueMillis()
                        + JobHistory.EXPIRY.toMillis()
                        + round % 2;
            }
            caller.tell(Step.CHECK);
        }
    }

    private JobMessage.Details someDetails() {
        return table.level() < 7 || oneIn(4)
                ? JobMessage.Details.NONE
                : new JobMessage.Details(
                        random.nextInt(3), wallMillis, oneIn(3) ? 20 * MINUTE_MILLIS + random.nextInt(2) : 0, oneIn(8));
    }

    private RunId someRun(JobPeriod period) {
        long hours = oneIn(6) ? anyOf(List.of(-48, -20, -10, -1, 24, 25)) : 0;
        return new RunId(period.minutes(), period.boundaryOf(wallMillis / MINUTE_MILLIS + 60 * hours), "");
    }

    /** The time of day runs faster than the table's time, and sometimes goes back. */
    private void passTime() {
        wallMillis += random.nextInt(-1, 4) * 20L * MINUTE_MILLIS;
        nowMicros += (oneIn(20) ? 10 : 1) * SECOND_MICROS;
        add(new LockCommand.Tick(nowMicros, nowMicros, true));
    }

    private void add(LockCommand command) {
        commands.add(command);
        table.apply(command);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
