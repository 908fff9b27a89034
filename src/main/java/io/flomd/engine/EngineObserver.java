package io.flomd.engine;

import io.flomd.table.LockCommand;
import io.flomd.table.LockEffect;
import java.util.List;

/** Receives every command with its effects, in order, for meters and logs. Must not block. */
@FunctionalInterface
public interface EngineObserver {
    void onApplied(LockCommand command, List<LockEffect> effects);

    /**
     * Called when this process begins to serve the sessions of a cluster node.
     *
     * @param node as in {@link io.flomd.table.SessionId}
     */
    default void onNode(int node) {}
}
