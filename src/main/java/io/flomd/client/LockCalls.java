package io.flomd.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Matches the current thread's {@code lock()} and {@code unlock()} calls on one name in its {@link HoldRecord}.
 *
 * <p><b>Internal:</b> public only for the Spring Boot starter.
 *
 * @param view identifies the interface, so that it cannot unlock what another one has locked
 */
public record LockCalls(FlomClient client, Object view, LockRequest request) {
    /**
     * Returns the lock that the thread can reenter, or null if it must acquire one. A lock on an ancestor is reused
     * only if another interface has taken it and it would block the request.
     *
     * @throws LockLostException if the thread still uses a lost lock that overlaps this one
     */
    public @Nullable ThreadHold reusable() {
        ThreadHold found = null;
        for (ThreadHold hold : holds().covering(request)) {
            if (hold.names().contains(request.resource()) || isBlockerOfOtherView(hold)) {
                found = hold;
            }
        }
        return found;
    }

    private boolean isBlockerOfOtherView(ThreadHold hold) {
        return !request.hasParent()
                && hold.held().excludes(request)
                && holds().calls(view, hold.held().resource()).isEmpty();
    }

    public void onLock(ThreadHold hold) {
        hold.enter(request.mode());
        holds().addCall(view, request.resource(), new HoldRecord.Use<>(hold, request.mode()));
    }

    /**
     * Ends one call, which must exist.
     *
     * @throws LockLostException if its lock is lost
     */
    public void onUnlock() {
        HoldRecord.Use<ThreadHold> use = holds().removeCall(view, request.resource(), request.mode());
        use.lock().leave(use.mode());
        LockLoss loss = use.lock().knownLoss();
        if (loss != null) {
            throw new LockLostException(request.resource().text(), loss);
        }
    }

    /** Returns the lock of the newest open call, even if it is lost; null if no call is open. */
    public @Nullable ThreadHold current() {
        List<HoldRecord.Use<ThreadHold>> open = open();
        return open.isEmpty() ? null : open.get(open.size() - 1).lock();
    }

    private List<HoldRecord.Use<ThreadHold>> open() {
        return holds().calls(view, request.resource());
    }

    boolean hasCallInMode() {
        return open().stream().anyMatch(use -> use.mode() == request.mode());
    }

    private HoldRecord<ThreadHold> holds() {
        return ThreadHold.recordOf(client);
    }
}
