package io.flomd.cli.options;

import io.flomd.cli.options.CommandSettings.KeepIf;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.Termination;
import io.flomd.client.JobLocks;
import io.flomd.client.LockRequest;
import io.flomd.resource.ResourceName;
import io.flomd.text.TimeWithUnit;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Applies the options that need a lease to the settings, and rejects combinations that a lease does not support. A run
 * without a lease never loads this class, which keeps its startup fast.
 */
public record LeaseOptions(CommandSettings settings, CommandLine line) {
    private static final int DEFAULT_LEASE_MILLIS = 30_000;
    private static final int DEFAULT_TAKE_MILLIS = 3_600_000;

    void apply() throws CommandFailure {
        long keep = time(Options.KEEP, line.millis(Options.KEEP), 0);
        long hold = time(Options.HOLD, line.millis(Options.HOLD), 0);
        int usualLease = settings.leaseMillis > 0 ? settings.leaseMillis : DEFAULT_LEASE_MILLIS;
        int lease = (int) time(Options.LEASE, line.number(Options.LEASE), usualLease);
        int take = (int) time(Options.TAKE, line.number(Options.TAKE), DEFAULT_TAKE_MILLIS);
        if (settings.action == Action.TAKE && line.text(Options.LEASE) != null) {
            throw mistake("--take=TIME sets how long the lock is held; omit the time from --lease");
        }
        if (line.has(Options.TAKE_OVER)) {
            checkTakeOver();
        }
        if (settings.action == Action.TAKE && line.has(Options.UNDER)) {
            throw mistake("--take cannot be used with --under, because reservations cannot be nested");
        }
        checkTimes(keep, hold);
        settings.keepMillis = keep;
        settings.holdMillis = hold;
        // With --take, the lease must not be longer than the requested time. When flom detaches from the lease, it can
        // lengthen the lease but cannot shorten it.
        settings.leaseMillis = settings.action == Action.TAKE ? Math.min(lease, take) : lease;
        settings.takeMillis = take;
    }

    private long time(Option option, @Nullable Number millis, long otherwise) throws CommandFailure {
        if (millis == null) {
            return otherwise;
        }
        if (millis.longValue() < 1) {
            throw mistake(option + ": '" + line.text(option)
                    + "' is an invalid value; expected a time of at least 1ms, such as 10m");
        }
        return millis.longValue();
    }

    private void checkTakeOver() throws CommandFailure {
        String reason = line.text(Options.REASON);
        if (reason == null || reason.isBlank()) {
            throw mistake("--take-over requires --reason TEXT, which is sent to the holder and logged");
        }
        if (line.has(Options.UNDER)) {
            throw mistake(
                    "--take-over revokes another client's lock, and --under runs under your own; use only one of them");
        }
        if (settings.resourceNames.size() > 1 || !settings.resourceName().type().hasModes()) {
            throw mistake("--take-over requires a single plain lock, such as /backup");
        }
        // With -e no, the remedy is to omit that option, as a later error says.
        if (line.has(Options.RESOURCE_TIMEOUT) && settings.resourceCreate) {
            throw mistake("-o has no effect with --take-over, which waits until the holder has stopped; omit -o");
        }
    }

    private void checkTimes(long keep, long hold) throws CommandFailure {
        if (hold > 0 && keep > hold) {
            throw mistake("--keep=" + TimeWithUnit.of(keep) + " is longer than --hold=" + TimeWithUnit.of(hold)
                    + "; the keep time must not exceed the hold time");
        }
        if (settings.keepIf == KeepIf.SUCCESS && keep == 0) {
            throw mistake("--keep-if has no effect without --keep=TIME");
        }
        for (ResourceName name : settings.resourceNames) {
            if (keep > 0 && !canBeKept(name)) {
                throw mistake(
                        "--keep is not supported for '" + name
                                + "', which gives each client its own element; use a plain lock, such as /backup, or a semaphore, such as licences[5]");
            }
        }
        if (!settings.resourceCreate && settings.resourceTimeoutMillis != 0) {
            throw mistake(
                    "a request with a lease cannot wait for the resource to be created; use -e no with -o 0, or without a lease");
        }
    }

    private static boolean canBeKept(ResourceName name) {
        return switch (name.type()) {
            case SIMPLE, NUMERIC, HIERARCHICAL -> true;
            case SET, SEQUENCE, TIMESTAMP -> false;
        };
    }

    private static CommandFailure mistake(String what) {
        return CommandFailure.error("flom: " + what);
    }

    public static LockRequest withTimes(LockRequest request, CommandSettings settings) {
        LockRequest timed = request;
        if (settings.keepMillis > 0 && settings.keepIf == KeepIf.ALWAYS && !settings.defersKeep) {
            timed = timed.keepFor(Duration.ofMillis(settings.keepMillis));
        }
        if (settings.holdMillis > 0) {
            timed = JobLocks.holdExactly(timed, holdTime(settings));
        }
        return timed;
    }

    /** Returns the hold time that flom requests for {@code --hold}. */
    public static Duration holdTime(CommandSettings settings) {
        return Duration.ofMillis(settings.holdMillis + killingMillis(settings));
    }

    /**
     * Returns the time needed to terminate the command. It is added to the hold time, so that the lock is held until
     * the command's processes are gone.
     */
    private static long killingMillis(CommandSettings settings) {
        return settings.terminatesOnLoss() ? (long) settings.killAfterMillis + Termination.KILL_LIMIT_MILLIS : 0;
    }
}
