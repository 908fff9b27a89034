/**
 * Shared test fixtures: seeded random traces, the reference implementation of the lock table with its invariants,
 * scripted servers, and checks for the requirements of system tests. Start with {@link io.flomd.testing.Seeds} and
 * {@link io.flomd.testing.ReferenceLockTable}.
 */
@NullMarked
package io.flomd.testing;

import org.jspecify.annotations.NullMarked;
