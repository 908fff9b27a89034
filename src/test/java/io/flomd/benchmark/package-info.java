/**
 * Benchmarks and load tests that are run by hand. Classes whose names end in {@code Benchmark} are JMH microbenchmarks.
 * The others are programs with a {@code main} method, and their helpers. See {@code src/docs/development/benchmarks.md}
 * for the results.
 */
@NullMarked
package io.flomd.benchmark;

import org.jspecify.annotations.NullMarked;
