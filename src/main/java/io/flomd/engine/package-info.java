/**
 * Runs the lock table: assigns an order and a time to commands, and delivers effects to clients and observers.
 *
 * <p>Start with {@link io.flomd.engine.LockEngine}, through which the servers open a
 * {@link io.flomd.engine.LockSession} or a {@link io.flomd.engine.LeaseHandle}.
 * {@link io.flomd.engine.StandaloneEngine} applies each command on the caller's thread under one lock. The replicated
 * implementation is in {@code io.flomd.cluster}. Callers must work with both, so they must expect effects at any time
 * and on any thread.
 *
 * <p>This package also supplies what the table must not do itself: the clock ({@link io.flomd.engine.SlewingClock}),
 * the timer ({@link io.flomd.engine.DeadlineTimer}), and the thread that looks for deadlocks
 * ({@link io.flomd.engine.DeadlockDetector}).
 */
@NullMarked
package io.flomd.engine;

import org.jspecify.annotations.NullMarked;
