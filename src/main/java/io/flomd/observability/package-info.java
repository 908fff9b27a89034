/**
 * Meters, health checks, traces and logging safeguards of the server.
 *
 * <p>{@link io.flomd.observability.LockMeters} declares every meter, and {@link io.flomd.observability.Meters}
 * registers them. {@link io.flomd.observability.LockTableMeters} and {@link io.flomd.observability.LockTraces} observe
 * the engine while its lock is held, so they must never block or throw. {@link io.flomd.observability.BoundedLogging}
 * keeps slow or excessive log output from delaying clients. Resource names are user data, so only those listed in
 * {@code flom.metrics.resources} become tag values.
 *
 * <p>Start with {@code LockMeters}.
 */
@NullMarked
package io.flomd.observability;

import org.jspecify.annotations.NullMarked;
