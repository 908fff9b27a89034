package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobMessage.Details;
import io.flomd.resource.JobMessage.Step;
import io.flomd.resource.JobPeriod;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.JobAnswer;
import io.flomd.table.model.JobGap;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobLoss;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.JobRun.Outcome;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules of scheduled jobs. Each command passes through the codec, and the table through a snapshot. */
class JobsTest {
    private static final ResourceName JOB = ResourceName.of("/nightly");
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 86_400_000;
    private static final LockLimits LIMITS = LockLimits.INITIAL.with(TableLimit.LEASES, 100);

    private LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
    private long now = Instant.parse("2026-12-29T03:00:00Z").toEpochMilli();
    private long callers;

    private void apply(LockCommand command) {
        table.apply(CommandCodec.read(CommandCodec.write(command)));
        long bytes = table.bytes();
        table = LockTable.restore(table.segments());
        assertThat(table.bytes()).isEqualTo(bytes);
    }

    private JobHistory job() {
        return table.jobs().find(JOB, now);
    }

    private final class Caller {
        final LeaseKey key = new LeaseKey(++callers << 8, 1);
        ResourceName name = JOB;
        RunId run = new RunId(1440, now / DAY * 1440, "");
        JobPeriod period = JobPeriod.parse("day");
        Details details = Details.NONE;
        long overdue = 2 * DAY;
        long skew;
        int retries;

        Caller(String host) {
            apply(new LeaseCommand.Open(
                    key,
                    0,
                    new SessionInfo("tcp", "192.0.2.7:1", null, null, "root@" + host + " job[" + callers + "]", 0),
                    1_000_000));
        }

        JobMessage message(Step step, int status) {
            return new JobMessage(step, name, period, run, 1, now + skew, retries, overdue, status, details);
        }

        Caller oncePer(String text, long program) {
            period = JobPeriod.parse(text);
            run = new RunId(period.minutes(), period.boundaryOf(now / MINUTE), "");
            details = new Details(program, (run.boundary() + period.shift()) * MINUTE, 0, false);
            return this;
        }

        Caller retryingAfter(long millis) {
            retries = 1;
            details = new Details(0, 0, millis, false);
            return this;
        }

        Caller overdueAfter(long millis, boolean isStated) {
            overdue = millis;
            details = new Details(0, 0, 0, isStated);
            return this;
        }

        JobAnswer answer() {
            return table.jobs().answer(key, message(Step.CHECK, 0), now);
        }

        JobVerdict tell(Step step) {
            return tell(message(step, 0));
        }

        JobVerdict tell(JobMessage message) {
            apply(new LeaseCommand.TellJob(key, 0, now, message));
            return table.jobs().answer(key, message, now).verdict();
        }

        boolean isBlockedBySilentClient(long outageMicros) {
            return table.jobs().isBlockedBySilentClient(key, message(Step.WAIT, 0), tell(Step.WAIT), outageMicros);
        }

        JobVerdict begin(LockMode mode) {
            apply(new LeaseCommand.Acquire(
                    key, 1, 0, new AcquireRequest(name, mode, 0, true, true, 0), new LockTimes(0, 500_000, 0)));
            return tell(Step.BEGIN);
        }

        void run(Step end, int status) {
            assertThat(begin(LockMode.EX)).isEqualTo(JobVerdict.STARTED);
            assertThat(tell(message(end, status))).isEqualTo(JobVerdict.RECORDED);
            apply(new LeaseCommand.End(key, 0));
        }
    }

    @ParameterizedTest
    @CsvSource({"release,", "close,", "hold time, EXPIRED", "revocation, REVOKED", "recovery, REVOKED"})
    void recordsLostRunHoweverItsLockEndsAndAcceptsOnlyItsHoldersLateReport(String how, @Nullable JobLoss loss) {
        Caller holder = new Caller("a");
        holder.begin(LockMode.EX);
        apply(
                switch (how) {
                    case "release" -> new LeaseCommand.Release(holder.key, 1, 0, false);
                    case "close" -> new LeaseCommand.End(holder.key, 0);
                    case "hold time" -> new LockCommand.Tick(0, 500_000, true);
                    case "revocation" -> new LockCommand.RevokeLock(holder.key.session(), JOB, 1, 0, "test");
                    default -> new LockCommand.Recover(0);
                });
        assertThat(job().runs().get(0).loss()).isEqualTo(loss);
        assertThat(job().runs()).extracting(JobRun::outcome).containsExactly(Outcome.LOST);
        Caller other = new Caller("b");
        assertThat(other.tell(Step.END)).isEqualTo(JobVerdict.REFUSED);
        assertThat(other.tell(Step.CHECK)).isEqualTo(JobVerdict.FAILED);
        holder.tell(Step.END);
        assertThat(other.tell(Step.CHECK)).isEqualTo(JobVerdict.SUCCEEDED);
    }

