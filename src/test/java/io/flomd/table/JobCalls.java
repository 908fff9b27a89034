package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.UtcOffsets;
import io.flomd.cron.Timetable;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobMessage.Step;
import io.flomd.resource.JobPeriod;
import io.flomd.resource.JobSchedule;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.table.model.JobGap;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobPause;
import io.flomd.table.model.JobStatus;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Wish;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/** Calls jobs in a lock table at set times. Each command passes through the codec, and the table through a snapshot. */
final class JobCalls {
    static final ResourceName JOB = ResourceName.of("/db/job");

    LockTable table;
    long now;
    private long callers;

    JobCalls(int level) {
        table = new LockTable(level, LockLimits.INITIAL.with(TableLimit.LEASES, 100), TableZone.UTC, 1);
    }

    /** Sets the time to one in January 2027, such as {@code 11T03:00}. The 11th is a Monday. */
    JobCalls at(String time) {
        now = Instant.parse("2027-01-" + time + ":00Z").toEpochMilli();
        return this;
    }

    void apply(LockCommand command) {
        table.apply(CommandCodec.read(CommandCodec.write(command)));
        long bytes = table.bytes();
        table = LockTable.restore(table.segments());
        assertThat(table.bytes()).isEqualTo(bytes);
    }

    void pause(String name, Duration time) {
        apply(new LockCommand.PauseJobs(new JobPause(ResourceName.of(name), now + time.toMillis(), "disks"), 0, now));
    }

    Call call(String period) {
        return new Call(period);
    }

    JobHistory job() {
        return table.jobs().find(JOB, now);
    }

    /** Returns the alert that the job raises, or {@code ok}. */
    String alert() {
        JobStatus status = table.jobs().statusOf(job(), now);
        return status.hasFailed() ? "failed" : status.isOverdue() ? "overdue" : "ok";
    }

    List<String> gaps() {
        return JobGap.of(job(), now).stream()
                .map(gap -> gap.first() + " x" + gap.periods() + (gap.mayBeLonger() ? "+" : "")
                        + (gap.pauseReason() == null ? "" : " " + gap.pauseReason()))
                .toList();
    }

    final class Call {
        final LeaseKey key = new LeaseKey(++callers << 8, 1);
        private final String period;
        ResourceName name = JOB;
        ZoneId zone = ZoneOffset.UTC;
        String id;
        long statedMillis;
        int retries;
        private JobMessage first;

        private Call(String period) {
            this.period = period;
        }

        Call named(String runId) {
            id = runId;
            return this;
        }

        private JobMessage firstMessage() {
            boolean isExpression = JobPeriod.isExpression(period);
            JobSchedule schedule =
                    isExpression ? Timetable.ofDebian(period).scheduleAt(now, UtcOffsets.of(zone)::at) : null;
            JobPeriod calendar = isExpression ? null : JobPeriod.parse(period);
            RunId run = id != null ? RunId.named(id) : isExpression ? schedule.run(0) : calendar.runAt(now / 60_000);
            long overdue = statedMillis != 0 || isExpression ? statedMillis : calendar.overdueMillis();
            return new JobMessage(
                    Step.CHECK,
                    name,
                    calendar,
                    run,
                    1,
                    now,
                    retries,
                    overdue,
                    0,
                    new JobMessage.Details(0, 0, 0, statedMillis != 0),
                    schedule);
        }

        JobVerdict tell(Step step, int status) {
            if (first == null) {
                first = firstMessage();
                apply(new LeaseCommand.Open(
                        key, 0, new SessionInfo("tcp", "192.0.2." + callers + ":1", null, 0), 1_000_000));
            }
            JobMessage message = first.next(step, now - first.clockMillis(), status);
            apply(new LeaseCommand.TellJob(key, 0, now, message));
            return table.jobs().answer(key, message, now).verdict();
        }

        /** Takes the job's lock and these others, and begins an attempt if it has them and the run is due. */
        JobVerdict begin(String... others) {
            tell(Step.CHECK, 0);
            String[] locks = new String[others.length + 1];
            locks[0] = name.text();
            System.arraycopy(others, 0, locks, 1, others.length);
            apply(new LeaseCommand.Acquire(key, 1, 0, Wish.of(locks).request(), LockTimes.NONE));
            return tell(Step.BEGIN, 0);
        }

        void end(int status) {
            assertThat(tell(Step.END, status)).isEqualTo(JobVerdict.RECORDED);
            apply(new LeaseCommand.End(key, 0));
        }

        /** Makes the whole call. Returns {@link JobVerdict#STARTED} if the job has run. */
        JobVerdict run(int status) {
            JobVerdict verdict = begin();
            if (verdict == JobVerdict.STARTED) {
                end(status);
            } else {
                apply(new LeaseCommand.End(key, 0));
            }
            return verdict;
        }
    }
}
