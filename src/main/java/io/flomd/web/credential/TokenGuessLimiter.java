package io.flomd.web.credential;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slows down clients that guess tokens. It counts the distinct wrong tokens per minute from each source, which is an
 * IPv4 address or an IPv6 /64 network.
 *
 * <p>Once a source exceeds the limit, every request with a token from that source is delayed. Valid tokens are still
 * accepted, but they are delayed too, because a faster response would reveal that the token is valid. Thread-safe.
 */
public final class TokenGuessLimiter {
    static final Duration PERIOD = Duration.ofMinutes(1);
    /** Maximum number of sources; the oldest are forgotten first. */
    static final int MAX_SOURCES = 10_000;
    /**
     * Maximum number of wrong tokens to remember per source. A token that is not remembered counts again each time it
     * is sent.
     */
    static final int MAX_TOKENS = 100;
    /**
     * Maximum number of responses that a throttled source gets during one pause. If the source sends more requests
     * concurrently, their delays grow in proportion.
     */
    static final int MAX_PER_PAUSE = 10;

    private static final int NETWORK_BYTES = 8;

    private final int max;
    private final Duration pause;
    private final LongSupplier nanoTime;
    private final Map<ByteBuffer, Source> sources = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ByteBuffer, Source> eldest) {
            return size() > MAX_SOURCES;
        }
    };

    private static final class Source {
        private final long beginNanos;
        /** Fingerprints of wrong tokens. */
        private final Set<Long> tokens = new HashSet<>();

        private int wrong;
        private int pausing;

        Source(long beginNanos) {
            this.beginNanos = beginNanos;
        }
    }

    /**
     * Creates a limiter that allows {@code max} wrong tokens per source and minute, and then delays responses by at
     * least {@code pause}.
     */
    public TokenGuessLimiter(int max, Duration pause, LongSupplier nanoTime) {
        this.max = max;
        this.pause = pause;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns how long to delay the response to a request with a token from this address. If the delay is not zero, the
     * caller must call {@link #endPause} after the delay.
     */
    synchronized Duration beginPause(InetAddress address) {
        Source source = current(address);
        if (source == null || source.wrong < max) {
            return Duration.ZERO;
        }
        source.pausing++;
        return pause.multipliedBy(Math.max(MAX_PER_PAUSE, source.pausing)).dividedBy(MAX_PER_PAUSE);
    }

    private @Nullable Source current(InetAddress address) {
        Source source = sources.get(key(address));
        if (source != null && nanoTime.getAsLong() - source.beginNanos >= PERIOD.toNanos()) {
            sources.remove(key(address));
            return null;
        }
        return source;
    }

    synchronized void endPause(InetAddress address) {
        Source source = sources.get(key(address));
        if (source != null && source.pausing > 0) {
            source.pausing--;
        }
    }

    /**
     * Counts a wrong token from this address. Returns whether the address has now exceeded its limit of wrong tokens.
     */
    synchronized boolean recordFailure(InetAddress address, String token) {
        Source source = current(address);
        if (source == null) {
            source = new Source(nanoTime.getAsLong());
            sources.put(key(address), source);
        }
        long fingerprint = Tokens.fingerprint(token);
        if (source.tokens.contains(fingerprint)) {
            return false;
        } else if (source.wrong >= max) {
            return true;
        }
        source.wrong++;
        if (source.tokens.size() < MAX_TOKENS) {
            source.tokens.add(fingerprint);
        }
        return false;
    }

    private static ByteBuffer key(InetAddress address) {
        byte[] bytes = address.getAddress();
        return ByteBuffer.wrap(bytes, 0, address instanceof Inet6Address ? NETWORK_BYTES : bytes.length)
                .slice();
    }
}
