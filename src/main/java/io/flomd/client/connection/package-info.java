/**
 * Connections to servers, and the locks that belong to them. Start with {@code ConnectionSession}, the state machine
 * that {@code Connection} runs, and with {@code LockAcquirer}. The module does not export this package.
 */
@NullMarked
package io.flomd.client.connection;

import org.jspecify.annotations.NullMarked;
