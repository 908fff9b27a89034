/**
 * The replicated log of a cluster, built on the Raft library Apache Ratis: its files, TLS between nodes, and cluster
 * membership. This is the only package that uses Ratis.
 *
 * <p>Begin with {@link io.flomd.raft.RatisLog}, which implements the interfaces of the package {@code cluster} and
 * connects the other classes. They form five groups:
 *
 * <ul>
 *   <li>Ratis: {@code RatisNode} wraps the Raft server, {@code RatisStateMachine} passes committed entries on, and
 *       {@code RatisSettings} configures it. The subpackage {@code workaround} corrects faults in Ratis.
 *   <li>Storage: {@code DataDirectory} holds the {@code NodeRecord}, the log and the snapshots. {@code LogRecovery} and
 *       {@code SnapshotStore} check them at startup, and {@code SnapshotManager} decides when to write a snapshot.
 *   <li>Membership: {@code MembershipProbe} exchanges handshakes, {@code ClusterBootstrap} decides what follows from
 *       them, and {@code MembershipManager} stores the result. {@code MembershipChanges} adds and removes members, and
 *       {@code ClusterRecovery} restarts a cluster from one node.
 *   <li>Calls between nodes: {@code NodeMessages} defines them, {@code NodeLink} is the client, and {@code NodeService}
 *       is the server. {@code SharedSecret} or {@code Certificates} authenticates the nodes.
 *   <li>Monitoring: {@code MemberClocks} keeps a node with a wrong clock from leading, {@code StandbyConnections} keeps
 *       followers ready for an election, and {@code StaleConnectionMonitor} replaces dead connections.
 * </ul>
 */
@NullMarked
package io.flomd.raft;

import org.jspecify.annotations.NullMarked;