    @Test
    void lostRunIsDueAgainOnlyIfItsOwnHolderGivesTheAttemptBack() {
        Caller holder = new Caller("a");
        holder.begin(LockMode.EX);
        apply(new LeaseCommand.End(holder.key, 0));
        Caller other = new Caller("b");
        other.tell(Step.CANCEL);
        assertThat(other.tell(Step.CHECK)).isEqualTo(JobVerdict.FAILED);
        holder.tell(Step.CANCEL);
        assertThat(other.tell(Step.CHECK)).isEqualTo(JobVerdict.DUE);
    }

    @Test
    void beginsNoAttemptWithoutTheExclusiveLock() {
        assertThat(new Caller("a").begin(LockMode.PR)).isEqualTo(JobVerdict.DUE);
        assertThat(new Caller("b").begin(LockMode.EX)).isEqualTo(JobVerdict.DUE);
        assertThat(job().runs()).isEmpty();
    }

    @Test
    void failuresToStartUseNeitherAttemptsNorHistory() {
        new Caller("a").run(Step.CANCEL, 0);
        new Caller("a").run(Step.CANCEL, 0);
        assertThat(job().hasFailed(now)).isTrue();
        new Caller("b").run(Step.END, 3);
        Caller retry = new Caller("c");
        assertThat(retry.tell(Step.CHECK)).isEqualTo(JobVerdict.FAILED);
        retry.retries = 1;
        retry.begin(LockMode.EX);
        assertThat(job().runs()).extracting(JobRun::attempt).containsExactly(2, 1, 1);
        assertThat(job().hasFailed(now)).isFalse();
    }

    @Test
    void givesEachHostOnePlaceToWait() {
        new Caller("a").begin(LockMode.EX);
        Caller first = new Caller("b");
        assertThat(first.tell(Step.WAIT)).isEqualTo(JobVerdict.RUNNING);
        assertThat(first.tell(Step.WAIT)).isEqualTo(JobVerdict.RUNNING);
        assertThat(new Caller("b").tell(Step.WAIT)).isEqualTo(JobVerdict.HOST_WAITS);
        assertThat(new Caller("a").tell(Step.WAIT)).isEqualTo(JobVerdict.RUNNING);
        apply(new LeaseCommand.End(first.key, 0));
        assertThat(new Caller("b").tell(Step.WAIT)).isEqualTo(JobVerdict.RUNNING);
    }

