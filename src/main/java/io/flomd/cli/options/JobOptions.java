package io.flomd.cli.options;

import io.flomd.cli.terminal.CommandFailure;
import io.flomd.client.JobCall;
import io.flomd.client.OncePer;
import io.flomd.text.EscapedText;
import java.time.Duration;
import java.util.Objects;

/** Applies the options of a scheduled job, and rejects those that would break its promise. */
record JobOptions(CommandSettings settings, CommandLine line) {
    void apply() throws CommandFailure {
        for (Option option : OptionValues.OF_JOBS) {
            if (line.has(option) && !line.has(Options.ONCE_PER) && !line.has(Options.RUN_ID)) {
                throw CommandFailure.error("flom: " + option + " requires --once-per or --run-id");
            }
        }
        if (line.has(Options.RETRY_AFTER) && !line.has(Options.RETRIES)) {
            throw CommandFailure.error("flom: " + Options.RETRY_AFTER + " requires --retries");
        }
        refuseIf(
                settings.resourceName().text().equals(CommandSettings.DEFAULT_RESOURCE),
                "requires -r NAME, which names the job");
        refuseIf(line.has(Options.KEEP), "replaces --keep; use only one of them");
        refuseIf(
                line.has(Options.TAKE_OVER),
                "cannot be used with --take-over, because its callers would stop each other");
        refuseIf(
                settings.withoutServer == CommandSettings.WithoutServer.RUN,
                "cannot be used with --without-server=run, because every host would run the job");
        refuseIf(
                line.has(Options.DAEMON_LIFESPAN) && settings.daemonLifespanMillis != 0,
                "starts no temporary server, because that would forget the runs; omit -d");
        try {
            settings.once = read();
        } catch (IllegalArgumentException e) {
            throw CommandFailure.error("flom: " + EscapedText.of(String.valueOf(e.getMessage())));
        }
        settings.trustsExitStatus = line.has(Options.TRUST_EXIT_STATUS);
        // A shorter lease from a configuration file is meant for other commands. --lease=TIME is applied later.
        settings.leaseMillis = Math.max(settings.leaseMillis, (int) JobCall.DEFAULT_LEASE.toMillis());
    }

    private OncePer read() {
        String period = line.text(Options.ONCE_PER);
        String id = line.text(Options.RUN_ID);
        Integer retries = line.number(Options.RETRIES);
        long retryAfter = Objects.requireNonNullElse(line.millis(Options.RETRY_AFTER), 0L);
        Long overdue = line.millis(Options.OVERDUE_AFTER);
        OncePer once = period == null ? OncePer.runId(Objects.requireNonNull(id)) : OncePer.period(period);
        once = id == null ? once : once.withRunId(id);
        once = retries == null ? once : once.withRetries(retries, Duration.ofMillis(retryAfter));
        return overdue == null ? once : once.overdueAfter(Duration.ofMillis(overdue));
    }

    private void refuseIf(boolean isWrong, String why) throws CommandFailure {
        if (isWrong) {
            throw CommandFailure.error(
                    "flom: " + (line.has(Options.ONCE_PER) ? Options.ONCE_PER : Options.RUN_ID) + " " + why);
        }
    }
}
