package io.flomd.client;

import io.flomd.resource.LockMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reentrancy state of one thread for one {@link FlomLock}: the held lock, and the lock calls that have not been
 * unlocked yet. Not thread-safe.
 */
final class ThreadHold {
    /**
     * A lock call that awaits its unlock.
     *
     * @param loss set if the lock was lost and acquired again since this call; otherwise null
     */
    private record LockCall(LockMode mode, @Nullable LockLoss loss) {}

    private final List<LockCall> calls = new ArrayList<>();
    private HeldLock lock;
    private LockRequest request;

    ThreadHold(HeldLock lock, LockRequest request) {
        this.lock = lock;
        this.request = request;
    }

    HeldLock lock() {
        return lock;
    }

    /** Returns the request with which the lock was acquired, adjusted for any downgrade. */
    LockRequest request() {
        return request;
    }

    /**
     * Replaces a lost lock with the one that the thread has just acquired. The old lock is released, because a server
     * may still consider it held.
     */
    void renew(HeldLock newLock, LockRequest newRequest) {
        LockLoss loss = releaseLost();
        calls.replaceAll(call -> new LockCall(call.mode, loss));
        lock = newLock;
        request = newRequest;
    }

    private LockLoss releaseLost() {
        try {
            lock.release();
        } catch (LockLostException e) {
            return e.loss();
        } catch (FlomException unsent) {
            // The server releases the lock when it notices the disconnect.
        }
        return LockLoss.UNCONFIRMED;
    }

    void onLock(LockMode mode) {
        calls.add(new LockCall(mode, null));
    }

    /**
     * Removes the most recent lock call with this mode. If no call has this mode, removes the most recent call.
     *
     * @return the loss of the lock since that call, or null if it was held throughout
     */
    @Nullable
    LockLoss onUnlock(LockMode mode) {
        int index = lastCall(mode);
        LockCall ended = calls.remove(index < 0 ? calls.size() - 1 : index);
        LockLoss known = lock.loss();
        return known == null ? ended.loss : known;
    }

    private int lastCall(LockMode mode) {
        int index = calls.size() - 1;
        while (index >= 0 && calls.get(index).mode != mode) {
            index--;
        }
        return index;
    }

    boolean hasCall(LockMode mode) {
        return lastCall(mode) >= 0;
    }

    boolean isUnlocked() {
        return calls.isEmpty();
    }

    /** Whether the held lock satisfies the mode, quantity and element of the other request. */
    boolean covers(LockRequest other) {
        return request.mode().covers(other.mode())
                && request.quantity() >= other.quantity()
                && (other.element() == null || lock.elements().contains(other.element()));
    }

    /** Downgrades the lock to the weakest mode that satisfies all remaining lock calls. */
    void downgradeToRemainingCalls() {
        LockMode needed = neededMode();
        if (needed == request.mode()
                || !request.mode().covers(needed)
                || !request.resource().type().hasModes()) {
            return;
        }
        request = request.withMode(needed);
        try {
            lock.downgrade(needed);
        } catch (FlomException lostOrRefused) {
            // The failure is safe to ignore. If the lock is lost, the next unlock reports that. If the server refused
            // the downgrade, the lock stays held in its stronger mode.
        }
    }

    private LockMode neededMode() {
        for (LockMode mode : LockMode.values()) {
            if (calls.stream().allMatch(call -> mode.covers(call.mode))) {
                return mode;
            }
        }
        return LockMode.EX;
    }
}
