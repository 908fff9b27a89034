/**
 * Deterministic simulations of a server or a cluster with many clients, in virtual time and over an unreliable network.
 * They run the production engines and protocol code. Begin with {@code Simulation} for one server, and
 * {@code ClusterSimulation} for a cluster.
 */
@NullMarked
package io.flomd.simulation;

import org.jspecify.annotations.NullMarked;
