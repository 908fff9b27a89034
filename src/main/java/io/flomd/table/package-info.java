/**
 * The lock table: a deterministic, single-threaded state machine that takes commands and returns effects. It implements
 * the six resource types, leases, limits and snapshots.
 *
 * <p>No code in this package reads a clock, draws a random number, starts a thread or performs I/O, because every
 * replica must compute the same result from the same commands. Iteration order must be defined for the same reason.
 *
 * <p>Start with {@link io.flomd.table.LockTable}, {@link io.flomd.table.model.LockCommand} and
 * {@link io.flomd.table.model.LockEffect}. Then follow a request through {@code CommandApplier} and
 * {@code AcquireHandler} to {@code Resource}. The remaining classes fall into these groups:
 *
 * <ul>
 *   <li><b>Resources:</b> the subclasses of {@code Resource}, with {@code WaitQueue} and {@code PathNode}.
 *   <li><b>Sessions:</b> {@code Session}, {@code Attachment}, {@code Claim}, {@code SessionCleanup} and {@code Leases}.
 *   <li><b>Extensions of FLoM:</b> {@code CompoundRequests}, {@code Families}, {@code Upgrades}, {@code Downgrades},
 *       {@code Groups}, {@code PriorityRules} and {@code DeadlockSearch}.
 *   <li><b>Read-only views:</b> {@code ViewQuery}, {@code PageBuilder}, {@code LeaseViews} and {@code TableExcerpt}.
 *   <li><b>Stored formats:</b> {@code CommandCodec}, {@code TableSnapshot} and {@code SnapshotLoader}.
 * </ul>
 *
 * <p>Views and snapshots stay in this package because they need access to state that must not be public.
 *
 * <p>The comments use these terms:
 *
 * <ul>
 *   <li>A <i>claim</i> is one lock request in the table. It is a <i>waiter</i> until it is granted, and then a
 *       <i>holder</i>.
 *   <li>A <i>barrier</i> is a waiter that later requests must not overtake.
 *   <li>A <i>compound</i> request asks for several locks or refers to held locks. All other requests are <i>plain</i>.
 *   <li>A <i>kept</i> lock has been released, but stays locked for its keep time or for its child locks.
 *   <li>The <i>table level</i> is the version of the rules that all nodes of a cluster apply.
 * </ul>
 */
@NullMarked
package io.flomd.table;

import org.jspecify.annotations.NullMarked;