    @ParameterizedTest
    @CsvSource({"7, HOST_WAITS", "8, RUNNING"})
    void deadWaiterGivesUpThePlaceOfItsHostFromTableLevel8On(int level, JobVerdict verdict) {
        table = new LockTable(level, LIMITS, TableZone.UTC, 1);
        new Caller("a").begin(LockMode.EX);
        Caller dead = new Caller("b");
        dead.tell(Step.WAIT);
        apply(new LeaseCommand.Withdraw(dead.key, 0, List.of()));
        assertThat(new Caller("b").tell(Step.WAIT)).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"333333, -1, false", "333334, -1, true", "1, 0, true"})
    void blockerIsSilentAfterAMissedRenewalOrAnOutage(long nowMicros, long outageMicros, boolean isSilent) {
        new Caller("a").begin(LockMode.EX);
        new Caller("b").tell(Step.WAIT);
        apply(new LockCommand.Tick(0, nowMicros, true));
        assertThat(new Caller("b").isBlockedBySilentClient(outageMicros)).isEqualTo(isSilent);
        assertThat(new Caller("c").isBlockedBySilentClient(outageMicros)).isEqualTo(isSilent);
        now += DAY;
        assertThat(new Caller("c").isBlockedBySilentClient(outageMicros)).isEqualTo(isSilent);
    }

    @Test
    void onlyAnEarlierRunIsAnOverrun() {
        Caller yesterday = new Caller("west");
        now += DAY;
        new Caller("a").begin(LockMode.EX);
        assertThat(yesterday.tell(Step.CHECK)).isEqualTo(JobVerdict.DUE);
        now += DAY;
        assertThat(new Caller("b").tell(Step.CHECK)).isEqualTo(JobVerdict.OVERRUN);
    }

    @ParameterizedTest
    @CsvSource({"600000, DUE", "-600000, DUE", "600001, REFUSED", "-600001, REFUSED"})
    void refusesCallerWhoseClockIsFarOff(long skew, JobVerdict verdict) {
        Caller caller = new Caller("a");
        caller.skew = skew;
        assertThat(caller.tell(Step.CHECK)).isEqualTo(verdict);
        assertThat(job() == null).isEqualTo(verdict == JobVerdict.REFUSED);
    }

    @Test
    void refusesPeriodWhoseRecordWasDropped() {
        Caller late = new Caller("late");
        runDays(JobHistory.MAX_RUNS);
        assertThat(late.tell(Step.CHECK)).isEqualTo(JobVerdict.SUCCEEDED);
        runDays(1);
        assertThat(job().runs()).hasSize(JobHistory.MAX_RUNS);
        assertThat(late.tell(Step.CHECK)).isEqualTo(JobVerdict.REFUSED);
    }

    @Test
    void runsFromATimeWhenAllClocksWereAheadBlockNothing() {
        now += 365 * DAY;
        runDays(JobHistory.MAX_RUNS + 1);
        now -= 365 * DAY;
        runDays(JobHistory.MAX_RUNS + 2);
        assertThat(job().successMillis()).isEqualTo(now - DAY);
    }

    private void runDays(int days) {
        for (int day = 0; day < days; day++, now += DAY) {
            new Caller("a").run(Step.END, 0);
        }
    }

    @Test
    void retiredJobIsOverdueAndThenExpiresAndMakesRoom() {
        table = new LockTable(LIMITS.with(TableLimit.TABLE_BYTES, 3 * Jobs.JOB_BYTES), TableZone.UTC, 1);
        new Caller("a").run(Step.END, 0);
        now += 2 * DAY;
        assertThat(job().isOverdue(now)).isFalse();
        assertThat(job().isOverdue(now + 1)).isTrue();
        now += JobHistory.EXPIRY.toMillis();
        Caller other = new Caller("a");
        other.name = ResourceName.of("/other");
        assertThat(other.tell(Step.CHECK)).isEqualTo(JobVerdict.AT_LIMIT);
        now++;
        assertThat(job()).isNull();
        assertThat(other.tell(Step.CHECK)).isEqualTo(JobVerdict.DUE);
    }

    @Test
    void refusesOnlyNewJobsAtTheLimit() {
        for (int i = 1; i < Jobs.MAX_JOBS; i++) {
            table.jobs.put(JobHistory.empty(ResourceName.of("/job" + i), now));
        }
        new Caller("a").run(Step.END, 0);
        Caller other = new Caller("a");
        other.name = ResourceName.of("/other");
        assertThat(other.tell(Step.CHECK)).isEqualTo(JobVerdict.AT_LIMIT);
        apply(new LockCommand.ForgetJob(JOB, 0));
        assertThat(other.tell(Step.CHECK)).isEqualTo(JobVerdict.DUE);
    }

    @ParameterizedTest
    @CsvSource({
        "1, day, 1,",
        "0, day, 2,",
        "1, day, 0,",
        "1, day, 2, another program",
        "1, day@02:00, 1,",
        "1, day@03:10, 1,",
        "1, day@03:11, 1, had the period day and"
    })
    void warnsOfASuccessOfAnotherProgramOrFromBeforeAChangedPeriod(
            long first, String period, long second, String warning) {
        new Caller("a").oncePer("day", first).run(Step.END, 0);
        now += 60 * MINUTE;
        JobAnswer answer = new Caller("b").oncePer(period, second).answer();
        assertThat(answer.verdict()).isEqualTo(JobVerdict.SUCCEEDED);
        if (warning == null) {
            assertThat(answer.warning()).isNull();
        } else {
            assertThat(answer.warning()).contains(warning);
        }
    }

    /** The run began at 03:00 UTC, and the caller's day begins this many minutes after midnight UTC. */
    @ParameterizedTest
    @CsvSource({"a, 0, false", "a, 250, false", "a, 251, true", "a, 480, true", "b, 480, false"})
    void warnsAHostOfItsOwnSuccessFromBeforeAChangeOfItsZone(String host, long minutes, boolean warns) {
        new Caller("a").oncePer("day", 0).run(Step.END, 0);
        Caller skipped = new Caller(host).oncePer("day", 0);
        skipped.details = new Details(0, skipped.details.periodStartMillis() + minutes * MINUTE, 0, false);
        now += DAY;
        assertThat(skipped.answer().verdict()).isEqualTo(JobVerdict.SUCCEEDED);
        if (warns) {
            assertThat(skipped.answer().warning()).contains("the time zone has changed");
            Caller byHand = new Caller("a");
            byHand.run = RunId.named("by-hand");
            byHand.run(Step.END, 0);
        }
        assertThat(skipped.answer().warning()).isNull();
    }

    @Test
    void warningOfAChangedPeriodEndsWhenANamedRunHasDoneTheWork() {
        new Caller("a").run(Step.END, 0);
        now += 120 * MINUTE;
        Caller skipped = new Caller("b").oncePer("day@04:00", 0);
        for (int status : new int[] {3, 0}) {
            assertThat(skipped.answer().warning()).contains("run ID");
            Caller byHand = new Caller("b").oncePer("day@04:00", 0);
            byHand.run = RunId.named("by-hand-" + status);
            byHand.run(Step.END, status);
        }
        assertThat(skipped.answer().warning()).isNull();
    }

    @Test
    void successInAnEarlierTimeZoneCausesNoWarning() {
        new Caller("east").oncePer("day", 1).run(Step.END, 0);
        Caller west = new Caller("west");
        now += 360 * MINUTE;
        west.details = new Details(1, now, 0, false);
        assertThat(west.answer())
                .extracting(JobAnswer::verdict, JobAnswer::warning)
                .containsExactly(JobVerdict.SUCCEEDED, null);
    }

    @Test
    void successFromTableLevel6MatchesEveryProgramAndPeriod() {
        table = new LockTable(6, LIMITS, TableZone.UTC, 1);
        new Caller("a").run(Step.END, 0);
        apply(new LockCommand.RaiseLevel(7, 0));
        now += 120 * MINUTE;
        assertThat(new Caller("b").oncePer("day@04:00", 2).answer())
                .extracting(JobAnswer::verdict, JobAnswer::warning)
                .containsExactly(JobVerdict.SUCCEEDED, null);
    }

    @Test
    void failureOutlastsSuccessesOfAnotherLengthForTwoOfItsPeriods() {
        new Caller("a").run(Step.END, 3);
        JobRun failure = job().lastEnded();
        runEvery(60, 48);
        assertThat(job().runs()).hasSize(JobHistory.MAX_RUNS).contains(failure);
        assertThat(job().hasFailed(now - 1)).isTrue();
        assertThat(job().hasFailed(now)).isFalse();
        runEvery(60, 1);
        assertThat(job().runs()).doesNotContain(failure);
    }

    @Test
    void failureWithoutALaterRunNeverEnds() {
        new Caller("a").run(Step.END, 3);
        assertThat(job().hasFailed(now + 30 * DAY)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatClearsAFailureAndIsRememberedAmongFrequentRuns(boolean isNamed) {
        new Caller("a").run(Step.END, 3);
        runEvery(5, 30);
        Caller repeat = new Caller("a").retryingAfter(0);
        repeat.run = isNamed ? RunId.named("by-hand") : repeat.run;
        repeat.run(Step.END, 0);
        assertThat(job().hasFailed(now)).isFalse();
        runEvery(5, 30);
        assertThat(job().hasFailed(now)).isFalse();
        assertThat(job().success(repeat.run)).isNotNull();
    }

    @Test
    void historyKeepsItsLimitIfEveryRunHasAnotherLength() {
        for (int minutes = 1; minutes <= 1_440; minutes++) {
            if ((minutes < 60 ? 60 : 1_440) % minutes == 0) {
                new Caller("a").oncePer(minutes + "m", 0).run(Step.END, 1);
            }
        }
        assertThat(job().runs()).hasSize(JobHistory.MAX_RUNS);
        assertThat(job().dropped()).isNotEmpty();
    }

    private void runEvery(int minutes, int times) {
        for (int i = 0; i < times; i++, now += minutes * MINUTE) {
            new Caller("a").oncePer(minutes + "m", 0).run(Step.END, 0);
        }
    }

    @Test
    void beginsNoRetryBeforeItsTimeAndGivesEachHostOnePlaceToWaitForIt() {
        new Caller("a").run(Step.END, 3);
        now += MINUTE - 1;
        Caller retry = new Caller("b").retryingAfter(MINUTE);
        assertThat(retry.begin(LockMode.EX)).isEqualTo(JobVerdict.FAILED);
        assertThat(retry.answer().retryInMillis()).isOne();
        assertThat(retry.tell(Step.WAIT)).isEqualTo(JobVerdict.FAILED);
        assertThat(new Caller("b").retryingAfter(MINUTE).tell(Step.WAIT)).isEqualTo(JobVerdict.HOST_WAITS);
        now++;
        retry.run(Step.END, 3);
        assertThat(new Caller("c").retryingAfter(MINUTE).answer())
                .extracting(JobAnswer::verdict, JobAnswer::retryInMillis)
                .containsExactly(JobVerdict.FAILED, 0L);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, DUE", "1, 600000, FAILED", "1, 600001, DUE"})
    void clockThatIsSetBackDelaysARetryByAtMostTenMinutes(long after, long back, JobVerdict verdict) {
        new Caller("a").run(Step.END, 3);
        now -= back;
        assertThat(new Caller("b").retryingAfter(after).tell(Step.CHECK)).isEqualTo(verdict);
    }

    private Caller withId(String id) {
        Caller caller = new Caller("a");
        caller.run = RunId.named(id);
        return caller;
    }

    private JobVerdict check(String id) {
        Caller caller = withId(id);
        JobVerdict verdict = caller.tell(Step.CHECK);
        apply(new LeaseCommand.End(caller.key, 0));
        return verdict;
    }

    private void runIds(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            withId(prefix + i).run(Step.END, 0);
        }
    }

    /** Gives the job successes that have left its history, one for each of the last minutes. */
    private void rememberIds(int count) {
        table.jobs.runIds.change(JOB, ids -> {
            for (int i = count; i > 0; i--) {
                long end = now - Math.min(i, 43_200) * MINUTE;
                ids.put(new JobRun(
                        RunId.named("old-" + i),
                        1,
                        JobRun.Holder.UNKNOWN,
                        JobRun.Origin.UNKNOWN,
                        end,
                        end,
                        Outcome.SUCCEEDED,
                        0));
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"7, DUE", "8, SUCCEEDED"})
    void remembersRunIdsBeyondTheHistoryFromTableLevel8(int level, JobVerdict verdict) {
        table = new LockTable(level, LIMITS, TableZone.UTC, 1);
        runIds("customer-", 200);
        assertThat(List.of(check("customer-0"), check("customer-179"))).containsOnly(verdict);
        assertThat(check("customer-200")).isEqualTo(JobVerdict.DUE);
    }

    @Test
    void remembersRunIdsThatRanBeforeTheRiseToTableLevel8() {
        table = new LockTable(7, LIMITS, TableZone.UTC, 1);
        runIds("before-", JobHistory.MAX_RUNS);
        apply(new LockCommand.RaiseLevel(8, 0));
        runIds("after-", JobHistory.MAX_RUNS);
        assertThat(check("before-0")).isEqualTo(JobVerdict.SUCCEEDED);
    }

    @Test
    void remembersTheStatusAndTheAttemptsOfAFailedRunId() {
        withId("hard").run(Step.END, 3);
        runIds("first-", 30);
        assertThat(withId("hard").answer())
                .extracting(JobAnswer::verdict, JobAnswer::reason, JobAnswer::holder)
                .containsExactly(
                        JobVerdict.FAILED, "the run for hard failed with status 3 at 2026-12-29T03:00:00Z", null);
        withId("hard").retryingAfter(0).run(Step.END, -1);
        runIds("second-", 30);
        assertThat(withId("hard").retryingAfter(0).answer().reason())
                .startsWith("attempt 2 of the run for hard failed with status -1");
        Caller third = withId("hard");
        third.retries = 2;
        third.run(Step.END, 0);
        runIds("third-", 30);
        assertThat(check("hard")).isEqualTo(JobVerdict.SUCCEEDED);
    }

    @Test
    void runIdThatCouldNotStartStaysDue() {
        withId("broken").run(Step.CANCEL, 0);
        runIds("other-", 30);
        assertThat(check("broken")).isEqualTo(JobVerdict.DUE);
    }

    @Test
    void forgetsARunIdAfter30DaysUnlessItIsAmongTheLast20() {
        runIds("id-", 21);
        now += 30 * DAY;
        assertThat(check("id-0")).isEqualTo(JobVerdict.SUCCEEDED);
        now++;
        assertThat(check("id-0")).isEqualTo(JobVerdict.DUE);
        runDays(25);
        assertThat(job().runs()).noneMatch(run -> run.id().isNamed());
        assertThat(check("id-1")).isEqualTo(JobVerdict.SUCCEEDED);
    }

    @Test
    void runIdsPushOutNoSuccessOfARecentPeriod() {
        Caller yesterday = new Caller("west");
        runDays(1);
        new Caller("east").run(Step.END, 0);
        runIds("customer-", 50);
        assertThat(List.of(yesterday.tell(Step.CHECK), new Caller("east").tell(Step.CHECK)))
                .containsOnly(JobVerdict.SUCCEEDED);
    }

    @Test
    void alertsBeforeItRefusesRunIdsAndForgetsNoneEarly() {
        runIds("listed-", JobHistory.MAX_RUNS);
        rememberIds(44_999);
        assertThat(table.jobs().isNearlyFull(JOB, now)).isFalse();
        rememberIds(RunIdMemory.MAX_IDS - 1);
        assertThat(table.jobs().isNearlyFull(JOB, now)).isTrue();
        withId("last").run(Step.END, 0);
        assertThat(withId("refused").begin(LockMode.EX)).isEqualTo(JobVerdict.AT_LIMIT);
        assertThat(List.of(check("old-49999"), check("listed-0"), check("last")))
                .containsOnly(JobVerdict.SUCCEEDED);
        assertThat(new Caller("period").tell(Step.CHECK)).isEqualTo(JobVerdict.DUE);
        now++;
        assertThat(table.jobs().isNearlyFull(JOB, now)).isFalse();
        assertThat(check("refused")).isEqualTo(JobVerdict.DUE);
    }

    @Test
    void alertsBeforeRunIdsFillTheMemoryOfJobsAndFreesItWithTheJob() {
        table = new LockTable(LIMITS.with(TableLimit.TABLE_BYTES, 6 * Jobs.JOB_BYTES), TableZone.UTC, 1);
        int count = 0;
        int beforeAlert = 0;
        for (; check("id-" + count) == JobVerdict.DUE; count++) {
            beforeAlert += table.jobs().isNearlyFull(JOB, now) ? 0 : 1;
            withId("id-" + count).run(Step.END, 0);
        }
        assertThat(check("id-" + count)).isEqualTo(JobVerdict.AT_LIMIT);
        assertThat(beforeAlert).isBetween(JobHistory.MAX_RUNS + 1, count - 1);
        long bytes = table.bytes();
        apply(new LockCommand.ForgetJob(JOB, 0));
        assertThat(bytes - table.bytes()).isGreaterThan(Jobs.JOB_BYTES + 32L * (count - JobHistory.MAX_RUNS));
    }

    @Test
    void digestOfARunIdNeverChanges() {
        assertThat(RunId.named("abc").digest()).isEqualTo(new RunId.Digest(0xba7816bf8f01cfeaL, 0x414140de5dae2223L));
    }

    @Test
    void recordsNothingBelowTableLevel6() {
        table = new LockTable(5, LIMITS, TableZone.UTC, 1);
        new Caller("a").begin(LockMode.EX);
        assertThat(job()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateRetryPostponesTheDeadlineOnlyIfItIsStatedOrTheJobIsRunning(boolean isStated) {
        long first = now;
        new Caller("a").overdueAfter(36 * HOUR, isStated).run(Step.END, 1);
        now += 13 * HOUR;
        long success = now;
        new Caller("a").retryingAfter(0).overdueAfter(36 * HOUR, false).run(Step.END, 0);
        assertThat(job().dueMillis(now)).isEqualTo((isStated ? success : first) + 36 * HOUR);
        now = first + DAY;
        new Caller("a").overdueAfter(36 * HOUR, false).begin(LockMode.EX);
        assertThat(job().dueMillis(now)).isEqualTo(success + 36 * HOUR);
    }

    @Test
    void successOfAnOldRunDoesNotMakeTheJobOverdue() {
        Caller repeat = new Caller("a").retryingAfter(0).overdueAfter(36 * HOUR, false);
        new Caller("a").overdueAfter(36 * HOUR, false).run(Step.END, 1);
        now += 3 * DAY;
        new Caller("a").overdueAfter(36 * HOUR, false).run(Step.END, 0);
        repeat.run(Step.END, 0);
        assertThat(job().dueMillis(now)).isEqualTo(now + 36 * HOUR);
    }

    @Test
    void statedOverdueTimeLastsUntilAnotherIsStated() {
        new Caller("old").overdueAfter(75 * HOUR, false).run(Step.END, 0);
        new Caller("old").overdueAfter(36 * HOUR, false).tell(Step.CHECK);
        assertThat(job().dueMillis(now)).isEqualTo(now + 75 * HOUR);
        new Caller("new").overdueAfter(36 * HOUR, true).tell(Step.CHECK);
        assertThat(job().dueMillis(now)).isEqualTo(now + 36 * HOUR);
    }

    @ParameterizedTest
    @CsvSource({
        "day, 24, 35, ''",
        "day, 24, 36, 2026-12-31 2026-12-31 1",
        "day, 96, 0, 2026-12-30 2027-01-01 3",
        "day, 24, -100, ''",
        "15m, 1, 0, 2026-12-29T03:15Z 2026-12-29T03:45Z 3",
        "week, 336, 0, 2027-W01 2027-W01 1",
        "month, 1500, 0, 2027-01 2027-02 2"
    })
    void computesThePeriodsWithoutARun(String period, int hoursBetween, int hoursAfter, String expected) {
        new Caller("a").oncePer(period, 0).run(Step.END, 1);
        now += hoursBetween * HOUR;
        new Caller("a").oncePer(period, 0).run(Step.END, 0);
        assertThat(JobGap.of(job(), now + hoursAfter * HOUR).stream()
                        .map(gap -> gap.first() + " " + gap.last() + " " + gap.periods())
                        .collect(Collectors.joining(", ")))
                .isEqualTo(expected);
    }

    @Test
    void leaseAwaitsAnOutcomeWhileItWaitsForOtherJobsUpToTheLimit() {
        new Caller("a").begin(LockMode.EX);
        Caller waiter = new Caller("b");
        waiter.tell(Step.WAIT);
        for (int others = 1; others <= JobWaiters.MAX_PLACES_PER_LEASE; others++) {
            waiter.name = ResourceName.of("/other" + others);
            waiter.tell(Step.WAIT);
            assertThat(table.jobs().awaitsOutcome(waiter.key.session(), List.of(waiter.name)))
                    .isFalse();
            assertThat(table.jobs().awaitsOutcome(waiter.key.session(), List.of(JOB)))
                    .isEqualTo(others < JobWaiters.MAX_PLACES_PER_LEASE);
        }
    }

    @Test
    void statedOverdueTimeEndsWhenTheLengthOfThePeriodChanges() {
        new Caller("a").oncePer("month", 0).overdueAfter(32 * DAY, true).run(Step.END, 0);
        new Caller("a").oncePer("day", 0).overdueAfter(36 * HOUR, false).run(Step.END, 0);
        assertThat(job().dueMillis(now)).isEqualTo(now + 36 * HOUR);
        assertThat(job().calls().isStated()).isFalse();
    }
}
