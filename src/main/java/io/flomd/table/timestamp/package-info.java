/**
 * Formats the values that timestamp resources issue, exactly as glibc's {@code strftime} does.
 *
 * <p>Start with {@link io.flomd.table.timestamp.TimestampFormat}. The time zone is plain data
 * ({@link io.flomd.table.timestamp.TableZone}), so that all nodes of a cluster produce the same text even if their JDKs
 * have different time zone rules.
 */
@NullMarked
package io.flomd.table.timestamp;

import org.jspecify.annotations.NullMarked;
