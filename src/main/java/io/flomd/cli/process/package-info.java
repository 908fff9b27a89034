/** Starts the job, forwards signals to it, and terminates its processes. */
@NullMarked
package io.flomd.cli.process;

import org.jspecify.annotations.NullMarked;
