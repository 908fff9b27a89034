package io.flomd.discovery;

import java.net.InetAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the reply rate, per source and in total, so that queries with a forged source address cannot be used to flood
 * that address. An idle source may get one second's worth of replies at once; after that, replies are evenly spaced.
 * Allowing a new burst every second instead would delay the threads that serve locks.
 *
 * <p>Only sources that got a reply in the last second are remembered. Their number is at most twice
 * {@code repliesPerSecond}. Not thread-safe.
 */
final class ReplyLimiter {
    private final int repliesPerSecondPerSource;
    private final TokenBucket all;

    /** The token bucket of each source address. The source whose last reply is oldest comes first. */
    private final Map<InetAddress, TokenBucket> bySource = new LinkedHashMap<>();

    ReplyLimiter(int repliesPerSecond, int repliesPerSecondPerSource, long nowNanos) {
        this.repliesPerSecondPerSource = repliesPerSecondPerSource;
        this.all = new TokenBucket(repliesPerSecond, repliesPerSecond, nowNanos);
    }

    /** Returns whether a reply is allowed, and counts it. */
    boolean allows(InetAddress source, long nowNanos) {
        if (!all.allows(nowNanos)) {
            return false;
        }
        TokenBucket known = bySource.get(source);
        TokenBucket toSource =
                known != null ? known : new TokenBucket(repliesPerSecondPerSource, repliesPerSecondPerSource, nowNanos);
        if (!toSource.allows(nowNanos)) {
            return false;
        }
        forgetFull(nowNanos);
        bySource.remove(source);
        bySource.put(source, toSource);
        toSource.spend(nowNanos);
        all.spend(nowNanos);
        return true;
    }

    /**
     * Forgets the sources whose buckets have refilled. It stops at the first bucket that is not full, because the
     * following ones were used more recently.
     */
    private void forgetFull(long nowNanos) {
        Iterator<TokenBucket> oldest = bySource.values().iterator();
        while (oldest.hasNext() && oldest.next().isFull(nowNanos)) {
            oldest.remove();
        }
    }

    int sourcesRemembered() {
        return bySource.size();
    }
}
