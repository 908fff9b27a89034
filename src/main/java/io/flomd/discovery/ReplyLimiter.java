package io.flomd.discovery;

import java.net.InetAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits replies, so that queries with a forged source cannot flood that source. After a second of silence a source
 * gets a second's worth of replies at once, then one at a time. Bursts in every second would delay the threads that
 * serve locks.
 *
 * <p>Remembers only sources that got a reply in the last second, at most twice {@code repliesPerSecond}. Not
 * thread-safe.
 */
final class ReplyLimiter {
    private final int repliesPerSecondPerSource;
    private final TokenBucket all;

    /** In order of the last reply. */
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

    /** Stops at the first source that is not full, because later ones are more recent. */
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
