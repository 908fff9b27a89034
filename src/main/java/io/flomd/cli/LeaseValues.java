package io.flomd.cli;

import io.flomd.client.LockRequest;
import io.flomd.resource.ResourceName;
import io.flomd.resource.TimeWithUnit;
import java.time.Duration;

/**
 * Reads the lease options into the settings and rejects what a lease does not support. Commands without a lease never
 * load this class.
 */
record LeaseValues(CommandSettings settings) {
    private static final int LEASE_MILLIS = 30_000;
    private static final int TAKE_MILLIS = 3_600_000;

    void apply() throws CommandFailure {
        int keep = time("keep", 0);
        int hold = time("hold", 0);
        int lease = time("lease", settings.leaseMillis > 0 ? settings.leaseMillis : LEASE_MILLIS);
        int take = time("take", TAKE_MILLIS);
        checkTake();
        if (settings.options.has("take-over")) {
            checkTakeOver();
        }
        checkTimes(keep, hold);
        settings.keepMillis = keep;
        settings.holdMillis = hold;
        // After --take no process renews the lease, so it must not outlast the lock.
        settings.leaseMillis = settings.options.has("take") ? Math.min(lease, take) : lease;
        settings.takeMillis = take;
    }

    private int time(String option, int otherwise) throws CommandFailure {
        Integer millis = settings.options.number(option);
        if (millis == null) {
            return otherwise;
        }
        if (millis < 1) {
            throw mistake("--" + option + ": '" + settings.options.value(option)
                    + "' is an invalid value; allowed is a time of 1ms or more, as 10m");
        }
        return millis;
    }

    private void checkTake() throws CommandFailure {
        if (settings.options.has("take") && (settings.options.has("hold") || settings.options.value("lease") != null)) {
            throw mistake("--take=TIME says how long the lock is held; leave out "
                    + (settings.options.has("hold") ? "--hold" : "the time of --lease"));
        }
    }

    private void checkTakeOver() throws CommandFailure {
        String reason = settings.options.value("reason");
        if (reason == null || reason.isBlank()) {
            throw mistake("--take-over needs a reason: --reason TEXT. The holder and the log are told");
        }
        if (settings.options.has("under")) {
            throw mistake("--take-over takes a lock from others, and --under runs under your own; use one of them");
        }
        if (settings.resourceNames.size() > 1 || !settings.resourceName().type().hasModes()) {
            throw mistake("--take-over takes one lock, as /backup");
        }
    }

    private void checkTimes(int keep, int hold) throws CommandFailure {
        if (hold > 0 && keep > hold) {
            throw mistake("--keep=" + TimeWithUnit.of(keep) + " is longer than --hold=" + TimeWithUnit.of(hold)
                    + "; allowed is the same time or less");
        }
        if (settings.keepsAfterSuccess && (keep == 0 || settings.options.has("take"))) {
            throw mistake("--keep-if=success is for a command with --keep=TIME");
        }
        for (ResourceName name : settings.resourceNames) {
            if (keep > 0 && !canBeKept(name)) {
                throw mistake("--keep: each client gets an element of its own of '" + name
                        + "', and no time keeps it; allowed are one lock, as /backup, and units, as licences[5]");
            }
        }
        if (!settings.resourceCreate && settings.resourceTimeoutMillis != 0 && !settings.options.has("release-key")) {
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
        if (settings.keepMillis > 0 && !settings.keepsAfterSuccess) {
            timed = timed.keepFor(Duration.ofMillis(settings.keepMillis));
        }
        if (settings.holdMillis > 0) {
            timed = timed.holdFor(Duration.ofMillis(settings.holdMillis + killingMillis(settings)));
        }
        return timed;
    }

    /**
     * Returns how long the lock outlives the command's time limit, so that no other client gets it before the command
     * is gone.
     */
    private static long killingMillis(CommandSettings settings) {
        return settings.terminateOnLoss ? (long) settings.killAfterMillis + ProcessTree.KILL_LIMIT_MILLIS : 0;
    }
}
