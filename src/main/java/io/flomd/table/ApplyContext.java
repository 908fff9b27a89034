package io.flomd.table;

import io.flomd.table.collection.DeadlineQueue;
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
    /** Number of sessions, waiters and path levels that all commands have checked. For tests; not part of the state. */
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

    /** Most lists have at most one item, which needs only a small immutable list. */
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
     * Counts a waiter that is handled.
     *
     * @param isFirst whether it is the first of its queue, which is always handled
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
        return state.level < LockTable.LEVEL_3 ? Integer.MAX_VALUE : LockTable.MAX_OVERTAKEN_PER_GRANT;
    }

    long takeToken() {
        return state.nextToken++;
    }

    /** Whether a waiter with this many overtakings is a barrier ({@link Resource}). */
    boolean isBarrier(int overtakes) {
        long limit = state.limits.get(TableLimit.OVERTAKES);
        return limit >= 0 && overtakes >= limit;
    }
}
