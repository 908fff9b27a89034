package io.flomd.config;

import io.flomd.config.settings.FlomProperties;
import io.flomd.observability.Meters;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.reactor.netty.NettyServerCustomizer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;
import reactor.netty.http.server.HttpServer;

/**
 * Closes the HTTP connections that are still open when the shutdown timeout expires, including those to the management
 * port. Without this class, the web server would wait 30 seconds, and then wait again for clients that do not read.
 */
final class HttpShutdown implements SmartLifecycle, NettyServerCustomizer {
    private static final Logger LOG = LoggerFactory.getLogger(HttpShutdown.class);
    private static final String LIMIT = "stop-timeout";

    private final Duration timeout;
    private final Meters meters;
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private volatile boolean running;
    private volatile boolean hasTimedOut;

    HttpShutdown(FlomProperties.Http http, Meters meters) {
        this.timeout = http.stopTimeout();
        this.meters = meters;
        meters.registerLimit(LIMIT);
    }

    @Override
    public HttpServer apply(HttpServer server) {
        return server.doOnChannelInit((observer, channel, remote) -> add(channel));
    }

    private void add(Channel channel) {
        channels.add(channel);
        if (hasTimedOut) {
            disconnect(channel);
        }
    }

    @Override
    public void start() {
        running = true;
    }

    /** Starts the shutdown timeout and returns immediately. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // no thread waits for it
    public void stop() {
        running = false;
        Executor later = CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        CompletableFuture.runAsync(this::disconnectAll, later);
    }

    private void disconnectAll() {
        hasTimedOut = true;
        int left = channels.size();
        if (left > 0) {
            meters.limitReached(LIMIT);
            LOG.warn("closing {} HTTP connections that did not finish in time (flom.http.stop-timeout)", left);
        }
        channels.forEach(HttpShutdown::disconnect);
    }

    /**
     * Closes a single channel. Channels are closed one by one because closing the whole channel group would add
     * listeners to event loops that are already stopping.
     */
    @SuppressWarnings("FutureReturnValueIgnored")
    private static void disconnect(Channel channel) {
        channel.close();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /**
     * Returns a lifecycle phase in which Spring stops this bean after the lock listener, so that the HTTP shutdown
     * timeout starts only then.
     */
    @Override
    public int getPhase() {
        return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE + 1;
    }
}
