/**
 * The notes with which a restarting server keeps the {@code flom} command from starting a temporary one in its place.
 *
 * <p>Start with {@code RestartNotes}. The package needs only the JDK at run time.
 */
@NullMarked
package io.flomd.restart;

import org.jspecify.annotations.NullMarked;
