package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tracks whether a {@link HeldLock} was released or lost, and stores its loss listeners. Thread-safe. */
final class HolderState {
    @GuardedBy("this")
    private final List<Consumer<LockLoss>> listeners = new ArrayList<>(1);

    @GuardedBy("this")
    private boolean isReleased;

    @GuardedBy("this")
    private @Nullable LockLoss loss;

    /** Whether the lock is neither released nor known to be lost. */
    synchronized boolean isHeld() {
        return !isReleased && loss == null;
    }

    synchronized boolean isReleased() {
        return isReleased;
    }

    synchronized @Nullable LockLoss loss() {
        return loss;
    }

    synchronized void requireHeld(ResourceName resource) {
        if (loss != null) {
            throw new LockLostException(resource.text(), loss);
        } else if (isReleased) {
            throw new IllegalStateException("the lock on resource '" + resource + "' was released");
        }
    }

    /** Registers a loss listener, or calls it immediately if the lock is already lost. */
    void onLost(Consumer<LockLoss> listener) {
        LockLoss known;
        synchronized (this) {
            known = loss;
            if (known == null) {
                listeners.add(listener);
            }
        }
        if (known != null) {
            listener.accept(known);
        }
    }

    /** Marks the lock as released. Returns false if it was already released. */
    synchronized boolean release() {
        boolean isFirst = !isReleased;
        isReleased = true;
        return isFirst;
    }

    /**
     * Marks the lock as lost, and returns the listener calls that the caller must run. Returns null if the lock was
     * already released or lost.
     */
    synchronized @Nullable List<Runnable> lose(LockLoss known) {
        if (!isHeld()) {
            return null;
        }
        loss = known;
        List<Runnable> calls = new ArrayList<>();
        for (Consumer<LockLoss> listener : listeners) {
            calls.add(() -> listener.accept(known));
        }
        return calls;
    }
}
