/**
 * The Java client library, which acquires locks from flomd or from the original FLoM daemon. It needs only the JDK at
 * run time, and the {@code flom} command is built on it.
 *
 * <p>Start with {@link io.flomd.client.FlomClient}. You configure it with {@link io.flomd.client.ClientSettings}, pass
 * it a {@link io.flomd.client.LockRequest}, and get a {@link io.flomd.client.HeldLock}.
 *
 * <p>All public types of this package are supported, unless their description says "Internal". So are the types that
 * they use: {@link io.flomd.resource.LockMode}, {@link io.flomd.resource.ResourceName},
 * {@link io.flomd.resource.ResourceType}, {@link io.flomd.wire.ReturnCode} and {@link io.flomd.tls.TlsFiles}. All other
 * types of the library are internal.
 *
 * <p>For maintainers: {@code RequestRouter} sends each request down one of two paths.
 *
 * <ul>
 *   <li>Without a lease, a lock belongs to a connection (package {@code connection}). {@code LockAcquirer} takes one
 *       from the {@code ConnectionPool}, and {@code ServerCalls} repeats its attempts.
 *   <li>With a lease, a lock belongs to the {@code LeaseSession}, a state machine that {@code LeaseDriver} runs
 *       (package {@code lease}).
 * </ul>
 *
 * <p>On both paths, {@code Failover} decides about retries. Both use {@code Connector} to open a {@code Connection},
 * and both produce a {@code LockHandle}, through which the {@code HeldLock} talks to the server. Three terms recur: a
 * <em>compound</em> request asks for several locks or refers to held ones, the <em>hold time</em> is the maximum time
 * for which a lock is held, and the <em>keep time</em> is the minimum.
 */
@NullMarked
package io.flomd.client;

import org.jspecify.annotations.NullMarked;
