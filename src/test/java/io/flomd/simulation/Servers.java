package io.flomd.simulation;

/** The simulated server or cluster to which clients connect. */
interface Servers {
    /** Accepts or rejects a client, and returns the server's end of its connection. */
    SimulatedLink.End accept(SimulatedLink link);

    /** Whether the client of this link really holds the named lock, or is about to learn that it has lost it. */
    boolean holds(SimulatedLink link, String name);
}
