package io.flomd.network;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Records the holds of one lock as its clients saw them, and checks them for violations. A hold lasts from when the
 * client receives the grant until it starts to release the lock or learns that it is lost. Two overlapping holds are
 * therefore a violation, regardless of network delays.
 */
final class LockHistory {
    /**
     * One period in which a client held the lock.
     *
     * @param node the node to which the client was connected
     * @param fromNanos when the client received the grant
     * @param toNanos when the client started to release the lock, or learned that it was lost
     */
    record Hold(String node, long token, long fromNanos, long toNanos) {}

    private final List<Hold> holds = new ArrayList<>();

    synchronized void add(Hold hold) {
        holds.add(hold);
    }

    synchronized int size() {
        return holds.size();
    }

    /**
     * Returns a description of every violation.
     *
     * @param stoodStill tests whether the node of the earlier hold was frozen when the later hold began. In that case
     *     the overlap is allowed, because the earlier holder could not learn that it had lost the lock
     */
    synchronized List<String> faults(BiPredicate<Hold, Hold> stoodStill) {
        List<String> faults = new ArrayList<>();
        Map<Long, Hold> tokens = new HashMap<>();
        List<Hold> ordered = new ArrayList<>(holds);
        ordered.sort(Comparator.comparingLong(Hold::fromNanos));
        Hold newest = null;
        Hold last = null;
        for (Hold hold : ordered) {
            Hold same = tokens.put(hold.token(), hold);
            if (same != null) {
                faults.add("one token for two: " + same + " and " + hold);
            }
            if (last != null && hold.token() < last.token()) {
                faults.add("a token that falls: " + last + ", then " + hold);
            }
            last = hold;
            if (newest != null && hold.fromNanos() < newest.toNanos() && !stoodStill.test(newest, hold)) {
                faults.add("two that hold it: " + newest + " and " + hold);
            }
            if (newest == null || hold.toNanos() > newest.toNanos()) {
                newest = hold;
            }
        }
        return faults;
    }
}
