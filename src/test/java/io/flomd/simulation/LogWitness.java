package io.flomd.simulation;

/** Observes when the simulated log commits and applies entries. */
interface LogWitness {
    void onCommitted(long index, long term, byte[] entry);

    void onApplied(int node, long index);

    /** Called when the log drops a proposal, its result, or a message to the leader. */
    default void onDropped() {}
}
