package io.flomd.engine;

import io.flomd.table.model.EndedRun;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import java.util.List;

/** Receives every command with its effects, in order, for meters and logs. Must not block. */
@FunctionalInterface
public interface EngineObserver {
    void onApplied(LockCommand command, List<LockEffect> effects);

    /** Called after {@link #onApplied} with the attempts of scheduled jobs that the command has ended, usually none. */
    default void onRunsEnded(List<EndedRun> runs) {}

    /**
     * Called when this process begins to serve the sessions of a cluster node.
     *
     * @param node as in {@link io.flomd.table.model.SessionId}
     */
    default void onNode(int node) {}

    /**
     * Called in a cluster before each {@link #onApplied}. Leases belong to no node, so an observer that must count
     * their events once per cluster counts only the effects of local commands. On a standalone server, every command is
     * local and this method is not called.
     *
     * @param isLocal whether this node submitted the command, for one of its clients or as the leader
     */
    default void onOrigin(boolean isLocal) {}
}
