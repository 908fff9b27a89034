package io.flomd.leaseapi;

import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LockEngine;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockEffect.LeaseReply;
import io.flomd.table.model.LockEffect.SessionEffect;
import io.flomd.web.ApiProblem;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Sends one command to a lease and delivers the reply, as an HTTP long poll.
 *
 * <p>If the reply says that the request is waiting, it is not delivered yet. The poll then listens to the lease's
 * effects. When an effect ends the wait, the poll repeats the command, which is idempotent, and delivers the new reply.
 * If the poll time runs out first, it delivers the "waiting" reply; the request keeps its place in the queue, and the
 * client polls again. A client cannot renew its lease while it is blocked, so the poll renews it three times per time
 * to live.
 *
 * <p>When you change this class, keep in mind:
 *
 * <ul>
 *   <li>Effects arrive under the engine's lock. They are handed to the connection's event loop, and all fields are
 *       confined to that thread.
 *   <li>On a cluster node, a reply may be delivered only while the handle is valid. Otherwise a paused node could
 *       report a lock that the cluster has already given to another client.
 *   <li>If the client disconnects, the handle and the timers are closed, but the request stays in the queue until its
 *       wait time is over or its lease expires.
 * </ul>
 */
final class LeaseLongPoll {
    private static final int RENEWALS_PER_TTL = 3;
    /** Delay before the command is repeated while the engine confirms that this node still belongs to its cluster. */
    private static final Duration UNCONFIRMED_PAUSE = Duration.ofMillis(10);

    private final EventExecutor loop;
    private final long number;
    private final Consumer<LeaseHandle> command;
    private final long pollMillis;
    private final MonoSink<LeaseReply> answer;
    private @Nullable LeaseHandle handle;
    private @Nullable LeaseReply waiting;
    private @Nullable ScheduledFuture<?> pollTimeout;
    private @Nullable ScheduledFuture<?> renewal;
    private @Nullable ScheduledFuture<?> retry;
    private boolean done;

    private LeaseLongPoll(
            EventExecutor loop,
            long number,
            Duration poll,
            Consumer<LeaseHandle> command,
            MonoSink<LeaseReply> answer) {
        this.loop = loop;
        this.number = number;
        this.command = command;
        this.pollMillis = poll.toMillis();
        this.answer = answer;
    }

    /**
     * Returns the reply to the command. Fails with an {@link ApiProblem} if the engine accepts no commands.
     *
     * @param loop event loop on which the caller subscribes
     * @param poll maximum delay of the reply while the request waits
     * @param command sends the command; it must be idempotent, because it may be called several times
     */
    static Mono<LeaseReply> ask(
            LockEngine engine,
            LeaseKey key,
            EventExecutor loop,
            long number,
            Duration poll,
            Consumer<LeaseHandle> command) {
        return Mono.create(answer -> new LeaseLongPoll(loop, number, poll, command, answer).begin(engine, key));
    }

    /** Returns the reply to a command that never waits. */
    static Mono<LeaseReply> ask(LockEngine engine, LeaseKey key, EventExecutor loop, Consumer<LeaseHandle> command) {
        return ask(engine, key, loop, 0, Duration.ZERO, command);
    }

    private void begin(LockEngine engine, LeaseKey key) {
        LeaseHandle opened = engine.leaseHandle(key, effect -> loop.execute(() -> onEffect(effect)));
        if (opened == null) {
            answer.error(LeaseResponses.notReady());
            return;
        }
        handle = opened;
        answer.onDispose(this::close);
        command.accept(opened);
    }

    private void onEffect(SessionEffect effect) {
        LeaseHandle open = handle;
        if (done || open == null) {
            return;
        }
        if (effect instanceof LeaseReply reply) {
            onReply(open, reply);
        } else if (waiting != null && effect instanceof LockEffect.Refused refused && refused.request() == number) {
            // Build the reply directly from the refusal instead of repeating the command. The lease may have ended too,
            // for example in a shutdown, and a repeated command would then not report why the request was refused.
            answer(new LeaseReply(refused.session(), number, LeaseStatus.REFUSED, null, refused.refusal(), 0));
        } else if (waiting != null && endsWait(effect)) {
            command.accept(open);
        }
    }

    private void onReply(LeaseHandle open, LeaseReply reply) {
        if (reply.status() == LeaseStatus.WAITING && pollMillis > 0) {
            keepWaiting(open, reply);
        } else if (waiting != null && reply.status() == LeaseStatus.RENEWED) {
            renewal = loop.schedule(open::renew, reply.leftMicros() / RENEWALS_PER_TTL, TimeUnit.MICROSECONDS);
        } else if (reply.status() == LeaseStatus.UNKNOWN) {
            answer(reply);
        } else {
            answerIfValid(open, reply);
        }
    }

    /**
     * Holds the HTTP response back while the lock request is waiting. The first call starts the poll timeout and the
     * periodic renewal of the lease.
     */
    private void keepWaiting(LeaseHandle open, LeaseReply reply) {
        if (waiting == null) {
            pollTimeout =
                    loop.schedule(() -> answer(Objects.requireNonNull(waiting)), pollMillis, TimeUnit.MILLISECONDS);
            open.renew();
        }
        waiting = reply;
    }

    private void answerIfValid(LeaseHandle open, LeaseReply reply) {
        switch (open.validity()) {
            case VALID -> answer(reply);
            // It is not yet confirmed that this node still belongs to its cluster. The reply may be stale by the time
            // that is confirmed, so discard it and repeat the command after a pause.
            case UNCONFIRMED ->
                retry = loop.schedule(() -> command.accept(open), UNCONFIRMED_PAUSE.toNanos(), TimeUnit.NANOSECONDS);
            case OUTDATED -> {
                // Do nothing here, because the engine will next send a reply with LeaseStatus.UNKNOWN.
            }
        }
    }

    private boolean endsWait(SessionEffect effect) {
        return effect instanceof LockEffect.SessionEnded
                || (effect instanceof LockEffect.Granted granted && granted.request() == number)
                || (effect instanceof LockEffect.AllGranted all && all.request() == number)
                || (effect instanceof LockEffect.WaitEnded released && released.request() == number);
    }

    private void answer(LeaseReply reply) {
        done = true;
        answer.success(reply);
    }

    private void close() {
        done = true;
        if (handle != null) {
            handle.close();
        }
        for (ScheduledFuture<?> timer : Arrays.asList(pollTimeout, renewal, retry)) {
            if (timer != null) {
                timer.cancel(false);
            }
        }
    }
}
