/** Compares the recorded interfaces of each release with today's, so that existing programs keep working. */
@NullMarked
package io.flomd.compatibility;

import org.jspecify.annotations.NullMarked;
