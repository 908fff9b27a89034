package io.flomd.client;

import static io.flomd.client.YearPlan.HOUR;
import static io.flomd.client.YearPlan.MINUTE;
import static io.flomd.client.YearPlan.START;
import static io.flomd.client.YearPlan.WRONG_HOST;
import static io.flomd.client.YearPlan.YEAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cli.process.Interruption;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobMessage.Step;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.JobAnswer;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobPause;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;

/**
 * Simulates a year of calls under one name. The calendar, the lock table and the rule for interruptions are the real
 * ones, and a caller takes the steps of {@link JobCall}. Jobs fail or are interrupted, hosts die, and the server
 * restarts from its snapshot. Only work that was finished counts, whatever the server has recorded.
 */
final class ScheduledYear {
    private static final ResourceName JOB = ResourceName.of("/job");
    private static final AcquireRequest LOCK = new AcquireRequest(JOB, LockMode.EX, 0, true, true, 0);
    private static final long STEP = 30_000;
    private static final long LEASE = 2 * MINUTE;

    /** The current rules, and those of 1.2.0 in one part at a time. */
    enum Rules {
        CURRENT,
        /** Status 0 is a success even after a signal. */
        OLD_COMMAND,
        /** The table is at table level 6. */
        OLD_TABLE
    }

    final NavigableSet<Long> alerts = new TreeSet<>();

    /** How many callers have exited silently with status 0, although their work was not finished. */
    int falseSuccesses;

    int falseWarnings;
    int restarts;
    int deaths;
    int interruptions;

    private final YearPlan plan;
    private final Rules rules;
    private final Random random;
    private final Queue<YearPlan.Call> planned = new PriorityQueue<>(Comparator.comparingLong(YearPlan.Call::begin));
    private final List<Caller> active = new ArrayList<>();
    private LockTable table;
    private long now;
    private long uptime;
    private long downSince;
    private long downUntil;

    ScheduledYear(Random random, YearPlan plan, Rules rules) {
        this.random = random;
        this.plan = plan;
        this.rules = rules;
        table = new LockTable(
                rules == Rules.OLD_TABLE ? 6 : LockTable.NEWEST_LEVEL,
                LockLimits.INITIAL.with(TableLimit.LEASES, 100),
                TableZone.UTC,
                1);
        planned.addAll(plan.calls);
    }

    /** Counts the unfinished attempts for which no alert was active in the quarter of an hour of their review. */
    long hiddenFailures() {
        return plan.works.values().stream()
                .filter(work -> work.review != 0 && work.starts > 0 && work.finishes == 0)
                .filter(work ->
                        alerts.subSet(work.review, work.review + 15 * MINUTE).isEmpty())
                .count();
    }

    ScheduledYear run() {
        for (now = START - HOUR; now < START + YEAR + 48 * HOUR; now += STEP) {
            while (!planned.isEmpty() && planned.peek().begin() <= now) {
                YearPlan.Call call = planned.remove();
                if (!call.isRepeat() || call.work().finishes == 0) {
                    active.add(new Caller(call));
                }
            }
            // A job that the server has never heard of cannot be overdue, so the first hours have no outage.
            if (now >= downUntil && now > START + 4 * HOUR && !active.isEmpty() && random.nextInt(150) == 0) {
                restart();
            }
            if (now >= downUntil) {
                uptime += STEP;
                table.apply(new LockCommand.Tick(now * 1_000, uptime * 1_000, true));
                pauseIfPlanned();
                scrape();
            }
            Collections.shuffle(active, random);
            active.removeIf(Caller::step);
        }
        assertThat(active).isEmpty();
        return this;
    }

    private void restart() {
        restarts++;
        downSince = now;
        downUntil = now + random.nextLong(STEP, (random.nextBoolean() ? 1 : 12) * MINUTE);
        table = LockTable.restore(table.segments());
    }

    private void pauseIfPlanned() {
        Long start = plan.pauses.floor(now);
        if (start != null && now < start + HOUR && table.jobs().pauses().of(JOB, now) == null) {
            table.apply(new LockCommand.PauseJobs(new JobPause(JOB, start + 12 * HOUR, "holiday"), now * 1_000, now));
        }
    }

    private void scrape() {
        JobHistory job = table.jobs().find(JOB, now);
        if (job != null && table.jobs().statusOf(job, now).needsAttention()) {
            alerts.add(now);
        }
    }

