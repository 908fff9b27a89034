package io.flomd.cli;

import io.flomd.cli.CommandSettings.KeepIf;
import io.flomd.client.LockRequest;
import io.flomd.resource.ResourceName;
import io.flomd.text.TimeWithUnit;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Applies the options that need a lease to the settings, and rejects combinations that a lease does not support. A run
 * without a lease never loads this class, which keeps its startup fast.
 */
record LeaseOptions(CommandSettings settings, CommandLine line) {
    private static final int DEFAULT_LEASE_MILLIS = 30_000;
    private static final int DEFAULT_TAKE_MILLIS = 3_600_000;

    void apply() throws CommandFailure {
        long keep = time(Options.KEEP, line.millis(Options.KEEP), 0);
        long hold = time(Options.HOLD, line.millis(Options.HOLD), 0);
        int usualLease = settings.leaseMillis > 0 ? settings.leaseMillis : DEFAULT_LEASE_MILLIS;
        int lease = (int) time(Options.LEASE, line.number(Options.LEASE), usualLease);
        int take = (int) time(Options.TAKE, line.number(Options.TAKE), DEFAULT_TAKE_MILLIS);
        if (settings.action == Action.TAKE && line.text(Options.LEASE) != null) {
            throw mistake("--take=TIME says how long the lock is held; leave out the time of --lease");
        }
        if (line.has(Options.TAKE_OVER)) {
            checkTakeOver();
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
                    + "' is an invalid value; allowed is a time of 1ms or more, as 10m");
        }
        return millis.longValue();
    }

    private void checkTakeOver() throws CommandFailure {
        String reason = line.text(Options.REASON);
        if (reason == null || reason.isBlank()) {
            throw mistake("--take-over needs a reason: --reason TEXT. The holder and the log are told");
        }
        if (line.has(Options.UNDER)) {
            throw mistake("--take-over takes a lock from others, and --under runs under your own; use one of them");
        }
        if (settings.resourceNames.size() > 1 || !settings.resourceName().type().hasModes()) {
            throw mistake("--take-over takes one lock, as /backup");
        }
    }

    private void checkTimes(long keep, long hold) throws CommandFailure {
        if (hold > 0 && keep > hold) {
            throw mistake("--keep=" + TimeWithUnit.of(keep) + " is longer than --hold=" + TimeWithUnit.of(hold)
                    + "; allowed is the same time or less");
        }
        if (line.has(Options.KEEP_IF) && keep == 0) {
            throw mistake("--keep-if has no effect without --keep=TIME");
        }
        for (ResourceName name : settings.resourceNames) {
            if (keep > 0 && !canBeKept(name)) {
                throw mistake("--keep: each client gets an element of its own of '" + name
                        + "', and no time keeps it; allowed are one lock, as /backup, and units, as licences[5]");
            }
        }
        if (!settings.resourceCreate && settings.resourceTimeoutMillis != 0) {
            throw mistake("a lease does not wait until others create the resource: -e no needs -o 0, or no lease");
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

    static LockRequest withTimes(LockRequest request, CommandSettings settings) {
        LockRequest timed = request;
        if (settings.keepMillis > 0 && settings.keepIf == KeepIf.ALWAYS) {
            timed = timed.keepFor(Duration.ofMillis(settings.keepMillis));
        }
        if (settings.holdMillis > 0) {
            timed = timed.holdFor(Duration.ofMillis(settings.holdMillis + killingMillis(settings)));
        }
        return timed;
    }

    /**
     * Returns the time needed to terminate the command. It is added to the hold time, so that the lock is held until
     * the command's processes are gone.
     */
    private static long killingMillis(CommandSettings settings) {
        return settings.terminatesOnLoss() ? (long) settings.killAfterMillis + ProcessTree.KILL_LIMIT_MILLIS : 0;
    }
}
