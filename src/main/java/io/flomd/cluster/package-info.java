/**
 * Replication of the lock table: every node of a cluster applies the same commands in the same order, and delivers the
 * effects to its own clients.
 *
 * <p>Begin with {@link io.flomd.cluster.ReplicatedEngine}. A client's command passes through {@code LocalClients},
 * {@code PendingCommands} and {@code CommandReplicator} to the leader, whose {@code EntryBatcher} writes it into a log
 * entry. Every node applies that entry to its {@code ClusterState}. {@code MembershipLease} decides whether a node may
 * still answer its clients, and {@code SnapshotReplica} provides snapshots.
 *
 * <p>This package contains no consensus algorithm and does no I/O. It uses the interface
 * {@link io.flomd.cluster.ReplicatedLog}, which the package {@code raft} implements and the tests simulate. ADR-13
 * explains the design.
 */
@NullMarked
package io.flomd.cluster;

import org.jspecify.annotations.NullMarked;
