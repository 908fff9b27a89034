/**
 * Locks that belong to a lease, and therefore outlive a connection. Start with {@code LeaseSession}, the state machine
 * that {@code LeaseDriver} runs. The module does not export this package.
 */
@NullMarked
package io.flomd.client.lease;

import org.jspecify.annotations.NullMarked;
