/**
 * Turns cron expressions into the times at which jobs are due. The Java client does that for itself, and the server for
 * HTTP clients. The lock table sees only the result.
 */
@NullMarked
package io.flomd.cron;

import org.jspecify.annotations.NullMarked;
