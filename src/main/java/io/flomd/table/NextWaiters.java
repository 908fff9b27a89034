package io.flomd.table;

import io.flomd.resource.LockMode;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * For one subtree of paths, tracks the earliest waiter of each mode that is not blocked within the subtree. Locks and
 * waiters on ancestor paths may still block that waiter. Not thread-safe.
 */
final class NextWaiters {
    /** Number of low bits of a map key that hold the waiter's order. The bits above them hold the waiter's mode. */
    private static final int ORDER_BITS = 60;
    /** Less than the order of any waiter. */
    private static final long FIRST = -1L << (ORDER_BITS - 1);

    private final @Nullable Claim[] byMode = new Claim[LockMode.count()];
    /**
     * The next grantable waiters of all child paths, or null if there are none. Each key combines a waiter's mode and
     * its position in the queue.
     */
    private @Nullable NavigableMap<Long, Claim> ofChildren;

    private int modes;

    /** Returns a bit set of the modes that waiters in this subtree have. It may include the modes of former waiters. */
    int modes() {
        return modes;
    }

    boolean isEmpty() {
        return ofChildren == null && first() == null;
    }

    @Nullable
    Claim first() {
        Claim first = null;
        for (Claim waiter : byMode) {
            first = earlier(first, waiter);
        }
        return first;
    }

    /** Returns the earliest waiter with this mode in any child, or null. */
    @Nullable
    Claim ofChildren(LockMode mode) {
        Map.Entry<Long, Claim> first = ofChildren == null ? null : ofChildren.ceilingEntry(key(mode, FIRST));
        return first == null || first.getValue().mode != mode ? null : first.getValue();
    }

    /** Sets the next grantable waiter with this mode for this subtree, and updates the parent node's index to match. */
    void set(LockMode mode, @Nullable Claim waiter, @Nullable NextWaiters parent) {
        Claim before = byMode[mode.code()];
        if (before != waiter) {
            byMode[mode.code()] = waiter;
            modes |= mode.bit();
            if (parent != null) {
                parent.replaceOfChildren(before, waiter);
            }
        }
    }

    private void replaceOfChildren(@Nullable Claim before, @Nullable Claim waiter) {
        NavigableMap<Long, Claim> waiters = ofChildren == null ? new TreeMap<>() : ofChildren;
        if (before != null) {
            waiters.remove(key(before.mode, before.order));
        }
        if (waiter != null) {
            waiters.put(key(waiter.mode, waiter.order), waiter);
            modes |= waiter.mode.bit();
        }
        ofChildren = waiters.isEmpty() ? null : waiters;
    }

    static @Nullable Claim earlier(@Nullable Claim one, @Nullable Claim other) {
        return one == null || (other != null && other.order < one.order) ? other : one;
    }

    private static long key(LockMode mode, long order) {
        return ((long) mode.code() << ORDER_BITS) + order;
    }
}
