package io.flomd.leaseapi;

import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LockEngine;
import io.flomd.table.LeaseKey;
import io.flomd.table.LeaseStatus;
import io.flomd.table.LockEffect;
import io.flomd.table.LockEffect.LeaseReply;
import io.flomd.table.LockEffect.SessionEffect;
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
 * Sends one command to a lease and returns the reply. If the request waits, the reply is delayed until the lease
 * changes or the poll ends, and the lease is renewed meanwhile. Runs on the event loop of the client's connection,
 * because effects arrive under the engine's lock.
 */
final class LeaseLongPoll {
    private static final int RENEWALS_IN_TTL = 3;
    /** Pause before the command is repeated, while the engine asks the other nodes. */
    private static final Duration UNCONFIRMED_PAUSE = Duration.ofMillis(10);

    private final EventExecutor loop;
    private final long number;
    private final Consumer<LeaseHandle> command;
    private final long pollMillis;
    private final MonoSink<LeaseReply> answer;
    private @Nullable LeaseHandle handle;
    private @Nullable LeaseReply waiting;
    private @Nullable ScheduledFuture<?> end;
    private @Nullable ScheduledFuture<?> renewal;
    private @Nullable ScheduledFuture<?> retry;
    private boolean over;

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
     * @param command asks for the state of the request; may be called several times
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
        if (over || open == null) {
            return;
        } else if (waiting != null && effect instanceof LockEffect.Refused refused && refused.request() == number) {
            // The lease may have ended, for example in a shutdown, so its state cannot be requested.
            answer(new LeaseReply(refused.session(), number, LeaseStatus.REFUSED, null, refused.refusal(), 0));
        } else if (!(effect instanceof LeaseReply reply)) {
            if (waiting != null && endsWait(effect)) {
                command.accept(open);
            }
        } else if (reply.status() == LeaseStatus.WAITING && pollMillis > 0) {
            if (waiting == null) {
                end = loop.schedule(() -> answer(Objects.requireNonNull(waiting)), pollMillis, TimeUnit.MILLISECONDS);
                open.renew();
            }
            waiting = reply;
        } else if (waiting != null && reply.status() == LeaseStatus.RENEWED) {
            renewal = loop.schedule(open::renew, reply.leftMicros() / RENEWALS_IN_TTL, TimeUnit.MICROSECONDS);
        } else if (reply.status() == LeaseStatus.UNKNOWN) {
            answer(reply);
        } else {
            switch (open.validity()) {
                case VALID -> answer(reply);
                // The reply may be outdated when the other nodes have answered, so the command is repeated.
                case UNCONFIRMED ->
                    retry = loop.schedule(
                            () -> command.accept(open), UNCONFIRMED_PAUSE.toNanos(), TimeUnit.NANOSECONDS);
                case OUTDATED -> {
                    // A reply with LeaseStatus.UNKNOWN follows.
                }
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
        over = true;
        answer.success(reply);
    }

    private void close() {
        over = true;
        if (handle != null) {
            handle.close();
        }
        for (ScheduledFuture<?> timer : Arrays.asList(end, renewal, retry)) {
            if (timer != null) {
                timer.cancel(false);
            }
        }
    }
}
