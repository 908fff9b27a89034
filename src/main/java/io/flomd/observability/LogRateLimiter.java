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
    /** Maximum number of kinds; further ones are counted together. */
    static final int MAX_KINDS = 1000;

    private static final String OTHERS = "others";
    private static final int IPV6_BYTES = 16;
    /** The peer address that log messages show for clients of the Unix domain socket. */
    private static final String LOCAL = "local";
    /** One source may use 1/SHARE of the lines, but always at least one line. */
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
        // A message without arguments may have been built by concatenation, so its text cannot identify a kind.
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
     * Returns the source in a message's first argument: an IPv4 address, or the first 64 bits of an IPv6 address; null
     * if the message names no client.
     */
    private static @Nullable Object source(@Nullable Object argument) {
        // The argument may continue with the client's process name after the address.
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
        /** Lines in this second by source. */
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
