package io.flomd.observability;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Limits the rate of warnings and errors, because clients can trigger them. The limit applies per kind, which is the
 * combination of logger and message template. One client address, taken from the message's first argument, may use at
 * most a quarter of the limit, so that it cannot suppress messages about other clients.
 */
final class LogRateLimiter extends TurboFilter {
    /**
     * Maximum number of message kinds (logger and message template) that have their own rate limit. All further kinds
     * share one limit.
     */
    static final int MAX_KINDS = 1000;

    private static final String OTHERS = "others";
    private static final int IPV6_BYTES = 16;
    /** The peer address that log messages show for clients of the Unix domain socket. */
    private static final String LOCAL = "local";
    /**
     * One client address may use at most the rate limit divided by this number, but it may always log at least one line
     * per second.
     */
    private static final int SHARE = 4;

    private final int maxLinesPerSecond;
    private final LongSupplier nanoTime;
    private final Runnable onDropped;
    private final Map<String, Kind> kinds = new ConcurrentHashMap<>();

    /** @param onDropped called for each dropped line, on the logging thread; must neither fail nor log */
    LogRateLimiter(int maxLinesPerSecond, LongSupplier nanoTime, Runnable onDropped) {
        this.maxLinesPerSecond = maxLinesPerSecond;
        this.nanoTime = nanoTime;
        this.onDropped = onDropped;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        boolean bounded = format != null
                && level.isGreaterOrEqual(Level.WARN)
                && level.isGreaterOrEqual(logger.getEffectiveLevel())
                && !logger.getName().equals(BoundedLogging.class.getName());
        if (!bounded) {
            return FilterReply.NEUTRAL;
        }
        // If a message has no arguments, group it by logger only. Its text may have been built by concatenation, and
        // may then be different every time.
        String name = arguments == null || arguments.length == 0 ? logger.getName() : logger.getName() + ": " + format;
        Kind kind = kinds.get(name);
        if (kind == null) {
            kind = kinds.computeIfAbsent(kinds.size() < MAX_KINDS ? name : OTHERS, absent -> new Kind());
        }
        Object source = arguments == null || arguments.length == 0 ? null : source(arguments[0]);
        if (kind.take(TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong()), maxLinesPerSecond, source)) {
            return FilterReply.NEUTRAL;
        }
        onDropped.run();
        return FilterReply.DENY;
    }

    /**
     * Extracts the client's address from the first argument of a log message. Returns an IPv4 address or the first 64
     * bits of an IPv6 address, or null if the argument names no client.
     */
    private static @Nullable Object source(@Nullable Object argument) {
        // Use only the first word, because the client's process name may follow the address.
        String text = String.valueOf(argument).split(" ", 2)[0];
        int port = text.lastIndexOf(':');
        InetAddress alone = NetUtil.createInetAddressFromIpAddressString(text);
        InetAddress address = alone == null && port >= 0
                ? NetUtil.createInetAddressFromIpAddressString(text.substring(0, port))
                : alone;
        if (address == null || address.isMulticastAddress()) {
            return text.equals(LOCAL) ? text : null;
        }
        byte[] bytes = address.getAddress();
        return ByteBuffer.wrap(bytes, 0, bytes.length == IPV6_BYTES ? IPV6_BYTES / 2 : bytes.length);
    }

    /** Returns the number of dropped lines by kind since the last call. */
    Map<String, Long> takeDropped() {
        Map<String, Long> dropped = new TreeMap<>();
        kinds.forEach((name, kind) -> {
            long count = kind.takeDropped();
            if (count > 0) {
                dropped.put(name, count);
            }
        });
        return dropped;
    }

    private static final class Kind {
        private long second;
        private int lines;
        private long dropped;
        /** Number of lines that each client address has logged in the current second. */
        private final Map<Object, Integer> ofSources = new HashMap<>();

        synchronized boolean take(long now, int max, @Nullable Object source) {
            if (now != second) {
                second = now;
                lines = 0;
                ofSources.clear();
            }
            boolean isOfGreedySource = source != null && ofSources.getOrDefault(source, 0) >= Math.max(1, max / SHARE);
            if (lines >= max || isOfGreedySource) {
                dropped++;
                return false;
            }
            lines++;
            if (source != null) {
                ofSources.merge(source, 1, Integer::sum);
            }
            return true;
        }

        synchronized long takeDropped() {
            long count = dropped;
            dropped = 0;
            return count;
        }
    }
}
