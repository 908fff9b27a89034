package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The jobs of one kind of client in one cell, which compete for one lock.
 *
 * @param holder the job that asks first. If jobs start after the fault, only a scheduled job has one.
 * @param next the job on the healthy host
 * @param latecomer the call of {@code --once-per} that follows the other two
 */
record Contest(Cell cell, Client client, Job holder, Job next, Job latecomer) {
    /** How long a holder must keep its lock. This outlasts a lease and the locks of a lost node. */
    static final long KEEP_MILLIS = Timers.NODE_FAILURE + Judge.SLACK_MILLIS;

    /** How long a frozen holder must keep its lock. */
    private static final long FROZEN_KEEP_MILLIS = Timers.KEEPALIVE + 2 * Judge.SLACK_MILLIS;

    /** How often another host tries the crontab line with a keep time, which must not run again. */
    private static final Duration CRONTAB_INTERVAL = Duration.ofSeconds(10);

    /** The time that the jobs need to exit when their host shuts down. */
    private static final long EXIT_MILLIS = 500;

    /** Stops the holders as their host's shutdown does. Each flom gets TERM, and each job soon ends properly. */
    static void shutDownHolders(List<Contest> contests) {
        contests.stream().filter(contest -> contest.client.isCommand()).forEach(contest -> contest.holder.terminate());
        Pause.until(System.currentTimeMillis() + EXIT_MILLIS);
        contests.forEach(contest -> contest.holder.finish());
        awaitExits(
                contests.stream().filter(contest -> !contest.client.isSpring()).toList(), Timers.SESSION);
        awaitExits(contests, Timers.SPRING_SHUTDOWN + Judge.SLACK_MILLIS);
    }

    private static void awaitExits(List<Contest> contests, long millis) {
        await("the holders to exit")
                .atMost(Duration.ofMillis(millis))
                .untilAsserted(() -> assertThat(contests)
                        .filteredOn(contest -> !contest.holder.hasExited())
                        .map(Contest::client)
                        .isEmpty());
    }

    Promise promise() {
        return client == Client.ONCE_PER ? RunTable.promise(cell) : FailureTable.promise(cell, client);
    }

    /** Whether the lock must change hands without waiting for a lease or a connection to time out. */
    boolean isHandedOverAtOnce() {
        return !promise().mustSurvive() && promise().nextMillis() <= Timers.STOP_TIME + Timers.HANDOVER;
    }

    /** Returns until when the next job must be watched, in epoch milliseconds. */
    long nextDeadline(Timeline timeline) {
        long due = timeline.nextDue(promise()) + Judge.SLACK_MILLIS;
        if (!promise().mustSurvive()) {
            return due;
        } else if (client == Client.ONCE_PER) {
            return Math.max(due, timeline.stopFrom() + Timers.RUN_LEASE + Judge.SLACK_MILLIS);
        }
        return Math.max(
                due, timeline.nextFrom() + (cell.fault() == Fault.CLIENT_FROZEN ? FROZEN_KEEP_MILLIS : KEEP_MILLIS));
    }

    /** Returns until when the holder must be watched. The slack is doubled, so that an overdue holder can show it. */
    long holderDeadline(Timeline timeline) {
        return timeline.stopFrom() + (promise().mustSurvive() ? 0 : promise().stopMillis()) + 2 * Judge.SLACK_MILLIS;
    }

    /** Whether the healthy host no longer waits for the lock, or for the outcome of the run. */
    boolean isDecided() {
        return switch (client) {
            case CRONTAB -> true;
            case ONCE_PER -> next.hasExited();
            default -> next.hasStarted();
        };
    }

    boolean hasEnded() {
        return isDecided() && jobs().noneMatch(Job::isRunning);
    }

    /** The judge counts each waiter that failed. Its replacement shows whether the lock is safe and becomes free. */
    void replaceFailedWaiter() {
        if (!client.isScheduled()) {
            next.retryAfter(Duration.ofSeconds(1));
        }
    }

    /** Calls the crontab line with a keep time again if that is due. */
    void repeatCrontabLine() {
        repeatCrontabLineAfter(CRONTAB_INTERVAL);
    }

    /** Tells the holder to finish, calls the crontab line with a keep time once more, and waits for the handover. */
    void finish() {
        boolean handsOver = holder.isRunning();
        holder.finish();
        repeatCrontabLineAfter(Duration.ZERO);
        if (handsOver) {
            Pause.briefly(Timers.HANDOVER + Judge.SLACK_MILLIS, this::isDecided);
        }
    }

    /** Cron does not repeat a line that failed, so a repetition must not make up for a job that never ran. */
    private void repeatCrontabLineAfter(Duration interval) {
        if (client == Client.CRONTAB && holder.hasStarted()) {
            next.retryAfter(interval);
        }
    }

    Set<Violation> violations(Timeline timeline) {
        Judge judge = new Judge(promise(), cell, timeline);
        return switch (client) {
            case CRONTAB -> judge.scheduled(holder.trace(), next.trace(), Exemptions.mayRunAgain(cell));
            case ONCE_PER -> new RunJudge(cell, timeline).judge(holder.call(), next.call(), latecomer.call());
            default -> judge.queued(holder.trace(), next.trace());
        };
    }

    /** Returns the figures, with times that are relative to the fault. */
    String describe(long struck, Timeline timeline) {
        String details = client == Client.ONCE_PER
                ? "told after %d ms; latecomer: %s"
                        .formatted(
                                next.call().exited() - struck, latecomer.trace().describe(struck))
                : Exemptions.fencing(cell, client).orElse("");
        return "  %-15s holder (%s): %s; next: %s; overlap: %d ms %s %s"
                .formatted(
                        Cell.word(client),
                        promise().mustSurvive() ? "must survive" : "must stop",
                        holder.trace().describe(struck),
                        next.trace().describe(struck),
                        Judge.overlap(holder.trace(), next.trace()),
                        violations(timeline),
                        details);
    }

    /** Returns the jobs whose clients have been started. */
    Stream<Job> jobs() {
        return Stream.of(holder, next, latecomer).filter(Job::wasLaunched);
    }
}
