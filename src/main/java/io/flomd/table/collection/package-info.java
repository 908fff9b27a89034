/**
 * Collections for the lock table, which know nothing about locks.
 *
 * <p>Unlike the JDK's collections, they remove an arbitrary item without searching for it, and they free memory when
 * they shrink. {@link io.flomd.table.collection.AppendList} stores holders, and
 * {@link io.flomd.table.collection.DeadlineQueue} schedules timeouts. None of them is thread-safe.
 */
@NullMarked
package io.flomd.table.collection;

import org.jspecify.annotations.NullMarked;
