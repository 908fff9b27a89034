/**
 * The decisions that connections and leases share: which server to try, when to give up and with which exception, and
 * for how long a lock can be trusted. Start with {@code Failover}. The module does not export this package.
 */
@NullMarked
package io.flomd.client.failover;

import org.jspecify.annotations.NullMarked;
