/** Decides which lock requests reach the lock table, and what their clients are warned of, for all interfaces. */
@NullMarked
package io.flomd.admission;

import org.jspecify.annotations.NullMarked;
