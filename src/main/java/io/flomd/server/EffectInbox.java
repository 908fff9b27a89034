package io.flomd.server;

import io.flomd.engine.EffectSink;
import io.flomd.table.LockEffect.SessionEffect;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Queue of effects from the engine to a conversation. Any thread may add effects without blocking. */
final class EffectInbox implements EffectSink {
    private final Queue<SessionEffect> effects = new ConcurrentLinkedQueue<>();
    /** Oldest effect, if the conversation's thread added it to an empty queue. Used on that thread only. */
    private @Nullable SessionEffect first;

    private final AtomicBoolean wakeUpPending = new AtomicBoolean();
    private final Executor thread;
    private final BooleanSupplier isOnThread;
    private final Runnable onEffects;
    /** Whether the conversation is taking effects out. Used on its thread only. */
    private boolean polling;

    /** Runs {@code onCall} on the conversation's thread when effects arrive and it is not taking them out. */
    EffectInbox(Executor thread, BooleanSupplier isOnThread, Runnable onEffects) {
        this.thread = thread;
        this.isOnThread = isOnThread;
        this.onEffects = onEffects;
    }

    @Override
    public void accept(SessionEffect effect) {
        boolean onThread = isOnThread.getAsBoolean();
        if (onThread && first == null && effects.isEmpty()) {
            first = effect;
        } else {
            effects.add(effect);
        }
        if (onThread && polling) {
            return;
        }
        if (wakeUpPending.compareAndSet(false, true)) {
            try {
                thread.execute(() -> {
                    wakeUpPending.set(false);
                    onEffects.run();
                });
            } catch (RejectedExecutionException e) {
                // The server has stopped and closed the connection.
            }
        }
    }

    /** Sets whether the caller takes out all effects without being called. Only on the conversation's thread. */
    void setPolling(boolean isPolling) {
        polling = isPolling;
    }

    /** Returns the next effect, or null. Only on the conversation's thread. */
    @Nullable
    SessionEffect poll() {
        SessionEffect next = first;
        if (next == null) {
            return effects.poll();
        }
        first = null;
        return next;
    }
}
