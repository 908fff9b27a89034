package io.flomd.server;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.unix.ServerDomainSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.NonBlocking;
import reactor.netty.resources.LoopResources;

/**
 * The event loops of a server, which all use the same {@link SocketTransport}. Reactor Netty's default loops are not
 * used, because they probe for io_uring, and some systems kill a process that tries to use io_uring.
 */
public final class EventLoops implements LoopResources {
    private final SocketTransport transport;
    private final EventLoopGroup group;

    /** @throws ListenException if this system lacks the transport */
    public EventLoops(String name, int count, SocketTransport transport) {
        this.transport = transport;
        String prefix = name + "-" + transport.name().toLowerCase(Locale.ROOT) + "-";
        this.group = new MultiThreadIoEventLoopGroup(count, threads(prefix), transport.handlers()) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... none) {
                return new TicklessEventLoop(this, executor, handlers);
            }
        };
    }

    private static ThreadFactory threads(String prefix) {
        AtomicInteger number = new AtomicInteger();
        return task -> {
            Thread thread = new LoopThread(task, prefix + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public EventLoopGroup onServer(boolean useNative) {
        return group;
    }

    @Override
    public <C extends Channel> C onChannel(Class<C> type, EventLoopGroup loops) {
        return type.cast(transport.newListener(type == ServerDomainSocketChannel.class));
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the listener runs whether the shutdown succeeds or fails
    public Mono<Void> disposeLater(Duration quietPeriod, Duration timeout) {
        return Mono.create(
                disposed -> group.shutdownGracefully(quietPeriod.toMillis(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .addListener(ended -> disposed.success()));
    }

    /**
     * An event loop that sleeps indefinitely while nothing is scheduled. Netty's default loop wakes up every second and
     * arms a timer before each wait.
     */
    private static final class TicklessEventLoop extends SingleThreadIoEventLoop {
        TicklessEventLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers) {
            super(group, executor, handlers);
        }

        @Override
        protected long deadlineNanos() {
            return nextScheduledTaskDeadlineNanos();
        }
    }

    /** A thread on which Reactor rejects blocking calls. */
    private static final class LoopThread extends FastThreadLocalThread implements NonBlocking {
        LoopThread(Runnable task, String name) {
            super(task, name);
        }
    }
}
