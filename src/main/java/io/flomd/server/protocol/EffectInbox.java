package io.flomd.server.protocol;

import io.flomd.engine.EffectSink;
import io.flomd.table.model.LockEffect.SessionEffect;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries effects from the engine to a conversation, in order. Any thread may add effects without blocking; only the
 * conversation's thread removes them.
 *
 * <p>On a standalone server, the engine usually answers on the conversation's own thread, while the conversation is
 * already polling. That case needs neither a queue node nor a wake-up task: the effect is stored in a plain field.
 */
public final class EffectInbox implements EffectSink {
    private final Queue<SessionEffect> effects = new ConcurrentLinkedQueue<>();
    /**
     * The oldest effect, if the conversation's own thread added it while the inbox was empty. Only that thread accesses
     * this field.
     */
    private @Nullable SessionEffect first;

    private final AtomicBoolean wakeUpPending = new AtomicBoolean();
    private final Executor thread;
    private final BooleanSupplier isOnThread;
    private final Runnable onEffects;
    /** Whether the conversation is currently polling this inbox. Only the conversation's thread accesses this field. */
    private boolean polling;

    /**
     * Creates an inbox. If effects arrive while the conversation is not polling, the inbox runs {@code onEffects} on
     * the conversation's thread.
     */
    public EffectInbox(Executor thread, BooleanSupplier isOnThread, Runnable onEffects) {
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

    /**
     * Records whether the conversation is currently polling this inbox. A polling conversation reads until the inbox is
     * empty, so new effects do not need to wake it. Call this method on the conversation's thread only.
     */
    void setPolling(boolean isPolling) {
        polling = isPolling;
    }

    /** Returns the next effect, or null if there is none. Call it on the conversation's thread only. */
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