    private final class Caller {
        private final long begin;
        private final int host;
        private final long deadline;
        private final JobMessage first;
        private final YearPlan.Work work;
        private final LeaseKey key = new LeaseKey(random.nextLong(), random.nextLong());
        private boolean isQueued;
        private boolean isWarned;
        private long workEnd;

        Caller(YearPlan.Call call) {
            host = call.host();
            begin = call.begin();
            work = call.work();
            deadline = begin + call.once().waitMillis(call.clock());
            first = call.once()
                    .firstMessage(JOB, 1, call.clock())
                    .with(
                            rules == Rules.OLD_TABLE
                                    ? JobMessage.Details.NONE
                                    : call.once().details(work.program, call.clock()));
        }

        /** Returns whether the call has ended. */
        boolean step() {
            // One host never dies, so that somebody is left to report.
            if (isQueued && host != 0 && random.nextInt(200) == 0) {
                deaths++;
                return true;
            } else if (now < downUntil) {
                boolean givesUp = now - Math.max(begin, downSince) > (workEnd == 0 ? 6 * MINUTE : LEASE * 4 / 5);
                work.reports += givesUp && host != WRONG_HOST ? 1 : 0;
                return givesUp;
            }
            table.apply(new LeaseCommand.Open(
                    key, now * 1_000, new SessionInfo("tcp", "192.0.2." + host + ":1", null, 0), LEASE * 1_000));
            if (workEnd != 0) {
                return now >= workEnd && endWork();
            }
            JobVerdict verdict = isQueued ? JobVerdict.DUE : enqueue();
            if (isOpen(verdict) && holds()) {
                verdict = tell(Step.BEGIN, 0);
            }
            if (verdict == JobVerdict.STARTED) {
                assertThat(active).noneMatch(other -> other.workEnd > now);
                work.starts++;
                workEnd = now + random.nextLong(1, 8 * MINUTE);
                return false;
            }
            work.pausedCalls += verdict == JobVerdict.PAUSED ? 1 : 0;
            return (!isOpen(verdict) || now >= deadline) && exit(verdict == JobVerdict.SUCCEEDED);
        }

        private JobVerdict enqueue() {
            JobVerdict verdict = tell(Step.CHECK, 0);
            assertThat(verdict == JobVerdict.REFUSED).isEqualTo(host == WRONG_HOST);
            if (!isOpen(verdict)) {
                return verdict;
            }
            isQueued = true;
            table.apply(new LeaseCommand.Acquire(key, 1, now * 1_000, LOCK, LockTimes.NONE));
            return holds() ? verdict : tell(Step.WAIT, 0);
        }

        private boolean isOpen(JobVerdict verdict) {
            return verdict == JobVerdict.DUE || verdict == JobVerdict.RUNNING;
        }

        private boolean holds() {
            return table.lease(key, 1).status() == LeaseStatus.HELD;
        }

        private boolean endWork() {
            int fate = random.nextInt(20);
            if (fate == 0) {
                return report(3);
            } else if (fate == 1) {
                // The job receives TERM, leaves its work unfinished, and exits with 0.
                interruptions++;
                return report(
                        rules == Rules.OLD_COMMAND ? 0 : Interruption.by("TERM").statusOfJob(0));
            }
            work.finishes++;
            work.finishedAt = now;
            return report(Interruption.NONE.statusOfJob(0));
        }

        private boolean report(int status) {
            assertThat(tell(Step.END, status)).isEqualTo(JobVerdict.RECORDED);
            return exit(status == 0);
        }

        private boolean exit(boolean withZero) {
            table.apply(new LeaseCommand.End(key, now * 1_000));
            falseSuccesses += withZero && !isWarned && work.finishes == 0 ? 1 : 0;
            work.reports += (withZero && !isWarned) || host == WRONG_HOST ? 0 : 1;
            return true;
        }

        /** Sends a message, and sometimes repeats it as if its answer had been lost. */
        private JobVerdict tell(Step step, int status) {
            JobMessage message = first.next(step, now - begin, status);
            do {
                table.apply(new LeaseCommand.TellJob(key, now * 1_000, now, message));
            } while (random.nextInt(10) == 0);
            JobAnswer answer = table.jobs().answer(key, message, now);
            isWarned = answer.warning() != null;
            falseWarnings += isWarned && work.finishes > 0 ? 1 : 0;
            return answer.verdict();
        }
    }
}
