package io.flomd.client.failover;

import io.flomd.client.ClientSettings;
import io.flomd.client.Internals;
import io.flomd.client.transport.Times;
import io.flomd.text.EscapedText;
import java.util.List;

/**
 * For how long a client that is closing still tries to deliver its releases. An open client tries without a limit.
 *
 * <p>The class has no clock, threads or sockets. Thread-safe.
 */
public final class ReleaseWait {
    /** This allows for an election, and is shorter than the time that a service manager allows for a stop. */
    private static final long USUAL_NANOS = 5_000_000_000L;

    private static final int MAX_NAMES = 10;

    private final long closeNanos;
    private final long limitNanos;

    private volatile boolean staysForPromise;
    private volatile long stayUntilNanos = Times.NEVER;
    private volatile boolean hasStoredOutcome;
    private volatile long leaveByNanos = Times.NEVER;

    ReleaseWait(ClientSettings settings) {
        closeNanos = Times.nanos(settings.closeTimeout());
        limitNanos = Internals.hasShortCloseTimeout(settings) ? closeNanos : Math.max(closeNanos, USUAL_NANOS);
    }

    /**
     * Makes the client wait for as long as a promise holds.
     *
     * @param untilNanos when the process must exit nevertheless, or {@link Times#NEVER}
     */
    public void stayForPromise(long untilNanos) {
        stayUntilNanos = untilNanos;
        staysForPromise = true;
    }

    public boolean staysForPromise() {
        return staysForPromise;
    }

    public void onOutcomeStored() {
        hasStoredOutcome = true;
    }

    /**
     * Whether a client that would stay for a whole promise also stays for as long as its lease lasts. The long lease of
     * a scheduled job would otherwise block the next periods.
     */
    public boolean staysForLease() {
        return staysForPromise && stayUntilNanos == Times.NEVER && hasStoredOutcome;
    }

    /** Begins the last attempt, because the process was told to exit. A further signal does not prolong it. */
    public void onSignal(long nowNanos) {
        leaveByNanos = Times.earlier(leaveByNanos, nowNanos + limitNanos);
        staysForPromise = false;
    }

    /** Returns when a signal ends every wait for a server, or {@link Times#NEVER}. */
    public long leaveByNanos() {
        return leaveByNanos;
    }

    /** Returns when a client that was closed at this moment gives up, unless it has a promise. */
    public long untilNanos(long closedNanos) {
        long end = Times.earlier(leaveByNanos, closedNanos + limitNanos);
        return closedNanos + Math.max(closeNanos, end - closedNanos);
    }

    /** Like {@link #untilNanos}, while a promise holds. Returns {@link Times#NEVER} if only its end is a limit. */
    public long promisedUntilNanos(long closedNanos) {
        long usualNanos = untilNanos(closedNanos);
        return staysForPromise && !Times.hasPassed(stayUntilNanos, usualNanos) ? stayUntilNanos : usualNanos;
    }

    /** Returns the warning about the releases of these locks. */
    public static String describe(List<String> names) {
        List<String> shown = names.subList(0, Math.min(names.size(), MAX_NAMES));
        return "no server has confirmed the release of '" + EscapedText.plain(String.join("', '", shown)) + "'"
                + (shown.size() == names.size() ? "" : " and " + (names.size() - shown.size()) + " more")
                + "; other clients may have to wait until the session expires";
    }
}
