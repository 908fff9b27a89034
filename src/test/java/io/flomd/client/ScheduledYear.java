package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobMessage.Step;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a year of one scheduled job. The calendar and the lock table are the real ones, and a caller takes the
 * steps of {@link JobCall}. Five hosts in two zones have skewed clocks, and a sixth is a year ahead. Jobs fail, hosts
 * die, and the server restarts from its snapshot. The results are filed under the period that the scheduler meant.
 */
final class ScheduledYear {
    private static final ResourceName JOB = ResourceName.of("/job");
    private static final AcquireRequest LOCK = new AcquireRequest(JOB, LockMode.EX, 0, true, true, 0);
    private static final LocalDate FIRST_DAY = LocalDate.of(2027, 1, 1);
    private static final long START =
            FIRST_DAY.atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();
    private static final long STEP = 30_000;
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long YEAR = 365 * 24 * HOUR;
    private static final long LEASE = 2 * MINUTE;
    private static final int WRONG_HOST = 5;

    /** What has happened in one period. */
    static final class Result {
        long firstCall = Long.MAX_VALUE;
        int starts;
        int successes;
        int reports;
    }

    final Map<String, Result> results = new TreeMap<>();
    final NavigableSet<Long> alerts = new TreeSet<>();
    int falseSuccesses;
    int restarts;
    int deaths;

    private final Random random;
    private final Queue<Caller> planned = new PriorityQueue<>(Comparator.comparingLong(caller -> caller.begin));
    private final List<Caller> active = new ArrayList<>();
    private LockTable table = new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 100), TableZone.UTC, 1);
    private long now;
    private long uptime;
    private long downSince;
    private long downUntil;

    /** @param at the local time of a daily call, or null for a call every hour */
    ScheduledYear(Random random, String period, int retries, @Nullable LocalTime at, int delayMinutes) {
        this.random = random;
        for (int host = 0; host <= WRONG_HOST; host++) {
            ZoneId zone = ZoneId.of(host % 2 == 0 ? "Europe/Berlin" : "America/New_York");
            OncePer once = OncePer.period(period).withRetries(retries).inZone(zone);
            long skew = random.nextLong(-2 * MINUTE, 2 * MINUTE);
            for (int i = 0; i < (at == null ? 365 * 24 : 365); i++) {
                ZonedDateTime meant = at == null
                        ? Instant.ofEpochMilli(START + i * HOUR).atZone(zone)
                        : FIRST_DAY.plusDays(i).atTime(at).atZone(zone);
                long clock = meant.toInstant().toEpochMilli() + random.nextLong(-2_000, 1 + delayMinutes * MINUTE);
                Result result = results.computeIfAbsent(
                        period.equals("hour")
                                ? meant.toInstant().toString()
                                : meant.toLocalDate().toString(),
                        key -> new Result());
                result.firstCall = Math.min(result.firstCall, clock - skew);
                planned.add(new Caller(host, once, clock - skew, host == WRONG_HOST ? clock + YEAR : clock, result));
            }
        }
    }

    ScheduledYear run() {
        for (now = START - HOUR; now < START + YEAR + 48 * HOUR; now += STEP) {
            while (!planned.isEmpty() && planned.peek().begin <= now) {
                active.add(planned.remove());
            }
            // A job that the server has never heard of cannot be overdue, so the first hours have no outage.
            if (now >= downUntil && now > START + 4 * HOUR && !active.isEmpty() && random.nextInt(150) == 0) {
                restart();
            }
            if (now >= downUntil) {
                uptime += STEP;
                table.apply(new LockCommand.Tick(now * 1_000, uptime * 1_000, true));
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

    private void scrape() {
        JobHistory job = table.jobs().find(JOB, now);
        if (job != null && (job.hasFailed() || job.isOverdue(now))) {
            alerts.add(now);
        }
    }

    private final class Caller {
        final long begin;
        private final int host;
        private final long deadline;
        private final JobMessage first;
        private final Result result;
        private final LeaseKey key = new LeaseKey(random.nextLong(), random.nextLong());
        private boolean isQueued;
        private long workEnd;

        Caller(int host, OncePer once, long begin, long clock, Result result) {
            this.host = host;
            this.begin = begin;
            this.deadline = begin + once.waitMillis(clock);
            this.first = once.firstMessage(JOB, 1, clock);
            this.result = result;
        }

        /** Returns whether the call has ended. */
        boolean step() {
            // One host never dies, so that somebody is left to report.
            if (isQueued && host != 0 && random.nextInt(200) == 0) {
                deaths++;
                return true;
            } else if (now < downUntil) {
                boolean givesUp = now - Math.max(begin, downSince) > (workEnd == 0 ? 6 * MINUTE : LEASE * 4 / 5);
                result.reports += givesUp && host != WRONG_HOST ? 1 : 0;
                return givesUp;
            }
            table.apply(new LeaseCommand.Open(
                    key, now * 1_000, new SessionInfo("tcp", "192.0.2." + host + ":1", null, 0), LEASE * 1_000));
            if (workEnd != 0) {
                return now >= workEnd && finish(random.nextInt(20) == 0 ? 3 : 0);
            }
            JobVerdict verdict = isQueued ? JobVerdict.DUE : enqueue();
            if (isOpen(verdict) && holds()) {
                verdict = tell(Step.BEGIN, 0);
            }
            if (verdict == JobVerdict.STARTED) {
                assertThat(active).noneMatch(other -> other.workEnd > now);
                result.starts++;
                workEnd = now + random.nextLong(1, 8 * MINUTE);
                return false;
            }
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

        private boolean finish(int status) {
            result.successes += status == 0 ? 1 : 0;
            assertThat(tell(Step.END, status)).isEqualTo(JobVerdict.RECORDED);
            return exit(status == 0);
        }

        private boolean exit(boolean withZero) {
            table.apply(new LeaseCommand.End(key, now * 1_000));
            falseSuccesses += withZero && result.successes == 0 ? 1 : 0;
            result.reports += withZero || host == WRONG_HOST ? 0 : 1;
            return true;
        }

        /** Sends a message, and sometimes repeats it as if its answer had been lost. */
        private JobVerdict tell(Step step, int status) {
            JobMessage message = first.next(step, now - begin, status);
            do {
                table.apply(new LeaseCommand.TellJob(key, now * 1_000, now, message));
            } while (random.nextInt(10) == 0);
            return table.jobs().answer(key, message, now).verdict();
        }
    }
}
