/**
 * Handles POSIX signals for the service and the {@code flom} command.
 *
 * <p>The JDK has no public API for signals, so {@code ProcessSignals}, the only class, calls {@code sun.misc.Signal} by
 * reflection.
 */
@NullMarked
package io.flomd.signal;

import org.jspecify.annotations.NullMarked;
