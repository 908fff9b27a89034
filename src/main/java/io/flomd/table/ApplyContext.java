package io.flomd.table;

import io.flomd.table.collection.DeadlineQueue;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.TableLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Time, settings and effects of the command that is being applied. A table reuses one context for all commands. */
final class ApplyContext {
    final TableState state;
    final DeadlineQueue<Resource> deadlines;
    final Upgrades upgrades = new Upgrades();
    long nowMicros;
    private List<LockEffect> effects = List.of();
    private int served;
    /**
     * Total number of sessions, waiters and path nodes that commands have examined. Tests use it to measure work; it is
     * not replicated.
     */
    long steps;

    private List<Attachment> idle = List.of();

    ApplyContext(TableState state, DeadlineQueue<Resource> deadlines) {
        this.state = state;
        this.deadlines = deadlines;
        begin();
    }

    /** Prepares the context for the next command, at the current time of the table. */
    void begin() {
        nowMicros = state.nowMicros;
        effects = List.of();
        served = 0;
        idle = List.of();
    }

    List<LockEffect> effects() {
        return effects;
    }

    void emit(LockEffect effect) {
        effects = append(effects, effect);
    }

    /** Appends an item. Most commands produce at most one item, so a mutable list is allocated only for the second. */
    private static <T> List<T> append(List<T> list, T item) {
        if (list.isEmpty()) {
            return List.of(item);
        }
        List<T> longer = list.size() == 1 ? new ArrayList<>(list) : list;
        longer.add(item);
        return longer;
    }

    void noteIdle(Attachment attachment) {
        if (attachment.isIdle()) {
            idle = append(idle, attachment);
        }
    }

    /** Runs the action for each attachment that has become idle since the last call. */
    void takeIdle(Consumer<Attachment> action) {
        List<Attachment> taken = idle;
        idle = List.of();
        for (int i = 0; i < taken.size(); i++) {
            action.accept(taken.get(i));
        }
    }

    /**
     * Counts one waiter against the work limit of the command, and returns whether that waiter may still be granted.
     *
     * @param isFirst whether the waiter is the first of its queue, which is served even if the limit is reached
     * @return false if the command has reached {@link LockTable#MAX_SERVED_PER_COMMAND}
     */
    boolean mayServe(boolean isFirst) {
        if (!isFirst && served >= LockTable.MAX_SERVED_PER_COMMAND) {
            return false;
        }
        served++;
        return true;
    }

    int maxOvertakenLevels() {
        return state.rules.limitsOvertakenPaths() ? LockTable.MAX_OVERTAKEN_PER_GRANT : Integer.MAX_VALUE;
    }

    long takeToken() {
        return state.nextToken++;
    }

    /** Whether a waiter that was overtaken this many times has reached the limit and must not be overtaken again. */
    boolean isBarrier(int overtakes) {
        long limit = state.limits.get(TableLimit.OVERTAKES);
        return limit >= 0 && overtakes >= limit;
    }
}
