/**
 * Deprecated types that the first release of the client library exposed. They remain so that programs written against
 * that release still run. Their successors are in {@code io.flomd.resource}.
 */
@NullMarked
package io.flomd.lock;

import org.jspecify.annotations.NullMarked;
