package io.flomd.client;

import io.flomd.resource.LockMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lock that one thread holds through {@link FlomLock}s, with the lock calls that await their unlock. Not thread-safe.
 */
final class ThreadHold {
    /** @param loss loss of an earlier lock since this call; null if there was none */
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

    /** Returns the request of the lock, with the mode that the thread may rely on. */
    LockRequest request() {
        return request;
    }

    /**
     * Replaces a lock that counts as lost, after the thread has locked again. Also releases it, because a server may
     * still count it as held.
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
            // The server frees the lock when it notices the end of the connection.
        }
        return LockLoss.UNCONFIRMED;
    }

    void onLock(LockMode mode) {
        calls.add(new LockCall(mode, null));
    }

    /**
     * Ends the latest lock call with this mode, or else the latest of all.
     *
     * @return the loss since that call; null if there was none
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

    /** Whether this lock includes what the other request needs. */
    boolean covers(LockRequest other) {
        return request.mode().covers(other.mode())
                && request.quantity() >= other.quantity()
                && (other.element() == null || lock.elements().contains(other.element()));
    }

    /** Weakens the lock to the weakest mode that covers all remaining lock calls. */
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
            // The next unlock reports a loss. A server that refuses keeps the stronger lock, which is safe.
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
