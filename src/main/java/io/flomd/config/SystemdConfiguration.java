package io.flomd.config;

import io.flomd.config.settings.FlomProperties;
import io.flomd.config.settings.ServerProperties;
import io.flomd.observability.LockServiceHealth;
import io.flomd.observability.ServiceStatus;
import io.flomd.text.EscapedText;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.Environment;

/** Reports the status of the service to systemd, if systemd requests it. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(SystemdConfiguration.SOCKET)
class SystemdConfiguration {
    /** The environment variable that systemd sets when it expects status reports. */
    static final String SOCKET = "NOTIFY_SOCKET";

    private static final Duration REPORT_INTERVAL = Duration.ofMillis(500);

    @Bean
    NotifySocket notifySocket(Environment environment) {
        return new NotifySocket(environment.getRequiredProperty(SOCKET));
    }

    @Bean
    SystemdReports systemdReports(
            NotifySocket socket, LockServiceHealth health, ServerProperties server, FlomProperties.Http http) {
        return new SystemdReports(
                socket::send, health::status, server.drainTimeout().plus(http.stopTimeout()));
    }

    @Bean
    ApplicationListener<ApplicationReadyEvent> reportsOfTheStart(NotifySocket socket, SystemdReports reports) {
        return ready -> {
            long upNanos = System.nanoTime();
            socket.repeat(() -> reports.report(Duration.ofNanos(System.nanoTime() - upNanos)), REPORT_INTERVAL);
        };
    }

    /** Reports the shutdown. Spring publishes this event before it stops any component. */
    @Bean
    ApplicationListener<ContextClosedEvent> reportOfTheEnd(SystemdReports reports) {
        return closed -> reports.end();
    }

    /** Reports start, state and shutdown to systemd, for a unit with {@code Type=notify}. Thread-safe. */
    static final class SystemdReports {
        /**
         * The maximum time that a node waits for the other nodes before it tells systemd that it has started. The wait
         * is limited because an administrator may first have to add the node to the cluster.
         */
        static final Duration MAX_START = Duration.ofMinutes(1);

        /** Extra time for the steps of the shutdown that have no timeout of their own. */
        private static final Duration SHUTDOWN_MARGIN = Duration.ofSeconds(30);

        /** Keeps the status short, because systemd ignores messages longer than 4096 bytes. */
        private static final int MAX_CHARACTERS = 500;

        private final Consumer<String> systemd;
        private final Supplier<ServiceStatus> status;
        private final Duration maxShutdownTime;
        private String last = "";
        private boolean isStopping;

        /**
         * Creates the reporter.
         *
         * @param systemd receives messages in the format of {@code sd_notify(3)}
         * @param configuredShutdownTime the longest time that a shutdown can take according to the settings
         */
        SystemdReports(Consumer<String> systemd, Supplier<ServiceStatus> status, Duration configuredShutdownTime) {
            this.systemd = systemd;
            this.status = status;
            this.maxShutdownTime = configuredShutdownTime.plus(SHUTDOWN_MARGIN);
        }

        /**
         * Reports the status if it has changed. Repeating READY is harmless, because systemd ignores it once the
         * service has started.
         *
         * @param sinceUp the time since the local startup finished, which does not include joining the cluster
         */
        synchronized void report(Duration sinceUp) {
            ServiceStatus now = status.get();
            boolean hasStarted = now.isReady() || sinceUp.compareTo(MAX_START) >= 0;
            String report = (hasStarted ? "READY=1\n" : "") + "STATUS=" + description(now);
            if (!isStopping && !report.equals(last)) {
                systemd.accept(report);
                last = report;
            }
        }

        synchronized void end() {
            if (!isStopping) {
                isStopping = true;
                systemd.accept("STOPPING=1\nEXTEND_TIMEOUT_USEC=" + maxShutdownTime.toMillis() * 1000
                        + "\nSTATUS=stopping when all lock holders have finished, or at the drain timeout");
            }
        }

        private static String description(ServiceStatus now) {
            ServiceStatus.Cluster cluster = now.cluster();
            ServiceStatus.Discovery discovery = now.discovery();
            String description;
            if (now.draining()) {
                description = "not accepting clients: stopping when all lock holders have finished";
            } else if (cluster != null && cluster.unready() != null) {
                description = "not accepting clients: " + EscapedText.of(cluster.unready());
            } else if (!now.listening()) {
                description = "not accepting clients: not listening";
            } else {
                description = "serving locks on " + now.address() + " port " + now.port();
                if (discovery != null && !discovery.joined()) {
                    description += ", but has not joined multicast group " + discovery.group();
                }
            }
            return description.length() > MAX_CHARACTERS ? description.substring(0, MAX_CHARACTERS) : description;
        }
    }

    /** Sends messages to systemd as described in {@code sd_notify(3)}, on its own thread. Thread-safe. */
    @SuppressWarnings("FutureReturnValueIgnored") // failures are logged
    static final class NotifySocket implements AutoCloseable {
        private static final Logger LOG = LoggerFactory.getLogger(NotifySocket.class);

        private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("flom-systemd", true), EpollIoHandler.newFactory());
        private final AtomicBoolean hasFailed = new AtomicBoolean();
        private final String path;
        private final Channel channel;

        /**
         * @param path the value of {@code NOTIFY_SOCKET}; a leading {@code @} denotes an abstract socket, whose real
         *     name starts with a NUL byte
         */
        NotifySocket(String path) {
            this.path = path;
            ChannelFuture connected = new Bootstrap()
                    .group(thread)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(new DomainSocketAddress(path.replaceFirst("^@", "\0")))
                    // Wait for the connection, because a message sent before then would be lost. The wait is short,
                    // because a datagram socket connects immediately.
                    .awaitUninterruptibly();
            channel = connected.channel();
            connected.addListener(this::check);
        }

        /** Sends lines of {@code KEY=value} without blocking. */
        void send(String message) {
            channel.writeAndFlush(Unpooled.copiedBuffer(message, StandardCharsets.UTF_8))
                    .addListener(this::check);
        }

        /** Logs only the first failure, because later ones have the same cause. */
        private void check(Future<?> done) {
            if (!done.isSuccess() && hasFailed.compareAndSet(false, true)) {
                LOG.warn(
                        "cannot send the status to systemd at NOTIFY_SOCKET={}: {}",
                        path,
                        String.valueOf(done.cause()));
            }
        }

        /**
         * Repeats the task until this socket is closed. The task is repeated even after it has failed, because systemd
         * kills a service that never reports its start.
         */
        void repeat(Runnable task, Duration pause) {
            Runnable guarded = () -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LOG.error("failed to send the status to systemd", e);
                }
            };
            thread.scheduleWithFixedDelay(guarded, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void close() {
            thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
